package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench failures}: runs failure events on one cluster and summarizes each. */
@Command(
    name = "failures",
    description = {
      "Kills, restarts and pauses nodes, and measures the effect on clients.",
      "Starts three nodes on this machine."
    })
public final class FailuresCommand extends BenchCommand {
  private static final String KILL = "kill";
  private static final String RESTART = "restart";
  private static final String CATCH_UP = "catch-up";
  private static final String EVENTUAL_KILL = "eventual-kill";
  private static final List<String> EVENTS = List.of(KILL, RESTART, CATCH_UP, EVENTUAL_KILL);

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
      converter = Quantities.InSeconds.class,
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
    List<String> chosen = select("--events", events, EVENTS);
    return measure(out -> run(chosen, out));
  }

  /** Runs the events and returns true. An event that cannot be measured throws instead. */
  private boolean run(List<String> chosen, PrintWriter out)
      throws IOException, InterruptedException {
    ScenarioCluster.run(
        nodes,
        this::progress,
        cluster -> {
          out.print(new Report(cluster.header()).title("events"));
          out.flush();
          cluster.runner().fill(cluster.store());
          for (String event : chosen) {
            out.println(runEvent(event, cluster.nodes(), cluster.store(), cluster.runner()));
            out.flush();
          }
        });
    return true;
  }

  private String runEvent(String event, LocalCluster cluster, QuoinStore store, Runner runner)
      throws IOException, InterruptedException {
    return switch (event) {
      case KILL ->
          new Kills(cluster, store.client(), Kv.DEFAULT_KEYSPACE, this::progress).run(kills);
      case EVENTUAL_KILL -> Kills.eventual(cluster, store.client(), this::progress, kills);
      case RESTART -> new Restarts(cluster, store, runner, this::progress).run(clients);
      default -> new CatchUp(cluster, store, runner, this::progress).run(clients, missed, seconds);
    };
  }
}
