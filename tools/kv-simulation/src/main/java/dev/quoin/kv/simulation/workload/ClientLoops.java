package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.simulation.workload.Mix.Activity;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The clients that have keyspaces of their own. */
public record ClientLoops(ClusterDriver cluster, List<ClientLoop> loops) implements Workload {
  /** Creates the clients of a mix, and their keyspaces. */
  public static List<ClientLoop> choose(ClusterDriver cluster, Mix mix) {
    List<ClientLoop> loops = new ArrayList<>();
    if (mix.orderTeams() > 0) {
      OrderClient.createKeyspaces(cluster);
      for (int i = 0; i < 2 * mix.orderTeams(); i++) {
        loops.add(new OrderClient("order" + i, i / 2, cluster, mix));
      }
    }
    if (mix.transactionClients() > 0 && mix.has(Activity.SNAPSHOTS)) {
      loops.addAll(SnapshotClient.team(cluster, mix));
      loops.addAll(MirrorClient.team(cluster, mix));
    }
    if (mix.transactionClients() > 0 && mix.has(Activity.RESERVATIONS)) {
      loops.addAll(ReservationClient.team(cluster, mix));
    }
    if (mix.transactionClients() > 0 && mix.has(Activity.GUARDS)) {
      loops.addAll(GuardedClient.team(cluster, mix));
      loops.addAll(StockClient.team(cluster, mix));
    }
    if (mix.transactionClients() > 0 && mix.has(Activity.WATCH)) {
      loops.addAll(OutboxClient.team(cluster, mix));
    }
    if (mix.has(Activity.LOCKS)) {
      loops.addAll(LockClient.rivals(cluster, mix));
    }
    if (mix.plainClients() > 0) {
      if (mix.has(Activity.RENEWALS)) {
        loops.addAll(RenewingClient.team(cluster, mix));
      }
      if (mix.has(Activity.OWN_WRITES)) {
        loops.add(new OwnWritesClient(cluster, mix));
      }
      if (mix.has(Activity.BURSTS)) {
        loops.add(new BurstClient(cluster, mix));
        loops.add(new CrowdClient(cluster, mix));
      }
      if (mix.has(Activity.LEASES)) {
        loops.add(new LeaseClient(cluster, mix));
      }
      if (mix.has(Activity.RAW_SESSIONS)) {
        loops.add(new RawSessionClient(cluster, mix));
      }
      if (mix.has(Activity.CACHE)) {
        loops.add(new CacheClient(cluster, mix));
      }
    }
    return loops;
  }

  public List<String> keyspaces() {
    return loops.stream().flatMap(loop -> loop.keyspaces().stream()).distinct().toList();
  }

  @Override
  public void begin() {
    loops.forEach(ClientLoop::begin);
  }

  @Override
  public void end() {
    loops.forEach(ClientLoop::end);
  }

  /** Waits for the last rounds, while other threads continue. */
  public void join() {
    cluster.until(
        "the clients' last rounds", () -> loops.stream().allMatch(ClientLoop::hasStopped));
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    loops.forEach(ClientLoop::check);
    for (String keyspace : keyspaces()) {
      cluster.until(
          "replicas of " + keyspace + " to be equal", () -> Replicas.areEqual(cluster, keyspace));
    }
  }

  @Override
  public int calls() {
    return loops.stream().mapToInt(ClientLoop::rounds).sum();
  }
}
