package dev.quoin.kv.internal.status;

import dev.quoin.kv.spi.internal.Share;
import java.lang.ref.SoftReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the heap has run out, on whichever thread, because the JVM clears soft references
 * before it throws an {@link OutOfMemoryError}. Not thread-safe.
 */
public final class HeapExhaustion {
  private static final int ROOM_BYTES = (int) Share.CLOSING.ofHeap();
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int MAX_PAUSES = 600;

  /** Keeps the compiler from removing the trial allocation. */
  @SuppressWarnings("UnusedVariable")
  private static volatile byte @Nullable [] trial;

  private SoftReference<Object> canary = new SoftReference<>(new Object());

  /** Returns whether that has happened since the last call, which must be recent. */
  public boolean hasOccurred() {
    if (canary.get() != null) {
      return false;
    }
    canary = new SoftReference<>(new Object());
    return true;
  }

  /**
   * Blocks for up to a minute while the heap is full. Closing needs some memory, and a step that
   * fails halfway may never release its files.
   */
  public static void awaitRoom() {
    for (int pauses = 0; pauses < MAX_PAUSES; pauses++) {
      try {
        trial = new byte[ROOM_BYTES];
        trial = null;
        return;
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
