package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.cluster.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keyspaces exceed their quota, while this node leads the catalog. Measuring reads
 * the whole keyspace, so between measurements the nodes count the writes that they admit. A
 * keyspace is measured again when those could have filled it. {@link #tick} must not be called
 * concurrently.
 */
final class QuotaKeeper {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The pause after a measurement, as a multiple of its duration, if the keyspace may be full. */
  private static final int PAUSE_FACTOR = 3;

  /** The same if it stays full. */
  private static final int FULL_PAUSE_FACTOR = 20;

  /** The same if it is not full. These measurements only keep the reported size current. */
  private static final int IDLE_PAUSE_FACTOR = 100;

  private static final Duration MIN_IDLE_PAUSE = Duration.ofSeconds(30);

  /** A measurement, and the bytes that each node had admitted before it began. */
  private record Measured(
      long bytes, Map<String, Long> admitted, long endNanos, long nanos, boolean isUnchanged) {
    long upperBound(Map<String, Long> now) {
      long bound = bytes;
      for (Map.Entry<String, Long> node : now.entrySet()) {
        long before = admitted.getOrDefault(node.getKey(), 0L);
        // A smaller count means that the node has restarted.
        bound += node.getValue() - (node.getValue() < before ? 0 : before);
      }
      return bound;
    }
  }

  private final Remote remote;
  private final UsageReports usage;
  private final Map<Integer, Measured> measured = new ConcurrentHashMap<>();
  private final Set<Integer> measuring = ConcurrentHashMap.newKeySet();
  private long nextNanos;

  QuotaKeeper(Remote remote, UsageReports usage) {
    this.remote = remote;
    this.usage = usage;
    this.nextNanos = remote.nanos();
  }

  void tick(CatalogState state, boolean leadsCatalog) {
    if (!measured.isEmpty()) {
      measured.keySet().retainAll(leadsCatalog ? state.quotas().keySet() : Set.of());
    }
    if (!leadsCatalog || state.quotas().isEmpty() || remote.nanos() - nextNanos < 0) {
      return;
    }
    nextNanos = remote.nanos() + PERIOD.toNanos();
    Map<String, Usage> nodes = new ConcurrentHashMap<>();
    // A node that does not respond is left out: it is probably not admitting writes either.
    var _ =
        CompletableFuture.allOf(
                state.nodes().values().stream()
                    .filter(CatalogState.Node::isMember)
                    .map(node ->
                        usage
                            .of(node.name(), nextNanos)
                            .thenAccept(report -> nodes.put(node.name(), report)))
                    .toArray(CompletableFuture[]::new))
            .whenComplete((done, failure) ->
                state.keyspaces().values().forEach(keyspace -> check(state, keyspace, nodes)));
  }

  private void check(
      CatalogState state, ShardMap.KeyspaceRoute keyspace, Map<String, Usage> nodes) {
    int number = keyspace.number();
    CatalogState.Quota quota = state.quotas().get(number);
    if (quota == null) {
      return;
    }
    Map<String, Long> admitted = new HashMap<>();
    nodes.forEach((node, report) ->
        admitted.put(node, report.admittedBytes().getOrDefault((long) number, 0L)));
    if (!isDue(measured.get(number), quota, admitted) || !measuring.add(number)) {
      return;
    }
    long began = remote.nanos();
    var _ =
        measure(number, Objects.requireNonNull(state.pools().get(keyspace.pool())).groups())
            .thenCompose(bytes -> {
              measured.compute(
                  number,
                  (same, last) ->
                      new Measured(
                          bytes,
                          admitted,
                          remote.nanos(),
                          remote.nanos() - began,
                          last != null && last.bytes() == bytes));
              boolean isExceeded = bytes >= quota.bytes();
              return isExceeded == quota.isExceeded()
                  ? CompletableFuture.completedFuture(null)
                  : remote.change(new JudgeQuota(number, quota.bytes(), isExceeded));
            })
            .whenComplete((done, failure) -> measuring.remove(number));
  }

  private boolean isDue(
      @Nullable Measured last, CatalogState.Quota quota, Map<String, Long> admitted) {
    if (last == null) {
      return true;
    }
    if (quota.isExceeded() && last.isUnchanged() && last.bytes() >= quota.bytes()) {
      return remote.nanos() - last.endNanos() >= FULL_PAUSE_FACTOR * last.nanos();
    }
    boolean mayBeFull = quota.isExceeded() || last.upperBound(admitted) >= quota.bytes();
    return remote.nanos() - last.endNanos()
        >= (mayBeFull
            ? PAUSE_FACTOR * last.nanos()
            : Math.max(MIN_IDLE_PAUSE.toNanos(), IDLE_PAUSE_FACTOR * last.nanos()));
  }

  private CompletableFuture<Long> measure(int keyspace, List<Long> groups) {
    AtomicLong total = new AtomicLong();
    return AsyncLoops.forEach(
            groups,
            1,
            remote.executor(),
            group -> {
              AtomicReference<KeyRange> rest = new AtomicReference<>(KeyRange.all());
              return AsyncLoops.until(
                  remote.executor(),
                  () ->
                      remote
                          .read(
                              group,
                              new Query.ReadSize(keyspace, Objects.requireNonNull(rest.get())),
                              Consistency.EVENTUAL,
                              remote.deadline())
                          .thenApply(response -> {
                            Query.ReadSize.Size size = Query.ReadSize.Size.of(response);
                            total.addAndGet(size.bytes());
                            rest.set(new KeyRange(size.next(), null));
                            return size.next() == null;
                          }));
            })
        .thenApply(done -> total.get());
  }

  /** Returns the last measured size of each keyspace, by number. Empty unless this node leads. */
  Map<Integer, Long> sizes() {
    Map<Integer, Long> sizes = new TreeMap<>();
    measured.forEach((keyspace, last) -> sizes.put(keyspace, last.bytes()));
    return sizes;
  }
}
