package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@code kv bench transports}.
 *
 * @param protocols a subset of {@link TransportComparison#PROTOCOLS}
 * @param floors whether to measure the echo baselines
 * @param redis a Redis server to compare with, or null
 * @param seconds the measurement time of each load
 * @param warmupSeconds the warm-up time before each measurement
 * @param rounds the number of times that each load runs
 * @param idle the number of idle connections to open, or 0 to skip that benchmark
 * @param overload the load as a multiple of the server's capacity; if not 0, only the overload
 *     benchmark runs
 * @param settings extra configuration lines for the nodes in the overload benchmark
 * @param clientThreads the number of event loop threads in the load generator
 * @param data the parent directory of the stores, or null for the current directory
 */
record TransportPlan(
    List<String> protocols,
    List<String> models,
    List<String> engines,
    List<Operation> operations,
    List<Integer> connections,
    List<Integer> pipelines,
    boolean floors,
    @Nullable Endpoint redis,
    int keys,
    int valueBytes,
    double seconds,
    double warmupSeconds,
    int rounds,
    int idle,
    double overload,
    List<String> settings,
    int clientThreads,
    String heap,
    long seed,
    @Nullable Path data,
    OutputOptions output) {
  /**
   * Returns the number of connections used for ratios and for the idle and overload benchmarks: 50
   * if it is among {@code connections}, otherwise the largest.
   */
  int referenceConnections() {
    return connections.contains(50)
        ? 50
        : connections.stream().mapToInt(Integer::intValue).max().orElseThrow();
  }

  /** Returns the largest number of requests that any closed loop has in flight. */
  int maxInFlight() {
    int max = 1;
    for (int each : connections) {
      for (int pipeline : pipelines) {
        max = Math.max(max, each * pipeline);
      }
    }
    return max;
  }
}
