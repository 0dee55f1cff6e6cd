package dev.quoin.kv.listener.server;

import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that all connections of a listener may use for incomplete requests and unsent
 * responses. Callers reserve bytes before they allocate them. Thread-safe.
 */
public final class MemoryBudget {
  /**
   * Reservations up to this size always succeed, so clients with small requests are unaffected when
   * others exhaust the budget.
   */
  static final int SMALL_BYTES = 4 << 10;

  private final long limitBytes;
  private final AtomicLong held = new AtomicLong();

  /** The part of {@link #held} that is {@link PipelineBuffer}. */
  private final PipelineBuffer.Total pipelines;

  private final PostponedReads.Limit readResponses;

  public MemoryBudget(long limitBytes) {
    this.limitBytes = limitBytes;
    this.pipelines = new PipelineBuffer.Total(limitBytes);
    this.readResponses = new PostponedReads.Limit(Share.NETTY_READ_RESPONSES.of(limitBytes));
  }

  /**
   * Returns a budget for a listener.
   *
   * @param limitBytes the limit, or 0 for a quarter of the heap or of the direct memory, whichever
   *     is smaller
   * @param maxRequestBytes the size of the largest request; the limit is at least twice this if the
   *     direct memory allows
   */
  public static MemoryBudget of(long limitBytes, int maxRequestBytes) {
    return of(limitBytes, maxRequestBytes, HeapShare.WHOLE);
  }

  /** Like {@link #of(long, int)}, but derives the default from a node's part of the heap. */
  public static MemoryBudget of(long limitBytes, int maxRequestBytes, HeapShare heap) {
    long wanted = limitBytes == 0 ? Share.NETTY_LISTENER.of(heap) : limitBytes;
    return new MemoryBudget(Math.max(HeapShare.minListenerBytes(maxRequestBytes), wanted));
  }

  long limitBytes() {
    return limitBytes;
  }

  PostponedReads.Limit readResponses() {
    return readResponses;
  }

  long heldBytes() {
    return held.get();
  }

  /** Returns whether {@code bytes} more would currently fit. */
  boolean hasRoom(long bytes) {
    return bytes <= roomBytes(held.get());
  }

  /**
   * Charges {@link PipelineBuffer} only up to half of the limit. Clients that never read thus leave
   * the other half to those that do, even if they had taken more before anyone else needed it.
   */
  private long roomBytes(long heldBytes) {
    return limitBytes - heldBytes + pipelines.excessBytes();
  }

  /**
   * Returns whether more than half of the budget is in use, not counting {@link PipelineBuffer}.
   */
  boolean isLow() {
    return held.get() - pipelines.bytes() > limitBytes / 2;
  }

  PipelineBuffer.Total pipelines() {
    return pipelines;
  }

  /** Reserves bytes; returns false if they do not fit. */
  boolean tryReserve(long bytes) {
    long now = held.get();
    while (bytes <= roomBytes(now)) {
      if (held.compareAndSet(now, now + bytes)) {
        return true;
      }
      now = held.get();
    }
    return false;
  }

  /** Reserves bytes regardless of the limit, or releases them if negative. */
  void add(long bytes) {
    held.addAndGet(bytes);
  }
}
