package dev.quoin.kv.cluster.raft;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One Raft group whose replicas all run on the test's thread. The seed determines every event.
 * Simulated time passes only while the test waits, and a wait throws as soon as {@link
 * SafetyChecks} finds a violation.
 */
final class SimulatedGroup implements AutoCloseable {
  /** How long a wait may take, in simulated time. An election takes about half a second. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /** More events than this at one instant indicate a livelock. */
  private static final int MAX_EVENTS_PER_INSTANT = 100_000;

  final GroupOptions options;
  final List<NodeId> founders;
  final SplittableRandom random;
  final VirtualTime time;
  final Network network;
  final SafetyChecks checks;
  private final Map<NodeId, MemoryDisk> disks = new HashMap<>();
  private final Map<NodeId, SimulatedReplica> running = new LinkedHashMap<>();
  private int writes;

  /** Starts the founders. */
  SimulatedGroup(GroupOptions options, long seed, List<NodeId> founders) {
    this.options = options;
    this.founders = founders;
    this.random = new SplittableRandom(seed);
    this.time = new VirtualTime(seed);
    this.network = new Network(time);
    this.checks = new SafetyChecks(founders);
    ErrorLog.onException((message, cause) -> checks.fail("MicroRaft logged: " + message, cause));
    founders.forEach(this::start);
  }

  /** Starts a replica on its disk, which is empty the first time. */
  SimulatedReplica start(NodeId id) {
    SimulatedReplica replica = open(id);
    replica.start();
    return replica;
  }

  /** Connects a replica to the network, and leaves it to the caller to start it. */
  SimulatedReplica open(NodeId id) {
    MemoryDisk disk = disks.computeIfAbsent(id, _ -> new MemoryDisk());
    SimulatedReplica replica = new SimulatedReplica(this, id, disk);
    running.put(id, replica);
    return replica;
  }

  /** Sets the disk that a replica uses from its next start. */
  void replaceDisk(NodeId id, MemoryDisk disk) {
    disks.put(id, disk);
  }

  /** Stops a replica as {@code kill -9} does, which loses no writes. */
  void kill(NodeId id) {
    replica(id).stop();
    running.remove(id);
  }

  /** Stops a replica and loses some of its unsynced writes. */
  void losePower(NodeId id) {
    replica(id).disk.losePower(random);
    kill(id);
  }

  boolean isRunning(NodeId id) {
    return running.containsKey(id);
  }

  SimulatedReplica replica(NodeId id) {
    return requireNonNull(running.get(id), () -> id + " is not running");
  }

  Collection<SimulatedReplica> replicas() {
    return running.values();
  }

  /** Returns the running leader with the highest term, or null. */
  @Nullable SimulatedReplica leader() {
    SimulatedReplica leader = null;
    for (SimulatedReplica replica : running.values()) {
      if (replica.member.leads()
          && (leader == null || replica.member.term() > leader.member.term())) {
        leader = replica;
      }
    }
    return leader;
  }

  /** Proposes an entry that differs from all others. */
  CompletableFuture<?> propose(SimulatedReplica replica) {
    return replica.member.consensus().propose(Bytes.utf8("write " + writes++), null);
  }

  /** Commits entries one after another, at whichever replica leads. */
  void commit(int entries) {
    for (int i = 0; i < entries; i++) {
      onLeader("a write to commit", this::propose);
    }
  }

  /** Transfers leadership to a replica, and commits an entry there. */
  SimulatedReplica elect(NodeId id) {
    SimulatedReplica replica = replica(id);
    onLeader(
        id + " to lead",
        leader ->
            leader.equals(replica)
                ? propose(leader)
                : leader
                    .member
                    .consensus()
                    .transferLeadership(id)
                    .thenCompose(done -> CompletableFuture.failedFuture(new Exception("retry"))));
    return replica;
  }

  /** Repeats an operation at whichever replica leads until it succeeds. */
  void onLeader(String what, Function<SimulatedReplica, CompletableFuture<?>> operation) {
    long deadline = time.nanos() + TIMEOUT.toNanos();
    while (time.nanos() < deadline) {
      SimulatedReplica leader = leader();
      if (leader != null) {
        CompletableFuture<?> result = operation.apply(leader);
        if (runUntil(TIMEOUT, result::isDone) && !result.isCompletedExceptionally()) {
          return;
        }
      }
      run(RETRY_PAUSE);
    }
    throw failure("timed out waiting for " + what, null);
  }

  /** Waits until every running member has applied the leader's whole log. */
  void awaitCaughtUp() {
    await(
        "every running member to catch up",
        () -> {
          SimulatedReplica leader = leader();
          return leader != null
              && leader.member.members().stream()
                  .filter(this::isRunning)
                  .allMatch(id -> replica(id).commitIndex() == leader.lastIndex());
        });
  }

  void await(String what, BooleanSupplier condition) {
    if (!runUntil(TIMEOUT, condition)) {
      throw failure("timed out waiting for " + what, null);
    }
  }

  void run(Duration duration) {
    var _ = runUntil(duration, () -> false);
  }

  private boolean runUntil(Duration timeout, BooleanSupplier condition) {
    CompletableFuture<Boolean> expired = new CompletableFuture<>();
    var timer = time.schedule(() -> expired.complete(true), timeout);
    int events = 0;
    while (!expired.isDone() && !condition.getAsBoolean()) {
      long before = time.nanos();
      time.runNext();
      events = time.nanos() == before ? events + 1 : 0;
      if (events == MAX_EVENTS_PER_INSTANT) {
        checks.fail("livelock: time does not advance");
      }
      AssertionError violation = checks.violation();
      if (violation != null) {
        throw failure(String.valueOf(violation.getMessage()), violation);
      }
    }
    timer.cancel();
    return !expired.isDone();
  }

  private AssertionError failure(String what, @Nullable Throwable cause) {
    StringBuilder message = new StringBuilder(what + " at " + time.wallMillis() + " ms");
    running.values().forEach(replica -> message.append("\n  ").append(replica));
    return new AssertionError(message.toString(), cause);
  }

  @Override
  public void close() {
    ErrorLog.reset();
  }
}
