package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.simulation.scenario.Simulation.Outcome;
import dev.quoin.kv.simulation.workload.BackupTaker;
import dev.quoin.kv.simulation.workload.ClientLoop;
import dev.quoin.kv.simulation.workload.ClientLoops;
import dev.quoin.kv.simulation.workload.EventualPool;
import dev.quoin.kv.simulation.workload.ListTransactions;
import dev.quoin.kv.simulation.workload.MembershipChange;
import dev.quoin.kv.simulation.workload.Mix;
import dev.quoin.kv.simulation.workload.Mix.Activity;
import dev.quoin.kv.simulation.workload.PlainCalls;
import dev.quoin.kv.simulation.workload.RandomFaults;
import dev.quoin.kv.simulation.workload.RangeDeleter;
import dev.quoin.kv.simulation.workload.Replayer;
import dev.quoin.kv.simulation.workload.RevokingClient;
import dev.quoin.kv.simulation.workload.Splitter;
import dev.quoin.kv.simulation.workload.Workload;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedLogins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Clients make random calls while nodes, disks, links and requests fail at random. Depending on the
 * seed's {@link Mix}, nodes join, leave, enter maintenance or are replaced, and a pool is split
 * while backups are taken. The search then reverts all faults, and checks that the clients' results
 * are consistent and that all replicas are equal.
 */
final class FaultSearch {
  private final Scenario.Run run;
  private final ClusterDriver cluster;
  private final Mix mix;
  private final RandomFaults faults;

  private FaultSearch(Scenario.Run run, ClusterDriver cluster, Mix mix) {
    this.run = run;
    this.cluster = cluster;
    this.mix = mix;
    this.faults = new RandomFaults(cluster, mix);
  }

  static Outcome run(Scenario.Run run) {
    Mix mix = run.overrides().apply(Mix.of(run.seed(), run.options().shards(), run.maxShards()));
    return run.on(
        mix.membership().start(run.options().shards(mix.shards()), mix.limits(), run.seed()),
        cluster -> new FaultSearch(run, cluster, mix).search());
  }

  private Outcome search() {
    cluster.world().trace().say(mix.toString());
    ClientLoops loops = loops();
    List<Workload> workloads = others();
    workloads.add(loops);
    workloads.forEach(Workload::begin);
    injectFaults();
    // Their last rounds overlap with the rest of the recovery.
    loops.end();
    cluster.until("replica placement to settle", cluster::isSettled);
    // A write that is in doubt must not take effect between the final read and its check.
    cluster.until("the delayed requests to arrive", cluster.world().clientFaults()::isDrained);
    cluster.run(Duration.ofSeconds(1));
    workloads.forEach(Workload::end);
    cluster.join();
    cluster.until("the delayed calls to arrive", cluster.world().peerFaults()::isDrained);

    Map<Bytes, Bytes> contents = cluster.contents(Kv.DEFAULT_KEYSPACE);
    workloads.forEach(workload -> workload.check(contents));
    cluster.until(
        "all replicas to be equal", () -> Replicas.areEqual(cluster, Kv.DEFAULT_KEYSPACE));
    int calls = workloads.stream().mapToInt(Workload::calls).sum();
    return new Outcome(run.seed(), calls, faults.faults(), cluster.digest());
  }

  private ClientLoops loops() {
    List<ClientLoop> loops = ClientLoops.choose(cluster, mix);
    if (SimulatedLogins.isOn(run.options())) {
      loops.add(new RevokingClient(cluster, mix));
    }
    return new ClientLoops(cluster, loops);
  }

  /** Returns the other workloads, in the order in which they end. */
  private List<Workload> others() {
    int plain = mix.plainClients();
    int transacting = mix.transactionClients();
    List<Workload> workloads = new ArrayList<>();
    if (transacting > 0) {
      workloads.add(new ListTransactions(cluster, transacting));
    }
    // A run of transactions alone must find their defects without this workload.
    if (plain > 0 || transacting == 0) {
      workloads.add(new RangeDeleter(cluster, plain == 0, run.length()));
    }
    Replayer replayer =
        plain > 0 && mix.keepsSessions() && (mix.has(Activity.SPLITS) || mix.has(Activity.BACKUPS))
            ? new Replayer(cluster)
            : null;
    if (replayer != null) {
      workloads.add(replayer);
    }
    if (plain > 0 && mix.has(Activity.EVENTUAL_POOL)) {
      workloads.add(
          new EventualPool(
              cluster, seen -> PlainCalls.around(cluster, mix, seen), faults::hasLostDisk));
    }
    // A watch follows the writes of all workloads above.
    workloads.add(new PlainCalls(cluster, mix));
    if (replayer != null && mix.has(Activity.BACKUPS)) {
      workloads.add(new BackupTaker(cluster));
    }
    return workloads;
  }

  private void injectFaults() {
    Splitter splitter = mix.has(Activity.SPLITS) ? new Splitter(cluster, faults) : null;
    if (splitter != null) {
      splitter.begin();
    }
    if (mix.membership() == MembershipChange.FROM_ONE) {
      faults.assumeNoRedundancy();
    }
    faults.begin();
    mix.membership().begin(cluster);
    cluster.run(run.length());
    faults.end();

    cluster.until("every shard to have a leader again", cluster::isServing);
    cluster.until("the splits to finish", () -> splitter == null || splitter.hasEnded());
  }
}
