package dev.quoin.kv.bench.load;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The server or cluster that a load runs against. */
public interface LoadTarget {
  /** Opens a connection without blocking. The caller must close it. */
  CompletableFuture<? extends LoadConnection> connect();

  /**
   * Returns the CPU time that the server has used so far in nanoseconds, or NaN if it is unknown.
   */
  double cpuNanos() throws IOException;
}
