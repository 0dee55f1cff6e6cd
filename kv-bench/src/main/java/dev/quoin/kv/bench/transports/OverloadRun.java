package dev.quoin.kv.bench.transports;

import com.sun.management.OperatingSystemMXBean;
import dev.quoin.kv.bench.load.Arrivals;
import dev.quoin.kv.bench.load.Figures;
import dev.quoin.kv.bench.load.OpenLoad;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Connection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One server and one operation under overload: what it can do, by a closed loop; how long a request
 * takes when little is offered; what becomes of a multiple of what it can do; and whether it is
 * well again afterwards.
 */
final class OverloadRun {
  /** The share of what a server can do at which it counts as unloaded. */
  static final double UNLOADED = 0.15;

  /** The share that is offered right afterwards, to see whether the server has recovered. */
  static final double AFTERWARDS = 0.5;

  /** How many requests the load generator has under way at most. */
  static final int MAX_IN_FLIGHT = 65_536;

  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  /**
   * What came out.
   *
   * @param capacity the fastest of the closed loops
   */
  record Result(
      Contest contest,
      Operation operation,
      Cell capacity,
      OpenStep unloaded,
      OpenStep overloaded,
      OpenStep afterwards) {
    /** Returns what was overloaded. */
    String name() {
      return String.join(", ", operation.text(), contest.name(), contest.engine(), contest.model());
    }

    /** How many times as long a request takes at the 99th percentile that is accepted. */
    double p99Ratio() {
      return overloaded.p99() / unloaded.p99();
    }

    /** How many times as much was offered as the server can do. */
    double offeredRatio() {
      return overloaded.offered() / capacity.figures().rate();
    }

    /** Returns the first failure that was no refusal, or null. */
    @Nullable String problem() {
      for (OpenStep step : List.of(unloaded, overloaded, afterwards)) {
        if (step.problem() != null) {
          return step.problem();
        }
      }
      return null;
    }

    /** Returns the medians of each figure over rounds. */
    static Result median(List<Result> rounds) {
      return new Result(
          rounds.get(0).contest,
          rounds.get(0).operation,
          Cell.median(rounds.stream().map(Result::capacity).toList()),
          OpenStep.median(rounds.stream().map(Result::unloaded).toList()),
          OpenStep.median(rounds.stream().map(Result::overloaded).toList()),
          OpenStep.median(rounds.stream().map(Result::afterwards).toList()));
    }
  }

  private final TransportPlan plan;
  private final Runner runner;
  private final Clock clock;

  OverloadRun(TransportPlan plan, Runner runner, Clock clock) {
    this.plan = plan;
    this.runner = runner;
    this.clock = clock;
  }

  /** Runs all four; the seed says when requests are due. */
  Result run(Contest contest, Operation operation, long seed)
      throws IOException, InterruptedException {
    Cell capacity = capacity(contest, operation);
    OpenStep unloaded = step(contest, operation, UNLOADED * capacity.figures().rate(), seed);
    OpenStep overloaded =
        step(contest, operation, plan.overload() * capacity.figures().rate(), seed);
    OpenStep afterwards = step(contest, operation, AFTERWARDS * capacity.figures().rate(), seed);
    return new Result(contest, operation, capacity, unloaded, overloaded, afterwards);
  }

  private Cell capacity(Contest contest, Operation operation)
      throws IOException, InterruptedException {
    Cell best = null;
    for (int pipeline : plan.pipelines()) {
      Figures figures =
          runner.run(
              contest, operation, plan.loaded(), pipeline, plan.warmupSeconds(), plan.seconds());
      if (Double.isNaN(figures.rate())) {
        throw new IOException("closed loop: " + figures.problem());
      }
      if (best == null || figures.rate() > best.figures().rate()) {
        best = new Cell(contest.key(operation, plan.loaded(), pipeline), figures);
      }
    }
    if (best == null) {
      throw new IllegalStateException("no closed loop");
    }
    return best;
  }

  private OpenStep step(Contest contest, Operation operation, double rate, long seed)
      throws IOException, InterruptedException {
    if (!(contest.wire() instanceof CallWire wire
        && contest.server() instanceof ServerProcess server)) {
      throw new IllegalArgumentException(contest.name() + " takes no calls in an open loop");
    }
    List<Connection> connections = new ArrayList<>();
    try {
      for (int i = 0; i < plan.loaded(); i++) {
        connections.add(Runner.await(wire.open(contest.endpoint()), "connecting"));
      }
      long unused = server.heapPeakBytes();
      long serverCpu = server.cpuNanos();
      long clientCpu = SYSTEM.getProcessCpuTime();
      long start = clock.nanos();
      long from = start + (long) (plan.warmupSeconds() * 1e9);
      long end = from + (long) (plan.seconds() * 1e9);
      OpenLoad load =
          new OpenLoad(
              new ConnectionCaller(new Asked(runner.payload(), operation), connections, clock),
              runner.payload().keyCount(),
              clock,
              MAX_IN_FLIGHT,
              from,
              seed);
      Pacer.of(clock).run(new Arrivals(rate, seed), start, end, load);
      double took = clock.nanos() - start;
      double clientCores = (SYSTEM.getProcessCpuTime() - clientCpu) / took;
      double serverCores = (server.cpuNanos() - serverCpu) / took;
      load.awaitAnswers();
      OpenStep.Server its =
          new OpenStep.Server(serverCores, server.heapPeakBytes(), server.anonymousBytes());
      return OpenStep.of(load, plan.seconds(), its, clientCores);
    } finally {
      connections.forEach(Connection::close);
    }
  }
}
