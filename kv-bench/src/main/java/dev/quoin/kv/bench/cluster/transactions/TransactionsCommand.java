package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.scenario.ScenarioPlan;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code kv bench transactions}: runs a {@link TransactionsRun}. */
@Command(
    name = "transactions",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Compares one-shard and two-shard transactions with plain writes, and measures many clients"
          + " incrementing one key.",
      "Starts three nodes on this machine."
    })
public final class TransactionsCommand extends ScenarioCommand {
  @Override
  protected boolean run(ScenarioPlan plan, PrintWriter out)
      throws IOException, InterruptedException {
    return new TransactionsRun(plan, this::progress).run(out);
  }
}
