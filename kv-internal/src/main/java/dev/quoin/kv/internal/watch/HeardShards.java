package dev.quoin.kv.internal.watch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether all shards of a watch are reachable. Thread-safe.
 *
 * <p>A poll of one shard fails with that shard. A poll of several succeeds without it, so that the
 * changes of the others still arrive. Such a watch therefore sends a probe about once a second,
 * which needs every shard of its range.
 */
public final class HeardShards {
  private static final long PROBE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

  private final Clock clock;
  private final Supplier<CompletableFuture<?>> probe;

  // All guarded by this.
  private boolean isInDoubt;
  private long doubtSinceNanos;
  private boolean isProbing;

  HeardShards(Clock clock, Supplier<CompletableFuture<?>> probe) {
    this.clock = clock;
    this.probe = probe;
  }

  /** Returns the age of the first poll that no probe has confirmed, or 0 if there is none. */
  public synchronized long doubtNanos() {
    return isInDoubt ? clock.nanos() - doubtSinceNanos : 0;
  }

  /** Records a successful poll, and the token that follows from it. Does not block. */
  void record(long sentNanos, WatchToken reached) {
    long shards =
        reached.positions().seen().keySet().stream()
            .filter(group -> group != ReadToken.HISTORY_GROUP)
            .count();
    if (shards > 1 && needsProbe(sentNanos)) {
      var _ = probe.get().whenComplete((_, failure) -> probed(failure));
    }
  }

  private synchronized boolean needsProbe(long sentNanos) {
    doubtSinceNanos = isInDoubt ? doubtSinceNanos : sentNanos;
    isInDoubt = true;
    boolean isDue = !isProbing && doubtNanos() >= PROBE_AFTER_NANOS;
    isProbing |= isDue;
    return isDue;
  }

  private synchronized void probed(@Nullable Throwable failure) {
    isProbing = false;
    // A failure such as FORBIDDEN says nothing about the shards, and would never end.
    isInDoubt =
        failure != null
            && Futures.unwrap(failure) instanceof KvException known
            && (known.code().isRetryable() || known.code() == ErrorCode.DEADLINE_EXCEEDED);
  }
}
