package dev.quoin.kv.bench.cluster;

import com.sun.management.OperatingSystemMXBean;
import dev.quoin.kv.bench.load.Arrivals;
import dev.quoin.kv.bench.load.Figures;
import dev.quoin.kv.bench.load.OpenLoad;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.spi.runtime.Clock;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Writes at a fixed rate per second, without waiting for earlier answers. If this process is
 * paused, it sends the overdue writes afterwards, and their latencies include the delay.
 */
record OfferedWrites(Clock clock, int keys, double rate, double warmupSeconds) {
  /** How many writes of an open loop may be under way. */
  static final int MAX_IN_FLIGHT = 4_096;

  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  Figures run(StoreSubject store, double seconds, long seed) throws InterruptedException {
    long start = clock.nanos();
    long from = start + (long) (warmupSeconds * 1e9);
    long end = from + (long) (seconds * 1e9);
    OpenLoad load = new OpenLoad(store, keys, clock, MAX_IN_FLIGHT, from, seed);
    Pacer pacer = Pacer.neverSkipping(clock);
    pacer.run(new Arrivals(rate, seed), start, from, load);
    double serverCpu = store.cpuNanos();
    double clientCpu = SYSTEM.getProcessCpuTime();
    pacer.run(new Arrivals(rate, ~seed), from, end, load);
    double elapsed = Math.max(seconds, (clock.nanos() - from) / 1e9);
    clientCpu = SYSTEM.getProcessCpuTime() - clientCpu;
    serverCpu = store.cpuNanos() - serverCpu;
    try {
      load.awaitAnswers();
    } catch (IOException e) {
      return Figures.failed(String.valueOf(e.getMessage()));
    }
    long refused = load.refused().getTotalCount();
    long unsent = load.dropped();
    String problem =
        load.firstProblem() != null || refused + unsent == 0
            ? load.firstProblem()
            : "%s refused, %s not sent because too many were in flight".formatted(refused, unsent);
    return Figures.of(
        load.accepted(), elapsed, serverCpu, clientCpu, load.failed() + refused + unsent, problem);
  }
}
