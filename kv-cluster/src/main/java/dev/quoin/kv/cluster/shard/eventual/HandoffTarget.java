package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The member that receives the writes of a replica that has left its group or is damaged.
 *
 * @param id the id of its node
 */
record HandoffTarget(String id, long group, long epoch) {
  /** The size of the writes in one request. */
  static final int PAGE_BYTES = 256 << 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Returns a live member other than this node, a healthy one if possible, or null. */
  static @Nullable HandoffTarget choose(CatalogState state, long group, PeerDirectory others) {
    // Skip this node: it may be rejoining the group, but with a new replica.
    return Members.of(state, group).after().stream()
        .filter(id -> !id.equals(others.self()) && others.isLive(id))
        .min(Comparator.comparing(id -> others.health(id, group) != ReplicaHealth.HEALTHY))
        .map(id -> new HandoffTarget(id, group, state.epoch()))
        .orElse(null);
  }

  /**
   * Stores writes durably on the member.
   *
   * @param replicatedUntil the hybrid time before which some peer had all writes, or 0 if unknown
   * @param source the source of the writes from before that time
   */
  CompletableFuture<Void> send(
      List<Cell> cells,
      long replicatedUntil,
      PeerWriteFilter.Source source,
      EventualCalls calls,
      Stamps stamps,
      Clock clock) {
    List<Cell> replicated = new ArrayList<>();
    List<Cell> unreplicated = new ArrayList<>();
    for (Cell cell : cells) {
      ValueHeader header = ValueHeader.trusted(cell.stored());
      boolean isUnreplicated =
          replicatedUntil != 0 && header.index() >= replicatedUntil && stamps.mayBeOwnFast(header);
      (isUnreplicated ? unreplicated : replicated).add(cell);
    }
    long deadline = clock.nanos() + TIMEOUT.toNanos();
    return send(unreplicated, PeerWriteFilter.Source.UNREPLICATED, calls, deadline)
        .thenCompose(done -> send(replicated, source, calls, deadline));
  }

  private CompletableFuture<Void> send(
      List<Cell> cells, PeerWriteFilter.Source source, EventualCalls calls, long deadlineNanos) {
    return cells.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : calls.store(Members.name(id), group, epoch, cells, source, deadlineNanos);
  }
}
