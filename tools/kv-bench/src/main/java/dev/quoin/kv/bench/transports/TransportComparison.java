package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.bench.run.Rounds;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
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
  private final Rounds overloads;
  private final List<Result> idle = new ArrayList<>();

  TransportComparison(TransportsCommand options, Consumer<String> progress) {
    this.options = options;
    this.progress = progress;
    this.loops = new Rounds(progress);
    this.overloads = new Rounds(progress);
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Map<String, String> header;
    Runner runner = new Runner(new Payload(options.keys, options.valueBytes, options.seed));
    try (ScratchDirectory scratch = ScratchDirectory.in(options.process.data());
        Servers servers = Servers.start(options, scratch.path(), runner, progress)) {
      header = header(scratch.path());
      if (options.overload > 0) {
        overloads.run(0, options.repeats, round -> overload(servers, runner, round));
      } else {
        loops.run(0, options.repeats, round -> closedLoops(servers, runner, round));
        idle(servers, runner);
      }
    }
    report(header, out);
    return loops.isComplete() && overloads.isComplete();
  }

  /** Runs every load on every target. The burn-in needs only one load. */
  private void closedLoops(Servers servers, Runner runner, int round) throws InterruptedException {
    for (int connections :
        round == 0 ? List.of(options.referenceConnections()) : options.connections) {
      for (int pipeline : round == 0 ? List.of(BURN_IN_PIPELINE) : options.pipelines) {
        loops.progress(connections + " connections, pipeline " + pipeline);
        for (Operation operation : Operation.values()) {
          for (ProtocolTarget target : servers.targets()) {
            if (target.operations().contains(operation)) {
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
  }

  private void idle(Servers servers, Runner runner) throws IOException, InterruptedException {
    if (options.idle == 0) {
      return;
    }
    IdleRun run = new IdleRun(options, runner, progress);
    for (ProtocolTarget target : servers.targets()) {
      boolean first =
          target.engine().equals(options.engines.get(0))
              && target.model().equals(options.models.get(0));
      if (first && List.of(NATIVE, RESP).contains(target.name())) {
        idle.add(run.run(target));
      }
    }
  }

  private void overload(Servers servers, Runner runner, int round)
      throws IOException, InterruptedException {
    OverloadRun run = new OverloadRun(options, runner, Platform.system().clock());
    for (Operation operation : options.operations) {
      for (ProtocolTarget target : servers.targets()) {
        overloads.progress(
            String.join(", ", operation.text(), target.name(), target.engine(), target.model()));
        run.run(target, operation, options.seed + round).forEach(overloads::add);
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
        "medians of %s interleaved rounds; each load runs for %s s after %s s of warm-up; %s"
            .formatted(
                options.repeats,
                options.seconds,
                options.warmup,
                options.overload > 0 ? openLoop() : "closed loop"));
    header.put(
        "processes",
        "one per server (heap %s), and one load generator with %s event loop(s) per protocol"
            .formatted(options.process.heap(), options.clientThreads));
    header.put(
        "latencies",
        options.overload > 0
            ? "µs from a request's scheduled time (closed loop: from sending its batch) to its"
                + " response"
            : "µs from sending a batch of pipelined requests to each response");
    if (!options.settings.isEmpty()) {
      header.put("settings", String.join(", ", options.settings));
    }
    return header;
  }

  private String openLoop() {
    return "Poisson arrivals on %s connections, at most %s requests in flight, sent at most %s ms late"
        .formatted(
            options.referenceConnections(),
            OverloadRun.MAX_IN_FLIGHT,
            Pacer.MAX_DELAY_NANOS / 1_000_000);
  }

  private void report(Map<String, String> header, PrintWriter out) throws IOException {
    List<Overload> runs = Overload.of(overloads.medians());
    List<Ratio> ratios = TransportRatios.of(options, loops, runs);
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
            .results(
                "idle connections",
                idle,
                List.of(Label.PROTOCOL, Label.ENGINE, Label.MODEL, Label.CONNECTIONS),
                List.of(Metric.ALONE, Metric.BESIDE, Metric.BESIDE_RATIO, Metric.BYTES_EACH),
                false)
            .results(
                "overload",
                runs.stream().flatMap(Overload::rows).toList(),
                List.of(Label.OPERATION, Label.PROTOCOL, Label.ENGINE, Label.MODEL, Label.LOAD),
                Overload.METRICS,
                false)
            .problems()
            .ratios(ratios);
    ResultJson.Content own =
        json -> {
          ResultJson.array(json, "idle", idle);
          Overload.write(json, "overload", overloads.all());
          Overload.write(json, "overloadMedians", overloads.medians());
        };
    options.output.print(report.toString(), JsonReport.of(header, loops, ratios, own), out);
  }
}
