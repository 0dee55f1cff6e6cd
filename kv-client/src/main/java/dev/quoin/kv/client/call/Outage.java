package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import java.util.concurrent.atomic.AtomicLong;

/** One uninterrupted period in which a node is silent or a shard has no leader. Thread-safe. */
public final class Outage {
  final long sinceNanos;
  final KvException cause;

  /** The longest timeout that has run out because of this outage, or 0. */
  private final AtomicLong outlastedNanos = new AtomicLong();

  public Outage(long sinceNanos, KvException cause) {
    this.sinceNanos = sinceNanos;
    this.cause = cause;
  }

  void recordTimeout(long timeoutNanos) {
    outlastedNanos.accumulateAndGet(timeoutNanos, Math::max);
  }

  /** Allows an eighth, because equal timeouts reach this class with unequal time left. */
  boolean hasOutlasted(long timeoutNanos) {
    return failsCalls() && timeoutNanos - timeoutNanos / 8 <= outlastedNanos.get();
  }

  /** Returns whether some calls fail at once, so that only a probe can end this outage. */
  public boolean failsCalls() {
    return outlastedNanos.get() > 0;
  }
}
