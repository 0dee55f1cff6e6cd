package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Measures a load with and without many idle connections, each of which has sent one request. */
record IdleRun(TransportPlan plan, Runner runner, Consumer<String> progress) {
  private static final int PIPELINE = 1;

  /**
   * The result of a run.
   *
   * @param withoutIdle the mean throughput before and after the idle connections were open
   * @param withIdle the throughput with the idle connections open
   * @param bytesEach the server's memory per idle connection, excluding kernel buffers
   */
  record Result(
      ProtocolTarget target,
      int connections,
      double withoutIdle,
      double withIdle,
      double bytesEach) {}

  Result run(ProtocolTarget target) throws IOException, InterruptedException {
    if (!(target.server() instanceof ServerProcess server)) {
      throw new IllegalArgumentException(
          target.name() + " was not started by this benchmark, so its memory cannot be measured");
    }
    Operation operation = target.operations().get(0);
    double before = rate(target, operation);
    long bytesBefore = server.memoryBytes();
    progress.accept("opening " + plan.idle() + " idle " + target.name() + " connections");
    List<LoadConnection> idle = Runner.open(target, plan.idle());
    double withIdle;
    long bytes;
    try {
      runner.once(idle, operation);
      bytes = server.memoryBytes() - bytesBefore;
      withIdle = rate(target, operation);
    } finally {
      idle.forEach(LoadConnection::close);
    }
    double after = rate(target, operation);
    return new Result(
        target, plan.idle(), (before + after) / 2, withIdle, (double) bytes / plan.idle());
  }

  private double rate(ProtocolTarget target, Operation operation)
      throws IOException, InterruptedException {
    LoadMetrics metrics =
        runner.run(
            target,
            operation,
            plan.referenceConnections(),
            PIPELINE,
            plan.warmupSeconds(),
            plan.seconds());
    if (metrics.problem() != null) {
      throw new IOException("the idle connection benchmark failed: " + metrics.problem());
    }
    return metrics.rate();
  }
}
