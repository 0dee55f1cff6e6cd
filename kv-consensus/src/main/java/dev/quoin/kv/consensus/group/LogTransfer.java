package dev.quoin.kv.consensus.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.peer.LogPage;
import dev.quoin.kv.consensus.replica.Replica;
import dev.quoin.kv.spi.internal.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches log entries from the {@link LogSource} of another replica, and has that replica keep the
 * entries that will follow a copy of its state. Thread-safe and non-blocking.
 */
final class LogTransfer {
  private static final int PAGE_BYTES = 1 << 20;
  private static final long RENEWAL_NANOS = LogSource.RETENTION.toNanos() / 6;

  private record Hold(String peer, long from, long renewedAtNanos) {}

  private final GroupSpec spec;
  private final GroupParts parts;
  private final Replica replica;
  private volatile @Nullable Hold hold;

  LogTransfer(GroupSpec spec, GroupParts parts, Replica replica) {
    this.spec = spec;
    this.parts = parts;
    this.replica = replica;
  }

  /**
   * Applies the peer's entries until the replica has reached a target, which may move meanwhile.
   *
   * @return false if the replica needs a copy instead. The peer then keeps the entries after its
   *     current state for as long as {@link #renew} is called, unless its release is too old
   */
  CompletableFuture<Boolean> catchUp(String peer, LongSupplier target) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    hold = null;
    next(peer, target, done);
    return done;
  }

  private void next(String peer, LongSupplier target, CompletableFuture<Boolean> done) {
    long from = replica.damage().cause() == null ? replica.appliedIndex() + 1 : 0;
    var unused =
        request(peer, from, PAGE_BYTES)
            .thenCompose(
                page -> {
                  hold = new Hold(peer, page.first(), parts.platform().clock().nanos());
                  if (page.commands().isEmpty()) {
                    done.complete(false);
                    return CompletableFuture.completedFuture(null);
                  }
                  return replica
                      .applyFetched(page.first(), page.commands())
                      .thenRun(() -> applied(page, peer, target, done));
                })
            .whenComplete(
                (ignored, failure) -> {
                  if (failure != null
                      && Futures.unwrap(failure) instanceof KvException known
                      && known.code() == ErrorCode.UNSUPPORTED) {
                    done.complete(false);
                  } else if (failure != null) {
                    done.completeExceptionally(failure);
                  }
                });
  }

  private void applied(
      LogPage page, String peer, LongSupplier target, CompletableFuture<Boolean> done) {
    if (replica.appliedIndex() < page.first() + page.commands().size() - 1) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "the replica is damaged or full, and cannot apply entries");
    } else if (replica.appliedIndex() >= target.getAsLong()) {
      done.complete(true);
    } else {
      Duration delay = Duration.ofNanos(parts.throttle().take(page.bytes()));
      parts.platform().scheduler().schedule(() -> next(peer, target, done), delay);
    }
  }

  /** Renews the request to keep entries if that is due. Calls must not overlap. */
  void renew() {
    Hold last = hold;
    long now = parts.platform().clock().nanos();
    if (last != null && now - last.renewedAtNanos >= RENEWAL_NANOS) {
      hold = new Hold(last.peer, last.from, now);
      // If this keeps failing, the next attempt finds the entries gone and fetches another copy.
      var unused = request(last.peer, last.from, 0);
    }
  }

  private CompletableFuture<LogPage> request(String peer, long from, int maxBytes) {
    return parts
        .peers()
        .entries(peer, spec.number(), new LogPage.Request(spec.self().name(), from, maxBytes));
  }
}
