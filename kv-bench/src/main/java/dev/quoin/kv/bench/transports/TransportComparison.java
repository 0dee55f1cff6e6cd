package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Pacer;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Verdict.Bar;
import dev.quoin.kv.bench.workload.Directories;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * All rounds of all cells. Every server runs from the first to the last; those that are compared
 * take their turns right after each other.
 */
final class TransportComparison {
  static final String NATIVE = "native";
  static final String RESP = "resp";
  static final String JSON = "json";

  /** The contender of {@code --redis}. */
  static final String REDIS = "redis";

  /** The protocols of a node. */
  static final List<String> WIRES = List.of(NATIVE, RESP, JSON, GrpcTransport.NAME);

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

  /** Runs and reports; returns whether everything could be measured. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Path directory = Directories.temporary(plan.data());
    Thread cleaner = new Thread(() -> remove(directory));
    Runtime.getRuntime().addShutdownHook(cleaner);
    Map<String, String> header = header(directory);
    Runner runner = new Runner(new Payload(plan.keys(), plan.valueBytes(), plan.seed()));
    try {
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
      }
    } finally {
      remove(directory);
      Runtime.getRuntime().removeShutdownHook(cleaner);
    }
    report(header, out);
    return measurements.stream().allMatch(cell -> cell.figures().problem() == null)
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

  /** So that the first cells do not pay for the compiler. */
  private void burnIn(Servers servers, Runner runner) throws InterruptedException {
    for (Contest contest : servers.contests()) {
      progress.accept("burn-in: " + contest.name() + " " + contest.engine());
      for (Operation operation : contest.operations()) {
        Cell unused = closed(runner, contest, operation, plan.loaded(), BURN_IN_PIPELINE);
      }
    }
  }

  private void round(Servers servers, Runner runner, int round) throws InterruptedException {
    for (int connections : plan.connections()) {
      for (int pipeline : plan.pipelines()) {
        progress.accept(
            "round %s: %s connections, pipeline %s".formatted(round, connections, pipeline));
        for (Operation operation : Operation.values()) {
          for (Contest contest : servers.contests()) {
            if (contest.operations().contains(operation)) {
              measurements.add(closed(runner, contest, operation, connections, pipeline));
            }
          }
        }
      }
    }
  }

  private Cell closed(
      Runner runner, Contest contest, Operation operation, int connections, int pipeline)
      throws InterruptedException {
    return new Cell(
        contest.key(operation, connections, pipeline),
        runner.run(
            contest, operation, connections, pipeline, plan.warmupSeconds(), plan.seconds()));
  }

  private void idle(Servers servers, Runner runner) throws IOException, InterruptedException {
    if (plan.idle() == 0) {
      return;
    }
    IdleRun run = new IdleRun(plan, runner, progress);
    for (Contest contest : servers.contests()) {
      boolean first =
          contest.engine().equals(plan.engines().get(0))
              && contest.model().equals(plan.models().get(0));
      if (first && List.of(NATIVE, RESP).contains(contest.name())) {
        idle.add(run.run(contest));
      }
    }
  }

  /** Round 0 is for the compiler. */
  private void overload(Servers servers, Runner runner) throws IOException, InterruptedException {
    OverloadRun run = new OverloadRun(plan, runner, Platform.system().clock());
    for (int round = 0; round <= plan.rounds(); round++) {
      for (Operation operation : plan.operations()) {
        for (Contest contest : servers.contests()) {
          progress.accept(
              "%s: %s, %s, %s, %s"
                  .formatted(
                      round == 0 ? "burn-in" : "round " + round,
                      operation.text(),
                      contest.name(),
                      contest.engine(),
                      contest.model()));
          OverloadRun.Result result = run.run(contest, operation, plan.seed() + round);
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
        "%s keys of 16 bytes, values of %s bytes (random letters), random keys; BUFFERED"
            .formatted(plan.keys(), plan.valueBytes()));
    header.put(
        "runs",
        "%s rounds, interleaved, medians; %s s a cell after %s s of the same; %s"
            .formatted(
                plan.rounds(),
                plan.seconds(),
                plan.warmupSeconds(),
                plan.overload() > 0 ? openLoop() : "closed loop"));
    header.put(
        "processes",
        "a server each (heap %s), all load from one process with %s event loop(s) a wire"
            .formatted(plan.heap(), plan.clientThreads()));
    header.put(
        "latencies",
        plan.overload() > 0
            ? "µs from when a request was due (closed: from sending its batch) to its answer"
            : "µs from sending a batch of pipelined requests to each one's answer");
    if (!plan.settings().isEmpty()) {
      header.put("settings", String.join(", ", plan.settings()));
    }
    return header;
  }

  private String openLoop() {
    return "Poisson arrivals over %s connections, at most %s under way, at most %s ms late"
        .formatted(plan.loaded(), OverloadRun.MAX_IN_FLIGHT, Pacer.LATEST_NANOS / 1_000_000);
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
    List<Bar> bars = TransportBars.judge(plan, medians, idle, overloadMedians);
    TransportReport report =
        new TransportReport(header, plan, medians.values(), overloadMedians, bars);
    List<OverloadRun.Result> overloadRounds =
        overloads.values().stream().flatMap(List::stream).toList();
    String json = report.json(measurements, idle, overloadRounds);
    out.print(plan.format().equals("json") ? json + System.lineSeparator() : report.text());
    out.flush();
    if (plan.json() != null) {
      Path parent = plan.json().toAbsolutePath().getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      Files.writeString(plan.json(), json);
    }
  }
}
