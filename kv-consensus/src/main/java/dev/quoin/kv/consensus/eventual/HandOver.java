package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.state.ContentPages;
import dev.quoin.kv.core.state.ContentPages.Page;
import dev.quoin.kv.core.state.ContentPages.Place;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gives the members of a group what a replica has that is none any more, and of which they may not
 * have heard: it may have taken writes while it was cut off. For one thread at a time.
 */
public final class HandOver {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int PAGE_BYTES = 1 << 20;

  private final EventualCalls calls;
  private final PeerDirectory others;
  private final EventualReplica replica;
  private final long since;
  private final Clock clock;
  private final Executor reading;
  private CompletableFuture<Boolean> inFlight = CompletableFuture.completedFuture(false);

  /**
   * Makes what has yet to begin.
   *
   * @param told up to which hybrid time others have heard of everything
   * @param reading runs what may block on the disk
   */
  public HandOver(
      EventualCalls calls,
      PeerDirectory others,
      EventualReplica replica,
      long told,
      Clock clock,
      Executor reading) {
    this.calls = calls;
    this.others = others;
    this.replica = replica;
    // A write may arrive long after its sender has stamped it.
    this.since = Math.max(0, told - HybridLogicalClock.at(Stamps.MAX_AGE.toMillis()));
    this.clock = clock;
    this.reading = reading;
  }

  /**
   * Returns whether a member has everything; begins, or begins anew, if none has and one is there.
   */
  public boolean isDone(CatalogState state) {
    if (!replica.retire() || !inFlight.isDone()) {
      return false;
    }
    if (!inFlight.isCompletedExceptionally() && inFlight.join()) {
      return true;
    }
    Members members = Members.of(state, replica.group());
    // This node may be joining again, but only with a new replica.
    String heir =
        members.after().stream()
            .filter(id -> !id.equals(others.self()) && others.isThere(id))
            .findFirst()
            .orElse(null);
    if (heir != null) {
      inFlight = send(Members.name(heir), state.epoch(), ContentPages.BEGIN);
    }
    return false;
  }

  private CompletableFuture<Boolean> send(String node, long epoch, @Nullable Place from) {
    if (from == null) {
      return CompletableFuture.completedFuture(true);
    }
    return CompletableFuture.supplyAsync(
            () -> replica.store().pages().since(since, from, PAGE_BYTES), reading)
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
