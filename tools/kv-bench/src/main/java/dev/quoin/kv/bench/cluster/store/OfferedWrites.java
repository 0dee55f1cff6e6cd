package dev.quoin.kv.bench.cluster.store;

import dev.quoin.kv.bench.load.Arrivals;
import dev.quoin.kv.bench.load.OpenLoad;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.run.CpuTime;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.runtime.Clock;
import java.io.IOException;

/**
 * An open-loop workload that sends writes at a fixed rate per second, without waiting for earlier
 * responses. If this process is paused, it sends the overdue writes afterwards, and their latencies
 * include the delay.
 */
public record OfferedWrites(Clock clock, int keys, double rate, double warmupSeconds) {
  /** The maximum number of writes in flight. */
  static final int MAX_IN_FLIGHT = 4_096;

  public Result run(Store store, double seconds, long seed) throws InterruptedException {
    long start = clock.nanos();
    long from = start + (long) (warmupSeconds * 1e9);
    long end = from + (long) (seconds * 1e9);
    OpenLoad load = new OpenLoad(store, keys, clock, MAX_IN_FLIGHT, from, seed);
    Pacer pacer = Pacer.of(clock);
    pacer.run(new Arrivals(rate, seed), start, from, load);
    double serverCpu = store.cpuNanos();
    double clientCpu = CpuTime.processNanos();
    pacer.run(new Arrivals(rate, ~seed), from, end, load);
    double elapsed = Math.max(seconds, (clock.nanos() - from) / 1e9);
    clientCpu = CpuTime.processNanos() - clientCpu;
    serverCpu = store.cpuNanos() - serverCpu;
    try {
      load.awaitResponses();
    } catch (IOException e) {
      return Result.failed(String.valueOf(e.getMessage()));
    }
    long refused = load.refused().getTotalCount();
    long unsent = load.dropped();
    String problem =
        load.firstProblem() != null || refused + unsent == 0
            ? load.firstProblem()
            : "%s writes were rejected, and %s were not sent because too many were in flight"
                .formatted(refused, unsent);
    return Result.of(load.accepted(), elapsed, load.failed() + refused + unsent, problem)
        .withCpu(serverCpu, clientCpu, load.accepted().getTotalCount());
  }
}
