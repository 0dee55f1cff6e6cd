package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Bytes;
import java.util.Map;

/** Clients that run in the background of a simulation, and the checks of their results. */
public interface Workload {
  /** Starts the clients. */
  void begin();

  /** Stops the clients once the faults have ended. Their threads may still finish afterwards. */
  void end();

  /**
   * Throws an {@link AssertionError} for a violation. All workloads have ended.
   *
   * @param contents the entries of the default keyspace at that point
   */
  void check(Map<Bytes, Bytes> contents);

  /** Returns the number of calls so far. */
  int calls();
}
