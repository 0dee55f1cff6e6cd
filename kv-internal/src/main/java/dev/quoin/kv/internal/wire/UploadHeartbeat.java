package dev.quoin.kv.internal.wire;

import dev.quoin.kv.spi.runtime.Clock;

/**
 * Decides when a node must show a client that it is alive. On a slow link, the client's pings wait
 * behind a large request, and the node has nothing to answer until all of it has arrived. Not
 * thread-safe.
 */
public final class UploadHeartbeat {
  /** Less than the silence that a client holds against a node by default. */
  public static final long INTERVAL_NANOS = 100_000_000;

  private static final int MIN_BYTES = 8 << 10;

  private final Clock clock;
  private long unansweredBytes;
  private long sinceNanos;

  public UploadHeartbeat(Clock clock) {
    this.clock = clock;
  }

  /** Counts bytes that have arrived, and returns whether the node must send something now. */
  public boolean isDueAfter(int bytes) {
    if (unansweredBytes == 0) {
      sinceNanos = clock.nanos();
    }
    unansweredBytes += bytes;
    boolean isDue = unansweredBytes >= MIN_BYTES && clock.nanos() - sinceNanos >= INTERVAL_NANOS;
    if (isDue) {
      reset();
    }
    return isDue;
  }

  /** Called when a request is complete, whose response makes a heartbeat unnecessary. */
  public void reset() {
    unansweredBytes = 0;
  }
}
