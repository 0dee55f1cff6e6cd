package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.simulation.scenario.RoutineEvents.Event;
import dev.quoin.kv.simulation.scenario.Simulation.Outcome;
import dev.quoin.kv.simulation.workload.BulkJobs;
import dev.quoin.kv.simulation.workload.ClientLoops;
import dev.quoin.kv.simulation.workload.Mix;
import dev.quoin.kv.simulation.workload.PlainCalls;
import dev.quoin.kv.simulation.workload.WebShop;
import dev.quoin.kv.simulation.workload.Workload;
import dev.quoin.kv.testkit.simulation.internal.CallFailures;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A service whose callers share a few clients with default settings, on a Raft pool and an eventual
 * pool. One {@link RoutineEvents routine event} happens at a time, over several grace periods of
 * the tombstones. It demands what the other scenarios excuse: {@link CallFailures no call fails},
 * and {@link ResourceLevels resources level off}.
 *
 * <p>The live data is constant. Some workloads run all the time, and reuse or delete their keys.
 * The others run as a job beside each event, whose entries are deleted afterwards.
 */
final class OrdinaryService {
  private static final int EVENTS = 3;
  private static final int MAX_CLIENTS = 2;

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Mix mix;
  private final RoutineEvents events;
  private final WebShop shop;
  private int calls;

  OrdinaryService(ClusterDriver cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    List<Kv> clients =
        Stream.<Kv>generate(cluster::connect).limit(random.nextInt(1, MAX_CLIENTS + 1)).toList();
    this.mix = Mix.ordinary(random, clients);
    cluster.world().trace().say("%s clients run %s".formatted(clients.size(), mix.activities()));
    CallFailures failures = new CallFailures(cluster.world());
    this.shop = new WebShop(cluster, mix);
    this.events =
        new RoutineEvents(cluster, shop, new BulkJobs(cluster, clients.get(0)), failures, null);
    cluster.world().onFailedCall(failures::judge);
  }

  static Outcome run(Scenario.Run run) {
    return run.on(
        RoutineEvents.start(run.options(), run.seed()),
        cluster -> {
          int calls = new OrdinaryService(cluster).run();
          return new Outcome(run.seed(), calls, EVENTS, cluster.digest());
        });
  }

  private int run() {
    return run(random.ints(EVENTS, 0, Event.STEADY.size()).mapToObj(Event.STEADY::get).toList());
  }

  /** Returns the number of calls, or throws an {@link AssertionError} for a violation. */
  int run(List<Event> chosen) {
    List<Workload> steady = List.of(new PlainCalls(cluster, mix), shop);
    steady.forEach(Workload::begin);
    runJobDuring(() -> {});
    ResourceLevels levels = ResourceLevels.measureUsual(cluster, WebShop.GRACE);
    for (Event event : chosen) {
      runJobDuring(() -> events.execute(event));
      levels.awaitUsual("after the event " + event);
    }
    levels.awaitUsualAtTheEnd();

    steady.forEach(Workload::end);
    cluster.join();
    Map<Bytes, Bytes> contents = cluster.contents(Kv.DEFAULT_KEYSPACE);
    steady.forEach(workload -> workload.check(contents));
    return calls + steady.stream().mapToInt(Workload::calls).sum();
  }

  private void runJobDuring(Runnable event) {
    ClientLoops job = new ClientLoops(cluster, ClientLoops.choose(cluster, mix));
    job.begin();
    cluster.run(Duration.ofMillis(random.nextInt(200, 2_000)));
    event.run();
    job.end();
    job.join();
    job.check(Map.of());
    calls += job.calls();
    for (String keyspace : job.keyspaces()) {
      // The keyspace of locks keeps the counters of their fencing tokens.
      if (!keyspace.equals(Leases.KEYSPACE)) {
        mix.sharedClient(random).keyspace(keyspace).deleteRange(KeyRange.all());
      }
    }
  }
}
