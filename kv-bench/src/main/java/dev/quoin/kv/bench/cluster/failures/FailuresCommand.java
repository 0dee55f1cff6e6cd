package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench failures}: parses the options and runs {@link Failures}. */
@Command(
    name = "failures",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Kills, restarts and pauses nodes, and measures the effect on clients.",
      "Starts three nodes on this machine."
    })
public final class FailuresCommand extends BenchCommand {
  @Option(
      names = "--events",
      split = ",",
      description = "Events to run: kill, restart, catch-up, eventual-kill or all (default: all).")
  List<String> events = List.of("all");

  @Option(
      names = "--kills",
      description = "Number of times to kill the node that leads the most shards (default: 50).")
  int kills = 50;

  @Option(
      names = "--clients",
      description = "Number of concurrent writers during restart and catch-up (default: 500).")
  int clients = 500;

  @Option(
      names = "--missed",
      description = "Number of writes for which a node is paused in catch-up (default: 100000).")
  int missed = 100_000;

  @Option(
      names = "--seconds",
      description =
          "Seconds to measure throughput before the node is paused in catch-up (default: 10).")
  double seconds = 10;

  @Mixin final NodeOptions nodes = new NodeOptions();

  @Override
  public Integer call() throws InterruptedException {
    checkRange("--kills", kills, 1, 10_000);
    checkRange("--clients", clients, 1, 4_000);
    checkRange("--missed", missed, 1, 100_000_000);
    check(seconds > 0 && seconds <= 3600, "--seconds: %s (expected: > 0, <= 3600)", seconds);
    nodes.validate(this);
    FailuresPlan plan =
        new FailuresPlan(
            select("--events", events, Failures.EVENTS), kills, clients, missed, seconds, nodes);
    return measure(new Failures(plan, this::progress)::run);
  }
}
