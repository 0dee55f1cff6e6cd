package dev.quoin.kv.bench.cluster.scenario;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import dev.quoin.kv.bench.report.JsonReport;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.Rounds;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that compare several loads on three local nodes. */
public abstract class ScenarioCommand extends BenchCommand {
  @Option(names = "--clients", description = "Number of concurrent clients (default: 64).")
  protected int clients = 64;

  @Mixin protected final TimingOptions timing = new TimingOptions(20);

  @Mixin protected final NodeOptions nodes = new NodeOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  protected final Rounds rounds = new Rounds(this::progress);

  @Override
  public Integer call() throws InterruptedException {
    checkRange("--clients", clients, 1, 1_000);
    timing.validate(this);
    nodes.validate(this);
    output.validate(this);
    return measure(this::run);
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  protected abstract boolean run(PrintWriter out) throws IOException, InterruptedException;

  /** Records the result of a load in the current round. */
  protected final void add(String load, Result result) {
    rounds.add(result.with(Map.of(Label.LOAD, load)));
  }

  protected final Result median(String load) {
    return rounds.median(Map.of(Label.LOAD, load));
  }

  /** Returns the throughput of one load relative to that of another. */
  protected final Ratio throughput(String load, String other) {
    return Ratio.of(load + " / " + other, Metric.RATE, rounds, median(load), median(other));
  }

  /** Prints one row per load and the ratios, and returns whether every load ran without errors. */
  protected final boolean report(Map<String, String> header, List<Ratio> ratios, PrintWriter out)
      throws IOException {
    List<Metric> metrics =
        List.of(Metric.RATE, Metric.P50, Metric.P95, Metric.P99, Metric.MAX, Metric.ERRORS);
    Report report =
        new Report(header)
            .results("loads", rounds.medians(), List.of(Label.LOAD), metrics, false)
            .problems()
            .ratios(ratios);
    output.print(report.toString(), JsonReport.of(header, rounds, ratios, json -> {}), out);
    return rounds.isComplete();
  }
}
