package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.consensus.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The run of one seed: writes, reads, moves and leadership transfers under random faults. Each
 * round ends by healing the faults. A majority must then commit, and every member must catch up.
 */
final class RandomRun {
  private static final Duration TICK = Duration.ofMillis(20);
  private static final int TICKS_PER_ROUND = 200;
  private static final int ROUNDS = 3;

  /**
   * The options of a shard, which compacts its log when a fault says so and sends up to 250 entries
   * per request; those of the catalog; and some with frequent snapshots and short requests.
   */
  private static final List<GroupOptions> OPTIONS =
      List.of(
          GroupOptions.defaults(),
          GroupOptions.defaults(),
          GroupOptions.defaults().snapshotEvery(500),
          GroupOptions.defaults().snapshotEvery(100));

  private static final int[] FOUNDERS = {1, 3, 3, 3, 5, 5};

  /** What a run has exercised. */
  record Coverage(long commits, int reads, int sharedReads, int leaders, int moves, int snapshots) {
    static final Coverage NONE = new Coverage(0, 0, 0, 0, 0, 0);

    Coverage plus(Coverage other) {
      return new Coverage(
          commits + other.commits,
          reads + other.reads,
          sharedReads + other.sharedReads,
          leaders + other.leaders,
          moves + other.moves,
          snapshots + other.snapshots);
    }
  }

  private final SimulatedGroup group;
  private final SplittableRandom random;
  private final RandomMoves moves;
  private final RandomFaults faults;

  /** The chance of a write in each tick. */
  private final double writeRate;

  private int reads;
  private int sharedReads;

  private RandomRun(SimulatedGroup group) {
    this.group = group;
    this.random = group.random.split();
    this.moves = new RandomMoves(group, Math.max(3, group.founders.size()));
    this.faults = new RandomFaults(group, id -> !moves.isRemoved(id));
    this.writeRate = random.nextDouble(0.05, 0.8);
  }

  /** Runs a seed, and throws an {@link AssertionError} at the first violation. */
  static Coverage run(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    GroupOptions options = OPTIONS.get(random.nextInt(OPTIONS.size()));
    List<NodeId> founders =
        IntStream.rangeClosed(1, FOUNDERS[random.nextInt(FOUNDERS.length)])
            .mapToObj(number -> new NodeId("f" + number))
            .toList();
    try (SimulatedGroup group = new SimulatedGroup(options, random.nextLong(), founders)) {
      return new RandomRun(group).run();
    }
  }

  private Coverage run() {
    for (int round = 0; round < ROUNDS; round++) {
      runWithFaults();
      faults.heal();
      // Only in some rounds, because an election would hide a replica that its leader left behind.
      if (random.nextBoolean()) {
        commitWithOneReplicaDown();
      }
      group.commit(1);
      group.awaitCaughtUp();
    }
    SafetyChecks checks = group.checks;
    return new Coverage(
        checks.commitIndex(),
        reads,
        sharedReads,
        checks.leaderCount(),
        moves.finished(),
        checks.installedSnapshots());
  }

  private void runWithFaults() {
    for (int tick = 0; tick < TICKS_PER_ROUND; tick++) {
      // A deposed leader also gets requests, until it notices.
      for (SimulatedReplica replica : List.copyOf(group.replicas())) {
        if (replica.member.leads()) {
          use(replica);
        }
        replica.reads.tick();
        if (random.nextInt(replica.member.leads() ? 2 : 8) == 0) {
          readShared(replica);
        }
      }
      if (random.nextInt(12) == 0) {
        faults.inject();
      }
      group.run(TICK);
    }
  }

  private void use(SimulatedReplica leader) {
    if (random.nextDouble() < writeRate) {
      // A rare burst fills whole requests.
      int count = random.nextInt(200) == 0 ? random.nextInt(2 * group.options.maxPerRequest()) : 1;
      for (int i = 0; i < count; i++) {
        var _ = group.propose(leader);
      }
    }
    if (random.nextInt(4) == 0) {
      read(leader);
    }
    if (random.nextInt(4) == 0) {
      moves.step(leader.member);
    }
    if (random.nextInt(200) == 0) {
      moves.transferLeadership(leader.member);
    }
  }

  private void read(SimulatedReplica leader) {
    long committed = group.checks.commitIndex();
    var _ =
        leader
            .member
            .consensus()
            .readIndex()
            .thenAccept(index -> {
              reads++;
              checkRead(leader, index, committed);
            });
  }

  private void readShared(SimulatedReplica replica) {
    long committed = group.checks.lastCommand();
    var _ =
        replica
            .reads
            .confirm()
            .thenAccept(index -> {
              if (index.isPresent()) {
                sharedReads++;
                checkRead(replica, index.getAsLong(), committed);
              }
            });
  }

  private void checkRead(SimulatedReplica replica, long index, long committed) {
    if (index < committed) {
      group.checks.fail(
          "%s served a read at index %s that began after entry %s was committed"
              .formatted(replica.id, index, committed));
    }
  }

  /** Stops one replica, if every membership that a replica uses can spare one. */
  private void commitWithOneReplicaDown() {
    group.await(
        "every replica to load its members",
        () -> group.replicas().stream().allMatch(SimulatedReplica::hasStarted));
    List<SimulatedReplica> replicas = List.copyOf(group.replicas());
    if (replicas.stream().allMatch(replica -> replica.member.voters().size() >= 3)) {
      NodeId down = replicas.get(random.nextInt(replicas.size())).id;
      group.kill(down);
      group.commit(1);
      group.start(down);
    }
  }
}
