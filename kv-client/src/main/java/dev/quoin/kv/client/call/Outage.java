package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import java.util.concurrent.atomic.AtomicLong;

/** One uninterrupted period in which a node is silent or a shard has no leader. Thread-safe. */
public final class Outage {
  /** How late the client may notice an outage, and how early a retried call may give up. */
  private static final long MAX_UNNOTICED_NANOS = 1_000_000_000;

  private final long sinceNanos;
  final KvException cause;

  /** The longest timeout that has run out because of this outage, or 0. */
  private final AtomicLong outlastedNanos = new AtomicLong();

  public Outage(long sinceNanos, KvException cause) {
    this.sinceNanos = sinceNanos;
    this.cause = cause;
  }

  /** Records a call that has timed out, but no more of its timeout than this outage explains. */
  void recordTimeout(long timeoutNanos, long now) {
    long age = now - sinceNanos;
    long explained = age + Math.min(age, MAX_UNNOTICED_NANOS);
    outlastedNanos.accumulateAndGet(Math.min(timeoutNanos, explained), Math::max);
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
