package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Arrivals;
import dev.quoin.kv.bench.load.CpuTime;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.OpenLoad;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Connection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures one server and operation under overload in four steps: capacity in a closed loop,
 * latency under light load, behavior at a multiple of the capacity, and recovery afterwards.
 */
record OverloadRun(TransportPlan plan, Runner runner, Clock clock) {
  /** The light load, as a fraction of the server's capacity. */
  static final double UNLOADED = 0.15;

  /** The load right after the overload, as a fraction of capacity. It shows any recovery. */
  static final double AFTERWARDS = 0.5;

  /** The maximum number of requests that the load generator keeps in flight. */
  static final int MAX_IN_FLIGHT = 65_536;

  /** The results of the four steps. {@code capacity} is the fastest closed-loop run. */
  record Result(
      ProtocolTarget target,
      Operation operation,
      Cell capacity,
      OpenStep unloaded,
      OpenStep overloaded,
      OpenStep afterwards) {
    /** Returns a label with the operation, protocol, engine and execution model. */
    String name() {
      return String.join(", ", operation.text(), target.name(), target.engine(), target.model());
    }

    /** Returns the p99 latency of successful requests under overload, relative to light load. */
    double p99Ratio() {
      return overloaded.p99() / unloaded.p99();
    }

    /** Returns the rate sent during the overload, relative to the server's capacity. */
    double offeredRatio() {
      return overloaded.offered() / capacity.metrics().rate();
    }

    /** Returns the first error other than {@code OVERLOADED}, or null. */
    @Nullable String problem() {
      for (OpenStep step : List.of(unloaded, overloaded, afterwards)) {
        if (step.problem() != null) {
          return step.problem();
        }
      }
      return null;
    }

    static Result median(List<Result> rounds) {
      return new Result(
          rounds.get(0).target,
          rounds.get(0).operation,
          Cell.median(rounds.stream().map(Result::capacity).toList()),
          OpenStep.median(rounds.stream().map(Result::unloaded).toList()),
          OpenStep.median(rounds.stream().map(Result::overloaded).toList()),
          OpenStep.median(rounds.stream().map(Result::afterwards).toList()));
    }
  }

  /** Runs the four steps. The seed determines the arrival times and keys. */
  Result run(ProtocolTarget target, Operation operation, long seed)
      throws IOException, InterruptedException {
    Cell capacity = capacity(target, operation);
    OpenStep unloaded = step(target, operation, UNLOADED * capacity.metrics().rate(), seed);
    OpenStep overloaded =
        step(target, operation, plan.overload() * capacity.metrics().rate(), seed);
    OpenStep afterwards = step(target, operation, AFTERWARDS * capacity.metrics().rate(), seed);
    return new Result(target, operation, capacity, unloaded, overloaded, afterwards);
  }

  private Cell capacity(ProtocolTarget target, Operation operation)
      throws IOException, InterruptedException {
    Cell best = null;
    for (int pipeline : plan.pipelines()) {
      LoadMetrics metrics =
          runner.run(
              target,
              operation,
              plan.referenceConnections(),
              pipeline,
              plan.warmupSeconds(),
              plan.seconds());
      if (Double.isNaN(metrics.rate())) {
        throw new IOException("cannot measure the server's capacity: " + metrics.problem());
      }
      if (best == null || metrics.rate() > best.metrics().rate()) {
        best = new Cell(target.key(operation, plan.referenceConnections(), pipeline), metrics);
      }
    }
    if (best == null) {
      throw new IllegalStateException("no pipeline depth was given");
    }
    return best;
  }

  private OpenStep step(ProtocolTarget target, Operation operation, double rate, long seed)
      throws IOException, InterruptedException {
    if (!(target.connector() instanceof TransportConnector connector
        && target.server() instanceof ServerProcess server)) {
      throw new IllegalArgumentException(target.name() + " does not support open-loop loads");
    }
    List<Connection> connections = new ArrayList<>();
    try {
      for (int i = 0; i < plan.referenceConnections(); i++) {
        connections.add(Runner.await(connector.open(target.endpoint()), "connecting"));
      }
      long unused = server.heapPeakBytes();
      long serverCpu = server.cpuNanos();
      long clientCpu = CpuTime.processNanos();
      long start = clock.nanos();
      long from = start + (long) (plan.warmupSeconds() * 1e9);
      long end = from + (long) (plan.seconds() * 1e9);
      OpenLoad load =
          new OpenLoad(
              new ConnectionCaller(new Requests(runner.payload(), operation), connections, clock),
              runner.payload().keyCount(),
              clock,
              MAX_IN_FLIGHT,
              from,
              seed);
      Pacer.of(clock).run(new Arrivals(rate, seed), start, end, load);
      double took = clock.nanos() - start;
      double clientCores = (CpuTime.processNanos() - clientCpu) / took;
      double serverCores = (server.cpuNanos() - serverCpu) / took;
      load.awaitResponses();
      OpenStep.Server usage =
          new OpenStep.Server(serverCores, server.heapPeakBytes(), server.anonymousBytes());
      return OpenStep.of(load, plan.seconds(), usage, clientCores);
    } finally {
      connections.forEach(Connection::close);
    }
  }
}
