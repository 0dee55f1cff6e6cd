package dev.quoin.kv.resp.command;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Limits the keys that the KEYS commands of a listener hold together. Thread-safe. */
public final class KeysCommandBudget {
  private record Held(long bytes, long untilNanos) {}

  private final HeapShare heap;
  private final Clock clock;
  private final Duration pageTimeout;

  /**
   * The bytes that each connection's command holds. A command does not release them if its
   * connection closes or a page fails, so they expire unless the next page renews them.
   */
  @GuardedBy("this")
  private final Map<Long, Held> shares = new HashMap<>();

  public KeysCommandBudget(Clock clock, Duration pageTimeout, HeapShare heap) {
    this.heap = heap;
    this.clock = clock;
    this.pageTimeout = pageTimeout;
  }

  /** Returns the size of the keys that one command may hold. */
  long maxBytesPerCommand() {
    return Share.REDIS_KEYS.of(heap);
  }

  /** Sets what a connection holds until its next page, and returns false if there is no room. */
  synchronized boolean hold(long connection, long bytes) {
    long now = clock.nanos();
    release(connection);
    shares.values().removeIf(share -> share.untilNanos - now < 0);
    long maxBytes = Math.max(maxBytesPerCommand(), Share.COLLECTED_KEYS.of(heap));
    if (shares.values().stream().mapToLong(Held::bytes).sum() + bytes > maxBytes) {
      return false;
    }
    shares.put(connection, new Held(bytes, now + pageTimeout.toNanos()));
    return true;
  }

  synchronized void release(long connection) {
    shares.remove(connection);
  }
}
