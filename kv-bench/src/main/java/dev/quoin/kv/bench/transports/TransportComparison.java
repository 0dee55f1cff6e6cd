package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.workload.Directories;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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

  private final TransportPlan plan;
  private final Consumer<String> progress;
  private final List<Cell> measurements = new ArrayList<>();
  private final List<IdleRun.Result> idle = new ArrayList<>();
  private final Map<String, List<OverloadRun.Result>> overloads = new LinkedHashMap<>();

  TransportComparison(TransportPlan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Path directory = Directories.temporary(plan.data());
    Thread cleaner = new Thread(() -> remove(directory));
    Runtime.getRuntime().addShutdownHook(cleaner);
    Map<String, String> header = header(directory);
    Runner runner = new Runner(new Payload(plan.keys(), plan.valueBytes(), plan.seed()));
    try (Servers servers = Servers.start(plan, directory, runner, progress)) {
      if (plan.overload() > 0) {
        overload(servers, runner);
      } else {
        burnIn(servers, runner);
        for (int round = 1; round <= plan.rounds(); round++) {
          round(servers, runner, round);
        }
        idle(servers, runner);
      }
    } finally {
      remove(directory);
      Runtime.getRuntime().removeShutdownHook(cleaner);
    }
    report(header, out);
    return measurements.stream().allMatch(cell -> cell.metrics().problem() == null)
        && overloads.values().stream()
            .flatMap(List::stream)
            .allMatch(result -> result.problem() == null);
  }

  private void remove(Path directory) {
    try {
      Directories.remove(directory);
    } catch (IOException e) {
      progress.accept("cannot remove " + directory + ": " + e);
    }
  }

  /** Warms up the JIT compilers, so that compilation does not affect the first measurements. */
  private void burnIn(Servers servers, Runner runner) throws InterruptedException {
    for (ProtocolTarget target : servers.targets()) {
      progress.accept("burn-in: " + target.name() + " " + target.engine());
      for (Operation operation : target.operations()) {
        Cell unused =
            closed(runner, target, operation, plan.referenceConnections(), BURN_IN_PIPELINE);
      }
    }
  }

  private void round(Servers servers, Runner runner, int round) throws InterruptedException {
    for (int connections : plan.connections()) {
      for (int pipeline : plan.pipelines()) {
        progress.accept(
            "round %s: %s connections, pipeline %s".formatted(round, connections, pipeline));
        for (Operation operation : Operation.values()) {
          for (ProtocolTarget target : servers.targets()) {
            if (target.operations().contains(operation)) {
              measurements.add(closed(runner, target, operation, connections, pipeline));
            }
          }
        }
      }
    }
  }

  private Cell closed(
      Runner runner, ProtocolTarget target, Operation operation, int connections, int pipeline)
      throws InterruptedException {
    return new Cell(
        target.key(operation, connections, pipeline),
        runner.run(target, operation, connections, pipeline, plan.warmupSeconds(), plan.seconds()));
  }

  private void idle(Servers servers, Runner runner) throws IOException, InterruptedException {
    if (plan.idle() == 0) {
      return;
    }
    IdleRun run = new IdleRun(plan, runner, progress);
    for (ProtocolTarget target : servers.targets()) {
      boolean first =
          target.engine().equals(plan.engines().get(0))
              && target.model().equals(plan.models().get(0));
      if (first && List.of(NATIVE, RESP).contains(target.name())) {
        idle.add(run.run(target));
      }
    }
  }

  /** Runs the overload benchmark. Round 0 only warms up the JIT compilers. */
  private void overload(Servers servers, Runner runner) throws IOException, InterruptedException {
    OverloadRun run = new OverloadRun(plan, runner, Platform.system().clock());
    for (int round = 0; round <= plan.rounds(); round++) {
      for (Operation operation : plan.operations()) {
        for (ProtocolTarget target : servers.targets()) {
          progress.accept(
              "%s: %s, %s, %s, %s"
                  .formatted(
                      TimingOptions.label(round),
                      operation.text(),
                      target.name(),
                      target.engine(),
                      target.model()));
          OverloadRun.Result result = run.run(target, operation, plan.seed() + round);
          if (round > 0) {
            overloads.computeIfAbsent(result.name(), name -> new ArrayList<>()).add(result);
          }
        }
      }
    }
  }

  private Map<String, String> header(Path directory) throws IOException {
    Map<String, String> header = Machine.describe(directory);
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes (random letters), random keys; durability BUFFERED"
            .formatted(plan.keys(), plan.valueBytes()));
    header.put(
        "runs",
        "medians of %s interleaved rounds; each load runs for %s s after %s s of warm-up; %s"
            .formatted(
                plan.rounds(),
                plan.seconds(),
                plan.warmupSeconds(),
                plan.overload() > 0 ? openLoop() : "closed loop"));
    header.put(
        "processes",
        "one per server (heap %s), and one load generator with %s event loop(s) per protocol"
            .formatted(plan.heap(), plan.clientThreads()));
    header.put(
        "latencies",
        plan.overload() > 0
            ? "µs from a request's scheduled time (closed loop: from sending its batch) to its"
                + " response"
            : "µs from sending a batch of pipelined requests to each response");
    if (!plan.settings().isEmpty()) {
      header.put("settings", String.join(", ", plan.settings()));
    }
    return header;
  }

  private String openLoop() {
    return "Poisson arrivals on %s connections, at most %s requests in flight, sent at most %s ms late"
        .formatted(
            plan.referenceConnections(),
            OverloadRun.MAX_IN_FLIGHT,
            Pacer.MAX_DELAY_NANOS / 1_000_000);
  }

  private void report(Map<String, String> header, PrintWriter out) throws IOException {
    Map<Cell.Key, List<Cell>> rounds = new LinkedHashMap<>();
    for (Cell cell : measurements) {
      rounds.computeIfAbsent(cell.key(), key -> new ArrayList<>()).add(cell);
    }
    Map<Cell.Key, Cell> medians = new LinkedHashMap<>();
    rounds.forEach((key, cells) -> medians.put(key, Cell.median(cells)));
    List<OverloadRun.Result> overloadMedians =
        overloads.values().stream().map(OverloadRun.Result::median).toList();
    List<Ratio> ratios = TransportRatios.of(plan, medians, overloadMedians);
    TransportReport report =
        new TransportReport(header, plan, medians.values(), idle, overloadMedians, ratios);
    List<OverloadRun.Result> overloadRounds =
        overloads.values().stream().flatMap(List::stream).toList();
    plan.output().print(report.text(), report.json(measurements, overloadRounds), out);
  }
}
