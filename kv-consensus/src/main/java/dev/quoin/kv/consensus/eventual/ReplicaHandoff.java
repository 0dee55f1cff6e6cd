package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.state.ContentPages;
import dev.quoin.kv.core.state.ContentPages.Page;
import dev.quoin.kv.core.state.ContentPages.Position;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of a replica that has left its group to a current member. The replica may have
 * accepted writes during a partition that no member has yet. Not thread-safe.
 */
public final class ReplicaHandoff {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int PAGE_BYTES = 1 << 20;

  private final EventualCalls calls;
  private final PeerDirectory others;
  private final EventualReplica replica;
  private final long since;
  private final Clock clock;
  private final Executor diskExecutor;
  private CompletableFuture<Boolean> inFlight = CompletableFuture.completedFuture(false);

  /**
   * Creates a handoff, which {@link #isDone} starts.
   *
   * @param sharedUntil the hybrid time up to which some peer already has all of the replica's
   *     writes
   * @param diskExecutor runs tasks that may block on the disk
   */
  public ReplicaHandoff(
      EventualCalls calls,
      PeerDirectory others,
      EventualReplica replica,
      long sharedUntil,
      Clock clock,
      Executor diskExecutor) {
    this.calls = calls;
    this.others = others;
    this.replica = replica;
    // A write may arrive long after its sender stamped it, so start earlier by the maximum age.
    this.since = Math.max(0, sharedUntil - HybridLogicalClock.at(Stamps.MAX_AGE.toMillis()));
    this.clock = clock;
    this.diskExecutor = diskExecutor;
  }

  /** Starts or retries the transfer if needed; returns true once a member has all writes. */
  public boolean isDone(CatalogState state) {
    if (!replica.retire() || !inFlight.isDone()) {
      return false;
    }
    if (!inFlight.isCompletedExceptionally() && inFlight.join()) {
      return true;
    }
    Members members = Members.of(state, replica.group());
    // Skip this node: it may be rejoining the group, but with a new replica.
    String target =
        members.after().stream()
            .filter(id -> !id.equals(others.self()) && others.isLive(id))
            .findFirst()
            .orElse(null);
    if (target != null) {
      inFlight = send(Members.name(target), state.epoch(), ContentPages.BEGIN);
    }
    return false;
  }

  private CompletableFuture<Boolean> send(String node, long epoch, @Nullable Position from) {
    if (from == null) {
      return CompletableFuture.completedFuture(true);
    }
    return CompletableFuture.supplyAsync(
            () -> replica.store().pages().since(since, from, PAGE_BYTES), diskExecutor)
        .thenCompose(
            page -> store(node, epoch, page).thenCompose(done -> send(node, epoch, page.next())));
  }

  private CompletableFuture<Void> store(String node, long epoch, Page page) {
    return page.cells().isEmpty()
        ? CompletableFuture.completedFuture(null)
        : calls.store(
            node, replica.group(), epoch, page.cells(), clock.nanos() + TIMEOUT.toNanos());
  }
}
