package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Checks that a shard with a healthy majority serves. One node's syncs hang, or its stored values
 * change, while a client with default settings appends to entries and reads them, also through that
 * node. Every call must return the right value within three seconds. The node must report the fault
 * and keep running, and all replicas must end up healthy and equal.
 */
final class SickReplica {
  /** What happens to the node. */
  enum Fault {
    HUNG_SYNCS,

    /** Changed bytes that a read finds first. */
    DAMAGE_BEFORE_READ,

    /** Changed bytes that a committed write finds first. */
    DAMAGE_BEFORE_WRITE,

    /** Changed bytes in an entry that no client touches. */
    DAMAGE_AT_REST
  }

  private static final int KEYS = 8;
  private static final int ROUNDS = 150;
  private static final String MARK = "precious";
  private static final String RESTING = "resting";
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final Duration HANG = Duration.ofSeconds(12);
  private static final Duration MAX_CALL = Duration.ofSeconds(3);

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Fault fault;
  private final String victim;
  private final String[] values = new String[KEYS];

  private boolean wasReported;

  /** Starts a cluster in which every node holds every shard, and most lead one. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    return ClusterDriver.start(options.nodes(3).shards(2), seed);
  }

  /** Creates the check with a random fault on a random node. */
  static SickReplica of(ClusterDriver cluster) {
    SplittableRandom random = cluster.world().random();
    return new SickReplica(
        cluster,
        Fault.values()[random.nextInt(Fault.values().length)],
        cluster.nodes().get(random.nextInt(cluster.nodes().size())));
  }

  SickReplica(ClusterDriver cluster, Fault fault, String victim) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.fault = fault;
    this.victim = victim;
  }

  /** Returns the number of calls made, or throws an {@link AssertionError} for a violation. */
  int run() {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < KEYS; i++) {
      values[i] = MARK;
      keyspace.put(key(i), utf8(MARK));
    }
    keyspace.put(key(KEYS), utf8(RESTING));
    cluster.run(Duration.ofSeconds(2));

    cluster.world().trace().say(victim + " gets " + fault);
    SimulatedNode node = cluster.node(victim);
    if (fault == Fault.HUNG_SYNCS) {
      node.slowSyncs(HANG.toNanos());
    } else if (node.changeStored(fault == Fault.DAMAGE_AT_REST ? RESTING : MARK) == 0) {
      throw new AssertionError("the files of " + victim + " do not contain the values");
    }
    watch();
    for (int round = 0; round < ROUNDS; round++) {
      int number = random.nextInt(KEYS);
      if (fault != Fault.DAMAGE_BEFORE_READ || round > 0) {
        timed(() -> keyspace.append(key(number), utf8("+")));
        values[number] += "+";
        cluster.run(INTERVAL);
      }
      expect(number, timed(() -> readThrough(node, number)));
      expect(number, timed(() -> keyspace.get(key(number)).map(Entry::value).orElse(Bytes.EMPTY)));
    }
    if (fault == Fault.HUNG_SYNCS
        && Objects.requireNonNull(node.cluster()).replicas().stream()
            .anyMatch(replica -> victim.equals(replica.leader()))) {
      throw new AssertionError(victim + " still leads although its syncs hang");
    }
    node.slowSyncs(0);

    cluster.until(victim + " to report " + fault, () -> wasReported);
    cluster.until("all replicas to be healthy", () -> health().isEmpty());
    cluster.run(Duration.ofSeconds(2));
    cluster.until(
        "all replicas to be equal",
        () -> health().isEmpty() && Replicas.areEqual(cluster, Kv.DEFAULT_KEYSPACE));
    return 3 * ROUNDS;
  }

  private static Bytes key(int number) {
    return utf8("key-" + number);
  }

  private Map<Long, ReplicaHealth> health() {
    return Objects.requireNonNull(cluster.node(victim).cluster()).replicaHealth();
  }

  /** Polls often, because a small replica is rebuilt within milliseconds. */
  private void watch() {
    wasReported =
        health()
            .containsValue(
                fault == Fault.HUNG_SYNCS ? ReplicaHealth.STALLED : ReplicaHealth.DAMAGED);
    if (!wasReported) {
      cluster.after(2, this::watch);
    }
  }

  /**
   * Reads as a client without a shard map does, which keeps to the node that it is connected to.
   */
  private Bytes readThrough(SimulatedNode node, int number) {
    Request get = new Request.Get(Kv.DEFAULT_KEYSPACE, key(number), ReadOptions.DEFAULT);
    Response response =
        cluster.await(node.call(get, Duration.ofSeconds(10), UnaryOperator.identity()));
    return response instanceof Response.Found found && found.entry() != null
        ? found.entry().value()
        : utf8(response.toString());
  }

  private void expect(int number, Bytes value) {
    if (!value.equals(utf8(values[number]))) {
      throw new AssertionError(
          "key %s is %s instead of %s".formatted(number, value, values[number]));
    }
  }

  private <T> T timed(Supplier<T> call) {
    long began = cluster.world().time().nanos();
    T result = call.get();
    Duration took = Duration.ofNanos(cluster.world().time().nanos() - began);
    if (took.compareTo(MAX_CALL) > 0) {
      throw new AssertionError("a call took %s after %s got %s".formatted(took, victim, fault));
    }
    return result;
  }
}
