package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs the transport benchmark and prints its report. All servers stay up throughout, and they run
 * each load back to back.
 */
final class TransportComparison {
  static final String NATIVE = "native";
  static final String RESP = "resp";
  static final String JSON = "json";

  /** The name under which the server given by {@code --redis} is reported. */
  static final String REDIS = "redis";

  /** The protocols that a node supports. */
  static final List<String> PROTOCOLS = List.of(NATIVE, RESP, JSON, GrpcTransport.NAME);

  private static final int BURN_IN_PIPELINE = 16;

  private final TransportsCommand options;
  private final Consumer<String> progress;
  private final Rounds loops;

  TransportComparison(TransportsCommand options, Consumer<String> progress) {
    this.options = options;
    this.progress = progress;
    this.loops = new Rounds(progress);
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header;
    Runner runner = new Runner(new Payload(options.keys, options.valueBytes, options.seed));
    try (ScratchDirectory scratch = ScratchDirectory.in(options.process.data());
        Servers servers = Servers.start(options, scratch.path(), runner, progress)) {
      header = header(scratch.path());
      loops.run(0, options.repeats, round -> closedLoops(servers, runner, round));
    }
    report(header, out);
    return loops.isComplete();
  }

  /** Runs every load on every target. The burn-in needs only one load. */
  private void closedLoops(Servers servers, Runner runner, int round) throws InterruptedException {
    for (int connections :
        round == 0 ? List.of(options.referenceConnections()) : options.connections) {
      for (int pipeline : round == 0 ? List.of(BURN_IN_PIPELINE) : options.pipelines) {
        loops.progress(connections + " connections, pipeline " + pipeline);
        for (Operation operation : options.operations) {
          for (ProtocolTarget target : servers.targets()) {
            Result result =
                runner.run(
                    target, operation, connections, pipeline, options.warmup, options.seconds);
            loops.add(
                target
                    .label(result, operation, connections)
                    .with(Map.of(Label.PIPELINE, pipeline)));
          }
        }
      }
    }
  }

  private Map<String, String> header(Path directory) throws IOException {
    Map<String, String> header = Machine.describe(directory);
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes (random letters), random keys; durability SYNC"
            .formatted(options.keys, options.valueBytes));
    header.put(
        "runs",
        "medians of %s interleaved rounds; each load runs for %s s after %s s of warm-up; closed loop"
            .formatted(options.repeats, options.seconds, options.warmup));
    header.put(
        "processes",
        "one per server (heap %s), and one load generator with %s event loop(s) per protocol"
            .formatted(options.process.heap(), options.clientThreads));
    header.put("latencies", "µs from sending a batch of pipelined requests to each response");
    return header;
  }

  private void report(Map<String, String> header, PrintWriter out) throws IOException {
    List<Ratio> ratios = TransportRatios.of(options, loops);
    Report report =
        new Report(header)
            .results(
                "closed loops",
                loops.medians(),
                List.of(
                    Label.OPERATION,
                    Label.CONNECTIONS,
                    Label.PIPELINE,
                    Label.PROTOCOL,
                    Label.ENGINE,
                    Label.MODEL),
                Report.LOAD_METRICS,
                false)
            .problems()
            .ratios(ratios);
    options.output.print(report.toString(), JsonReport.of(header, loops, ratios, json -> {}), out);
  }
}
