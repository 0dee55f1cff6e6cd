package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.state.ContentPages;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of a replica that has left its group to the current members. The replica may
 * have accepted writes during a partition that no member has yet. Not thread-safe.
 */
public final class ReplicaHandoff {
  /** The pause after a failure, which lasts for as long as the members are full. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final EventualCalls calls;
  private final PeerDirectory others;
  private final Stamps stamps;
  private final EventualReplica replica;
  private final long since;
  private final Platform platform;

  /** The first write that no member has confirmed, or null after the last. */
  private volatile @Nullable Position next = ContentPages.BEGIN;

  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private long retryNanos;

  /**
   * Creates a handoff, which {@link #isDone} starts.
   *
   * @param replicatedUntil the hybrid time up to which some member already has all of the replica's
   *     writes
   */
  public ReplicaHandoff(
      EventualCalls calls,
      PeerDirectory others,
      Stamps stamps,
      EventualReplica replica,
      long replicatedUntil,
      Platform platform) {
    this.calls = calls;
    this.others = others;
    this.stamps = stamps;
    this.replica = replica;
    // A write may arrive long after its sender stamped it, so start earlier by the maximum age.
    long maxAge = HybridLogicalClock.at(stamps.timing().maxAge().toMillis());
    this.since = Math.max(0, replicatedUntil - maxAge);
    this.platform = platform;
    this.retryNanos = platform.clock().nanos();
  }

  /** Starts or resumes the transfer if needed; returns true once the members have all writes. */
  public boolean isDone(CatalogState state) {
    if (!replica.retire() || !inFlight.isDone()) {
      return false;
    } else if (next == null) {
      return true;
    }
    long now = platform.clock().nanos();
    HandoffTarget target = HandoffTarget.choose(state, replica.group(), others);
    if (target != null && now - retryNanos >= 0) {
      retryNanos = now + RETRY_DELAY.toNanos();
      inFlight = send(target);
    }
    return false;
  }

  private CompletableFuture<Void> send(HandoffTarget target) {
    Position from = next;
    if (from == null) {
      return CompletableFuture.completedFuture(null);
    }
    long replicatedUntil = replica.unreplicated().oldest();
    return CompletableFuture.supplyAsync(
            () -> Repair.read(replica, pages -> pages.since(since, from, HandoffTarget.PAGE_BYTES)),
            platform.scheduler()::execute)
        .thenCompose(page ->
            target
                .send(
                    page.cells(),
                    replicatedUntil,
                    PeerWriteFilter.Source.HANDOFF,
                    calls,
                    stamps,
                    platform.clock())
                .thenRun(() -> next = page.next()))
        .thenCompose(done -> send(target));
  }
}
