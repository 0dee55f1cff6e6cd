package dev.quoin.kv.bench.cluster.watch;

import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.scenario.ScenarioPlan;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench watch}: parses the options and runs a {@link WatchRun}. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures the effect of open watches on writes, and how long changes take to arrive.",
      "Starts three nodes on this machine."
    })
public final class WatchCommand extends ScenarioCommand {
  @Option(names = "--watchers", description = "Number of open watches (default: 1000).")
  int watchers = 1_000;

  @Option(
      names = "--watching-clients",
      description = "Number of clients that share the watches (default: 1).")
  int watchingClients = 1;

  @Option(names = "--writes", description = "Writes sent per second (default: 5000).")
  int writes = 5_000;

  @Override
  protected boolean run(ScenarioPlan plan, PrintWriter out)
      throws IOException, InterruptedException {
    checkRange("--watchers", watchers, 1, 10_000);
    checkRange("--watching-clients", watchingClients, 1, Math.min(watchers, 100));
    checkRange("--writes", writes, 1, 1_000_000);
    return new WatchRun(plan, watchers, watchingClients, writes, this::progress).run(out);
  }
}
