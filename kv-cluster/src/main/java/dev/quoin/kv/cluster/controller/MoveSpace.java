package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.cluster.shard.space.Admission;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the target of a move has the memory and the disk space for the replica. A move that
 * only rebalances leaves room for clients, while one that replaces a lost replica may use the
 * headroom. Not thread-safe, except for {@link #warning}.
 */
final class MoveSpace {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** How long the reports are used. Longer than the timeout, so that all of them complete. */
  private static final Duration MAX_AGE = Duration.ofSeconds(3);

  private static final System.Logger LOG = System.getLogger(MoveSpace.class.getName());

  private final Clock clock;
  private final UsageReports usage;
  private final Admission admission;

  /**
   * The report of each live node, by name. It completes with null if the node does not send one.
   */
  private final Map<String, CompletableFuture<@Nullable Usage>> reports = new HashMap<>();

  private long epoch = -1;
  private long fetchedAtNanos;

  private volatile @Nullable String warning;
  private volatile long warnedAtNanos;

  MoveSpace(Clock clock, UsageReports usage, Admission admission) {
    this.clock = clock;
    this.usage = usage;
    this.admission = admission;
  }

  /** Returns whether a move may start. Returns false while it is fetching the nodes' reports. */
  boolean fits(Move move, CatalogState state) {
    if (move.add() == null || move.group() == CatalogState.CATALOG_GROUP) {
      return true;
    }
    refreshIfOld(state);
    if (!reports.values().stream().allMatch(CompletableFuture::isDone)) {
      return false;
    }
    CompletableFuture<@Nullable Usage> report = reports.get(new NodeId(move.add()).name());
    Usage target = report == null ? null : report.join();
    if (target == null) {
      // The node has not reported how full it is.
      return !mustGiveWay(move, state);
    }
    String shortage =
        target.shortage(
            new NodeId(move.add()).name(),
            priority(move, state),
            incoming(move, state, Usage::indexBytes),
            incoming(move, state, Usage::diskBytes));
    if (shortage != null) {
      warn(
          "a replica of group %s cannot move, because it needs %s; make room or add nodes"
              .formatted(move.group(), shortage));
    }
    return shortage == null;
  }

  private void refreshIfOld(CatalogState state) {
    long now = clock.nanos();
    if (state.epoch() != epoch || now - fetchedAtNanos >= MAX_AGE.toNanos()) {
      epoch = state.epoch();
      fetchedAtNanos = now;
      reports.clear();
      for (String node : admission.reports().keySet()) {
        reports.put(node, usage.of(node, now + TIMEOUT.toNanos()).handle((own, failure) -> own));
      }
    }
  }

  /** Returns the size of a move's replica, plus those that its target is already receiving. */
  private long incoming(Move move, CatalogState state, Function<Usage, Map<Long, Long>> sizes) {
    long bytes = size(move.group(), sizes);
    for (ActiveMove active : state.moves().values()) {
      if (active.stage() == CatalogState.Stage.ADDING
          && Objects.equals(active.move().add(), move.add())) {
        bytes += size(active.move().group(), sizes);
      }
    }
    return bytes;
  }

  private long size(long group, Function<Usage, Map<Long, Long>> sizes) {
    return reports.values().stream()
        .map(report -> report.getNow(null))
        .filter(Objects::nonNull)
        .mapToLong(report -> sizes.apply(report).getOrDefault(group, 0L))
        .max()
        .orElse(0);
  }

  private Priority priority(Move move, CatalogState state) {
    CatalogState.Node leaving =
        move.remove() == null ? null : state.nodes().get(new NodeId(move.remove()).name());
    boolean isRepair =
        leaving == null
            || !leaving.id().equals(move.remove())
            || leaving.traits().isLost()
            // Only live nodes report, so this one is drained because it is dead.
            || (!state.usable().contains(leaving.id())
                && !admission.reports().containsKey(leaving.name()));
    return isRepair ? Priority.ESSENTIAL : Priority.BACKGROUND;
  }

  /** Returns whether a move in progress must be abandoned, because its target has run short. */
  boolean mustGiveWay(Move move, CatalogState state) {
    Fullness target =
        move.add() == null || move.group() == CatalogState.CATALOG_GROUP
            ? null
            : admission.reports().get(new NodeId(move.add()).name());
    return target != null && !target.allows(priority(move, state));
  }

  private void warn(String text) {
    if (warning() == null) {
      LOG.log(System.Logger.Level.WARNING, text);
    }
    warnedAtNanos = clock.nanos();
    warning = text;
  }

  /** Returns why a move is waiting, or null if none is. Thread-safe. */
  @Nullable String warning() {
    return clock.nanos() - warnedAtNanos < 2 * MAX_AGE.toNanos() ? warning : null;
  }
}
