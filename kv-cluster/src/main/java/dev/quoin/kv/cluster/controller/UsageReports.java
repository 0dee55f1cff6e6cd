package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Reports this node's {@link Usage}, and fetches that of the others. Thread-safe. */
final class UsageReports {
  private final String self;
  private final Platform platform;
  private final PeerCalls calls;
  private final Replication replication;
  private final Map<Long, AtomicLong> admitted = new ConcurrentHashMap<>();

  UsageReports(String self, Platform platform, PeerCalls calls, Replication replication) {
    this.self = self;
    this.platform = platform;
    this.calls = calls;
    this.replication = replication;
    calls.serve(Kind.USAGE, (from, request) -> own().thenApply(Usage::encode));
  }

  /** Counts a write to a keyspace that has a quota. */
  void admit(int keyspace, long bytes) {
    admitted.computeIfAbsent((long) keyspace, number -> new AtomicLong()).addAndGet(bytes);
  }

  CompletableFuture<Usage> of(String node, long deadlineNanos) {
    return node.equals(self)
        ? own()
        : calls.call(node, Kind.USAGE, Bytes.EMPTY, deadlineNanos).thenApply(Usage::decode);
  }

  private CompletableFuture<Usage> own() {
    return CompletableFuture.supplyAsync(this::measure, platform.scheduler()::execute);
  }

  private Usage measure() {
    Map<Long, Long> live = new TreeMap<>();
    Map<Long, Long> disk = new TreeMap<>();
    Map<Long, Long> index = new TreeMap<>();
    replication
        .groups()
        .engines()
        .forEach((group, engine) -> {
          EngineStatistics statistics = engine.statistics();
          live.put(group, statistics.liveBytes());
          disk.put(group, statistics.diskBytes());
          index.put(group, engine.indexMemory().peakBytes());
        });
    long lastIndex = 0;
    for (GroupReplica replica : replication.groups().all()) {
      lastIndex = Math.max(lastIndex, replica.replica().appliedIndex());
    }
    Map<Long, Long> bytes = new TreeMap<>();
    admitted.forEach((keyspace, sum) -> bytes.put(keyspace, sum.get()));
    Fullness own = replication.admission().own();
    long spare = own == null ? 0 : Math.max(0, own.disk().spareBytes(Priority.BACKGROUND));
    return new Usage(spare, live, lastIndex, bytes, disk, index, own);
  }
}
