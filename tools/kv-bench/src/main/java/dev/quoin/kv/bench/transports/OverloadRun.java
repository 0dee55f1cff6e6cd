package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Arrivals;
import dev.quoin.kv.bench.load.OpenLoad;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.CpuTime;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Connection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Measures one server and operation under overload in four steps: capacity in a closed loop,
 * latency under light load, behavior at a multiple of the capacity, and recovery afterwards.
 */
record OverloadRun(TransportsCommand options, Runner runner, Clock clock) {
  /** The light load, as a fraction of the server's capacity. */
  private static final double UNLOADED = 0.15;

  /** The load right after the overload, as a fraction of capacity. It shows any recovery. */
  private static final double AFTERWARDS = 0.5;

  /** The maximum number of requests that the load generator keeps in flight. */
  static final int MAX_IN_FLIGHT = 65_536;

  /** Runs the four steps and returns their results. The seed determines the arrivals and keys. */
  List<Result> run(ProtocolTarget target, Operation operation, long seed)
      throws IOException, InterruptedException {
    Result closed = capacity(target, operation);
    double capacity = closed.get(Metric.ACCEPTED);
    List<Result> steps = new ArrayList<>(List.of(closed.with(Map.of(Label.LOAD, "closed"))));
    steps.add(step(target, operation, UNLOADED * capacity, seed).with(Map.of(Label.LOAD, "15 %")));
    steps.add(
        step(target, operation, options.overload * capacity, seed)
            .with(Map.of(Label.LOAD, Numbers.ratio(options.overload))));
    steps.add(
        step(target, operation, AFTERWARDS * capacity, seed)
            .with(Map.of(Label.LOAD, "50 % after")));
    steps.replaceAll(step -> target.label(step, operation, options.referenceConnections()));
    return steps;
  }

  /** Returns the fastest closed loop. Its errors are counted, but are no problem of the run. */
  private Result capacity(ProtocolTarget target, Operation operation)
      throws IOException, InterruptedException {
    Result best = Result.EMPTY.with(Metric.ACCEPTED, 0);
    for (int pipeline : options.pipelines) {
      Result closed =
          runner.run(
              target,
              operation,
              options.referenceConnections(),
              pipeline,
              options.warmup,
              options.seconds);
      double rate = closed.get(Metric.RATE);
      if (Double.isNaN(rate)) {
        throw new IOException("cannot measure the server's capacity: " + closed.problem());
      }
      if (rate > best.get(Metric.ACCEPTED)) {
        best =
            closed
                .with(Metric.ACCEPTED, rate)
                .with(Metric.FAILED, closed.get(Metric.ERRORS))
                .with(Metric.BEST_PIPELINE, pipeline)
                .withProblem(null);
      }
    }
    return best;
  }

  private Result step(ProtocolTarget target, Operation operation, double rate, long seed)
      throws IOException, InterruptedException {
    if (!(target.connector() instanceof TransportConnector connector
        && target.server() instanceof ServerProcess server)) {
      throw new IllegalArgumentException(target.name() + " does not support open-loop loads");
    }
    List<Connection> connections = new ArrayList<>();
    try {
      for (int i = 0; i < options.referenceConnections(); i++) {
        connections.add(Runner.await(connector.open(target.endpoint()), "connecting"));
      }
      var _ = server.heapPeakBytes();
      long serverCpu = server.cpuNanos();
      long clientCpu = CpuTime.processNanos();
      long start = clock.nanos();
      long from = start + (long) (options.warmup * 1e9);
      long end = from + (long) (options.seconds * 1e9);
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
      return metrics(load, options.seconds)
          .with(Metric.SERVER_CORES, serverCores)
          .with(Metric.CLIENT_CORES, clientCores)
          .with(Metric.HEAP, (double) server.heapPeakBytes())
          .with(Metric.ANONYMOUS, server.anonymousBytes());
    } finally {
      connections.forEach(Connection::close);
    }
  }

  /** Computes the metrics of an open loop that ran for {@code seconds}. */
  static Result metrics(OpenLoad load, double seconds) {
    long sent = load.lateness().getTotalCount();
    return Result.EMPTY
        .with(Metric.SCHEDULED, (sent + load.dropped() + load.missed()) / seconds)
        .with(Metric.OFFERED, sent / seconds)
        .with(Metric.ACCEPTED, load.accepted().getTotalCount() / seconds)
        .with(Metric.REFUSED, load.refused().getTotalCount() / seconds)
        .with(Metric.FAILED, (double) load.failed())
        .with(Metric.DROPPED, (double) load.dropped())
        .with(Metric.MISSED, (double) load.missed())
        .withLatencies(load.accepted())
        .with(Metric.REFUSED_P50, Result.micros(load.refused(), 50))
        .with(Metric.REFUSED_P99, Result.micros(load.refused(), 99))
        .with(Metric.LATE_P99, Result.micros(load.lateness(), 99))
        .withProblem(load.firstProblem());
  }
}
