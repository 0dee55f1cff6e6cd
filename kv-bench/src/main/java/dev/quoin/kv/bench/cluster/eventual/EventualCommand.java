package dev.quoin.kv.bench.cluster.eventual;

import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.scenario.ScenarioPlan;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code kv bench eventual}: runs an {@link EventualRun}. */
@Command(
    name = "eventual",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Compares writes and reads in an eventually consistent pool with those in a strict pool.",
      "Starts three nodes on this machine."
    })
public final class EventualCommand extends ScenarioCommand {
  @Override
  protected boolean run(ScenarioPlan plan, PrintWriter out)
      throws IOException, InterruptedException {
    return new EventualRun(plan, this::progress).run(out);
  }
}
