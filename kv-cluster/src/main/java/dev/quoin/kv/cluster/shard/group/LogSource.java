package dev.quoin.kv.cluster.shard.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.peer.LogPage;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Keeps the entries that follow a snapshot for the replicas that are copying it, and serves them.
 * The consensus releases entries after a fixed number, so these stay only in the shared log, until
 * the {@link LogTransfer} of the other replica has fetched them. Thread-safe.
 */
final class LogSource {
  /** How long entries are kept after a request. */
  private static final Duration RETENTION = Duration.ofSeconds(30);

  private record Hold(long from, long untilNanos) {}

  private final GroupLog log;
  private final GroupMember member;
  private final Replica replica;
  private final Platform platform;

  @GuardedBy("this")
  private final Map<String, Hold> holds = new HashMap<>();

  private volatile boolean isHolding;

  LogSource(GroupLog log, GroupMember member, Replica replica, Platform platform) {
    this.log = log;
    this.member = member;
    this.replica = replica;
    this.platform = platform;
  }

  /** Implements {@link LocalShard#entries}. */
  CompletableFuture<LogPage> read(LogPage.Request request) {
    // Not the applied index: after a transfer, that can cover entries of this log that never
    // committed.
    return member
        .refresh()
        .thenApplyAsync(done -> read(request, member.commitIndex()), platform.scheduler()::execute);
  }

  private LogPage read(LogPage.Request request, long committed) {
    boolean hasStart = request.from() >= log.firstIndex();
    long first = hasStart ? request.from() : replica.appliedIndex() + 1;
    hold(request.node(), first);
    List<Bytes> commands = new ArrayList<>();
    long bytes = 0;
    for (long index = first;
        hasStart && index <= committed && bytes < request.maxBytes();
        index++) {
      Bytes command = Objects.requireNonNullElse(new GroupLogView(log).read(index), Bytes.EMPTY);
      commands.add(command);
      bytes += LogPage.ENTRY_BYTES + command.length();
    }
    return new LogPage(first, commands);
  }

  private synchronized void hold(String node, long from) {
    holds.put(node, new Hold(from, platform.clock().nanos() + RETENTION.toNanos()));
    update();
  }

  /** Ends the requests that were not renewed. Call it regularly. Blocks while the log does. */
  void expire() {
    if (isHolding) {
      long now = platform.clock().nanos();
      release(hold -> now - hold.untilNanos >= 0);
    }
  }

  /** Ends the requests that need the entry at {@code index} or an earlier one. */
  void releaseUpTo(long index) {
    release(hold -> hold.from <= index);
  }

  private synchronized void release(Predicate<Hold> which) {
    if (holds.values().removeIf(which)) {
      update();
    }
  }

  @GuardedBy("this")
  private void update() {
    isHolding = !holds.isEmpty();
    log.holdFrom(holds.values().stream().mapToLong(Hold::from).min().orElse(Long.MAX_VALUE));
  }
}
