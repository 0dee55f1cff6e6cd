package dev.quoin.kv.bench.cluster.scenario;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that compare several loads on three local nodes. */
public abstract class ScenarioCommand extends BenchCommand {
  @Option(names = "--clients", description = "Number of concurrent clients (default: 64).")
  protected int clients = 64;

  @Mixin protected final TimingOptions timing = new TimingOptions(20);

  @Mixin protected final NodeOptions nodes = new NodeOptions();

  @Override
  public Integer call() throws InterruptedException {
    checkRange("--clients", clients, 1, 1_000);
    timing.validate(this);
    nodes.validate(this);
    return measure(this::run);
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  protected abstract boolean run(PrintWriter out) throws IOException, InterruptedException;
}
