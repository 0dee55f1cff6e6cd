package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Kv;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.RequestFaults;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * What a seed chooses for its run. It leaves out many faults and workloads, because they suppress
 * each other: a cluster that is mostly down resends few commits. See Groce et al., "Swarm Testing"
 * (ISSTA 2012).
 *
 * @param orderTeams the number of pairs of {@link OrderClient}s
 * @param slowdown the factor on the pauses of the plain clients, whose calls cost most of a run's
 *     CPU time
 * @param nodeFaults the kinds of faults of nodes, disks and links
 * @param faultPauseMillis the maximum time between two of those faults
 * @param timeout the timeout of the calls of a {@link ClientLoop}
 * @param valueBytes the maximum padding of its values
 * @param sharedClients the clients of an {@code OrdinaryService}. If there are none, each caller
 *     has its own
 */
public record Mix(
    int shards,
    NodeLimits limits,
    MembershipChange membership,
    List<Activity> activities,
    int plainClients,
    int transactionClients,
    int orderTeams,
    int slowdown,
    List<RandomFaults.Fault> nodeFaults,
    int faultPauseMillis,
    RequestFaults.Plan clientFaults,
    RequestFaults.Plan peerFaults,
    Duration timeout,
    int valueBytes,
    List<Kv> sharedClients) {
  /** An ordinary run lasts for minutes, so its callers pause for longer. */
  private static final int ORDINARY_SLOWDOWN = 48;

  /** The optional activities of a run. */
  public enum Activity {
    WATCH,
    OWN_WRITES,
    BURSTS,
    LEASES,
    CACHE,
    RAW_SESSIONS,
    LOCKS,
    EVENTUAL_POOL,
    SPLITS,
    BACKUPS,
    RENEWALS,
    RESERVATIONS,
    GUARDS,
    SNAPSHOTS
  }

  public static Mix of(long seed, int minShards, int maxShards) {
    // Inverted, because the cluster draws from the seed itself.
    SplittableRandom random = new SplittableRandom(~seed);
    int shards = minShards + random.split().nextInt(maxShards - minShards + 1);
    NodeLimits limits = limits(random);
    List<Activity> activities = some(random, Activity.values(), oneOf(random, List.of(25, 50, 75)));
    // Only leases need a majority of the clocks to stay within the accepted skew.
    if (activities.contains(Activity.LOCKS) || activities.contains(Activity.LEASES)) {
      limits =
          limits.withClockSkew(Duration.ofMillis(oneOf(random, List.of(500, 1_000, 2_000, 5_000))));
    }
    return new Mix(
        shards,
        activities.contains(Activity.EVENTUAL_POOL) ? limits.withShortGrace() : limits,
        MembershipChange.of(seed),
        activities,
        oneOf(random, List.of(0, 1, 2, 5)),
        oneOf(random, List.of(1, 2, 3)),
        random.nextInt(5),
        oneOf(random, List.of(1, 4, 8, 16)),
        some(random, RandomFaults.Fault.values(), oneOf(random, List.of(10, 20, 50, 100))),
        oneOf(random, List.of(400, 900, 900, 2_500)),
        requestFaults(random),
        requestFaults(random),
        Duration.ofMillis(oneOf(random, List.of(150, 1_000, 10_000, 30_000))),
        oneOf(random, List.of(0, 100, 2_000, 20_000)),
        List.of());
  }

  /** Returns the choices of an {@code OrdinaryService}, which has no faults to choose. */
  public static Mix ordinary(SplittableRandom random, List<Kv> clients) {
    // Raw sessions bypass the client.
    List<Activity> activities =
        some(random, Activity.values(), 40).stream()
            .filter(it -> it != Activity.RAW_SESSIONS)
            .toList();
    return new Mix(
        0,
        NodeLimits.TIGHT,
        MembershipChange.NONE,
        activities,
        3,
        1,
        0,
        ORDINARY_SLOWDOWN,
        List.of(),
        0,
        RequestFaults.Plan.NONE,
        RequestFaults.Plan.NONE,
        clients.get(0).keyspace(Kv.DEFAULT_KEYSPACE).timeout(),
        100,
        clients);
  }

  private static NodeLimits limits(SplittableRandom random) {
    // Frequent snapshots also limit a Raft request to 10 entries, instead of 250.
    int snapshotEvery =
        oneOf(
            random,
            List.of(ClusterOptions.DEFAULT_SNAPSHOT_EVERY, NodeLimits.TIGHT.snapshotEvery()));
    SessionOptions sessions =
        switch (random.nextInt(6)) {
          case 0 -> SessionOptions.defaults().idle(Duration.ofMillis(random.nextInt(300, 2_000)));
          case 1 -> SessionOptions.defaults().limit(random.nextInt(16, 32));
          default -> SessionOptions.defaults();
        };
    return new NodeLimits(
        oneOf(random, List.of(64 << 10, 64 << 10, 1 << 20)), snapshotEvery, sessions, null);
  }

  private static RequestFaults.Plan requestFaults(SplittableRandom random) {
    List<RequestFaults.Fault> faults = some(random, RequestFaults.Fault.values(), 60);
    int percent = oneOf(random, List.of(0, 5, 20, 30, 40));
    // The longest delay exceeds the 10 s within which a transaction must be decided.
    int maxDelayMillis = oneOf(random, List.of(20, 300, 4_000, 15_000));
    return faults.isEmpty() || percent == 0
        ? RequestFaults.Plan.NONE
        : new RequestFaults.Plan(faults, percent, maxDelayMillis, random.nextBoolean());
  }

  private static <T> T oneOf(SplittableRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static <T> List<T> some(SplittableRandom random, T[] all, int percent) {
    return Arrays.stream(all).filter(each -> random.nextInt(100) < percent).toList();
  }

  /** Returns whether the callers share their clients, and choose no timeouts that must expire. */
  boolean isOrdinary() {
    return !sharedClients.isEmpty();
  }

  public Kv sharedClient(SplittableRandom random) {
    return oneOf(random, sharedClients);
  }

  public boolean has(Activity activity) {
    return activities.contains(activity);
  }

  /** Returns whether no session can expire or be evicted during the run. */
  public boolean keepsSessions() {
    return limits.sessions().equals(SessionOptions.defaults());
  }

  public Mix withClients(int plain, int transacting) {
    return new Mix(
        shards,
        limits,
        membership,
        activities,
        plain,
        transacting,
        transacting == 0 ? 0 : orderTeams,
        slowdown,
        nodeFaults,
        faultPauseMillis,
        clientFaults,
        peerFaults,
        timeout,
        valueBytes,
        sharedClients);
  }
}
