package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * An operator who splits the default pool once or twice, and sometimes cancels a split and starts
 * it again. Soon after each start, a node loses power, so that the seeds crash a split in all its
 * phases.
 */
public final class Splitter {
  private static final String POOL = ClusterOptions.InitialLayout.NAME;
  private static final int MAX_START_MILLIS = 2_000;
  private static final int PAUSE_MILLIS = 100;

  /** About the duration of a split, including the election of its children. */
  private static final int SPLIT_MILLIS = 1_000;

  private final ClusterDriver cluster;
  private final RandomFaults faults;
  private final SplittableRandom random;
  private final int goal;
  private boolean hasEnded;

  public Splitter(ClusterDriver cluster, RandomFaults faults) {
    this.cluster = cluster;
    this.faults = faults;
    this.random = cluster.world().random().split();
    this.goal = shards() * (random.nextInt(4) == 0 ? 4 : 2);
  }

  public void begin() {
    cluster.after(random.nextInt(MAX_START_MILLIS), this::next);
  }

  public boolean hasEnded() {
    return hasEnded;
  }

  /** Returns 0 while no node runs. */
  private int shards() {
    CatalogState.Pool pool = cluster.catalog().pools().get(POOL);
    return pool == null ? 0 : pool.groups().size();
  }

  private void next() {
    int shards = shards();
    if (shards >= goal) {
      hasEnded = true;
      return;
    }
    if (shards == 0 || cluster.catalog().lineage().pending(POOL) != null) {
      cluster.after(PAUSE_MILLIS, this::next);
      return;
    }
    var _ =
        send(Request.Action.SPLIT_POOL, shards)
            .whenComplete((done, failure) -> {
              if (failure == null) {
                disturb(shards);
              }
              cluster.after(PAUSE_MILLIS, this::next);
            });
  }

  private void disturb(int shards) {
    cluster.world().trace().say("the split of " + shards + " shards has started");
    List<String> nodes = cluster.nodes();
    String victim = nodes.get(random.nextInt(nodes.size()));
    cluster.after(random.nextInt(SPLIT_MILLIS), () -> faults.losePowerBriefly(victim));
    if (!faults.hasEnded() && random.nextInt(5) == 0) {
      cluster.after(
          random.nextInt(SPLIT_MILLIS),
          () -> {
            var _ = send(Request.Action.CANCEL_SPLIT, 0);
          });
    }
  }

  private CompletableFuture<Response> send(Request.Action action, long number) {
    return cluster.call(new Request.Administer(action, POOL, number), UnaryOperator.identity());
  }
}
