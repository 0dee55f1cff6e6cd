package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCluster;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;

/** Runs the selected failure events on one cluster, and prints a summary line after each. */
record Failures(FailuresPlan plan, Consumer<String> progress) {
  static final String KILL = "kill";
  static final String RESTART = "restart";
  static final String CATCH_UP = "catch-up";
  static final String EVENTUAL_KILL = "eventual-kill";
  static final List<String> EVENTS = List.of(KILL, RESTART, CATCH_UP, EVENTUAL_KILL);

  /** Runs the events and returns true. An event that cannot be measured throws instead. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    ScenarioCluster.run(
        plan.nodes(),
        progress,
        cluster -> {
          out.print(new Report(cluster.header()).title("events"));
          out.flush();
          cluster.runner().fill(new StoreTarget(cluster.store()));
          for (String event : plan.events()) {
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
          new Kills(cluster, store.client(), Kv.DEFAULT_KEYSPACE, progress).run(plan.kills());
      case EVENTUAL_KILL -> Kills.eventual(cluster, store.client(), progress, plan.kills());
      case RESTART -> new Restarts(cluster, store, runner, progress).run(plan.clients());
      default -> new CatchUp(cluster, store, runner, progress).run(plan);
    };
  }
}
