package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Measures a load with and without many idle connections, each of which has sent one request. */
record IdleRun(TransportsCommand options, Runner runner, Consumer<String> progress) {
  private static final int PIPELINE = 1;

  Result run(ProtocolTarget target) throws IOException, InterruptedException {
    if (!(target.server() instanceof ServerProcess server)) {
      throw new IllegalArgumentException(
          target.name() + " was not started by this benchmark, so its memory cannot be measured");
    }
    Operation operation = target.operations().get(0);
    double before = rate(target, operation);
    double bytesBefore = server.memoryBytes();
    progress.accept("opening " + options.idle + " idle " + target.name() + " connections");
    List<LoadConnection> idle = Runner.open(target, options.idle);
    double withIdle;
    double bytes;
    try {
      runner.once(idle, operation);
      bytes = server.memoryBytes() - bytesBefore;
      withIdle = rate(target, operation);
    } finally {
      idle.forEach(LoadConnection::close);
    }
    double after = rate(target, operation);
    double alone = (before + after) / 2;
    return target
        .label(Result.EMPTY, operation, options.idle)
        .with(Metric.ALONE, alone)
        .with(Metric.BESIDE, withIdle)
        .with(Metric.BESIDE_RATIO, withIdle / alone)
        .with(Metric.BYTES_EACH, bytes / options.idle);
  }

  private double rate(ProtocolTarget target, Operation operation)
      throws IOException, InterruptedException {
    Result metrics =
        runner.run(
            target,
            operation,
            options.referenceConnections(),
            PIPELINE,
            options.warmup,
            options.seconds);
    if (metrics.problem() != null) {
      throw new IOException("the idle connection benchmark failed: " + metrics.problem());
    }
    return metrics.get(Metric.RATE);
  }
}
