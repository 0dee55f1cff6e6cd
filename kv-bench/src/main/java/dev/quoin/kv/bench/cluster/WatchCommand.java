package dev.quoin.kv.bench.cluster;

import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench watch}: reads the options and hands over. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures what many watchers cost writers, and how late they hear of a write.",
      "Starts three nodes on this machine for that."
    })
final class WatchCommand extends LoadsCommand {
  @Option(names = "--watchers", description = "How many watches are open (default: 1000).")
  int watchers = 1_000;

  @Option(
      names = "--watching-clients",
      description = "How many clients they are spread over (default: 1).")
  int watchingClients = 1;

  @Option(names = "--writes", description = "How many writes are offered a second (default: 5000).")
  int writes = 5_000;

  @Override
  boolean run(LoadsPlan plan, PrintWriter out) throws IOException, InterruptedException {
    within("--watchers", watchers, 1, 10_000);
    within("--watching-clients", watchingClients, 1, Math.min(watchers, 100));
    within("--writes", writes, 1, 1_000_000);
    return new WatchRun(plan, watchers, watchingClients, writes, this::progress).run(out);
  }
}
