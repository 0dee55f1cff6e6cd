package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.tck.history.TransactionHistory;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Clients of {@link RandomTransactions}, whose history must be strictly serializable. */
public final class ListTransactions implements Workload {
  private static final String PREFIX = "list-";

  /** A run lasts until each client has made more successful calls than this. */
  private static final int MIN_CALLS = 26;

  private final ClusterDriver cluster;
  private final int count;
  private final TransactionHistory history = new TransactionHistory();
  private final List<RandomTransactions> clients = new ArrayList<>();

  public ListTransactions(ClusterDriver cluster, int count) {
    this.cluster = cluster;
    this.count = count;
  }

  @Override
  public void begin() {
    World world = cluster.world();
    RandomTransactions.Surroundings around =
        new RandomTransactions.Surroundings(
            world::tick,
            cluster::run,
            done -> {
              world.trace().mix(31 * done.beganNanos() + done.name().hashCode());
              history.add(done);
            });
    for (int i = 0; i < count; i++) {
      String name = "t" + i;
      RandomTransactions client =
          new RandomTransactions(name, cluster.client(), PREFIX, world.random().split(), around);
      cluster.thread(name, client);
      clients.add(client);
    }
  }

  @Override
  public void end() {
    // Each client must succeed again now, and often enough for the checks to be meaningful.
    for (RandomTransactions client : clients) {
      int goal = Math.max(MIN_CALLS, client.calls() - client.failures());
      cluster.until("transactions to succeed", () -> client.calls() - client.failures() > goal);
    }
    clients.forEach(RandomTransactions::end);
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    history.check(RandomTransactions.read(cluster.client(), PREFIX));
  }

  @Override
  public int calls() {
    return history.size();
  }
}
