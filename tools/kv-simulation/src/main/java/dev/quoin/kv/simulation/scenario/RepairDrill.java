package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Checks that repair never makes things worse. A shard that is large for its log suffers a hard
 * fault, and then restarts, pauses, maintenance or nearly full disks before it has healed. An
 * {@link Operator} follows the runbook. No node may stop, the shard must serve whenever a majority
 * runs and one of them is intact, and every acknowledged write must be on every replica in the end.
 */
final class RepairDrill {
  /** The hard fault. */
  enum Fault {
    /** One or two replicas have changed bytes or an unreadable block. */
    DAMAGE,
    /** One replica lacks an entry, which no checksum reveals, and another is copied meanwhile. */
    DIFFERENCE,
    /** Two replicas are lost for a while, and the operator recovers the shard from the third. */
    LOST_MAJORITY
  }

  private static final int NODES = 4;
  private static final int ENTRIES = 150;
  private static final String PADDING = "x".repeat(1_500);
  private static final int MAX_PAUSE_MILLIS = 60;
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(20);

  /** Enough for writes, but not for a second copy beside the margin that a transfer leaves. */
  private static final long NEARLY_FULL_BYTES = 120L << 20;

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Operator operator;
  private final Fault fault;
  private final Keyspace keyspace;
  private final Map<Bytes, Bytes> acknowledged = new HashMap<>();
  private int calls;
  private boolean writes;
  private boolean isWriting;

  /** Starts a cluster in which the shard has one node that the catalog lacks. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    int snapshotEvery = new SplittableRandom(seed).nextBoolean() ? 20 : 100;
    return ClusterDriver.start(
        options.nodes(NODES).shards(1),
        new NodeLimits(NodeLimits.TIGHT.bytes(), snapshotEvery),
        NODES,
        seed);
  }

  /** Creates the check with a random fault. */
  static RepairDrill of(ClusterDriver cluster) {
    return new RepairDrill(
        cluster, Fault.values()[cluster.world().random().nextInt(Fault.values().length)]);
  }

  RepairDrill(ClusterDriver cluster, Fault fault) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.operator = new Operator(cluster);
    this.fault = fault;
    this.keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
  }

  /** Returns the number of calls made, or throws an {@link AssertionError} for a violation. */
  int run() {
    for (int i = 0; i < ENTRIES; i++) {
      put(key(i), utf8(mark(i) + PADDING));
    }
    cluster.run(Duration.ofSeconds(1));
    operator.awaitHealth();
    List<String> holders = new ArrayList<>(operator.holders());
    Collections.shuffle(holders, new Random(random.nextLong()));
    say("the drill is %s, on %s".formatted(fault, holders));
    switch (fault) {
      case DAMAGE -> damage(holders.get(0), holders.get(1));
      case DIFFERENCE -> differ(holders.get(0), holders.get(1), holders.get(2));
      case LOST_MAJORITY -> loseMajority(holders);
    }
    stopWriting();
    operator.endFaults();
    operator.awaitEqualReplicas();
    check(cluster.contents(Kv.DEFAULT_KEYSPACE));
    return calls;
  }

  /** The third replica stays intact and keeps running. */
  private void damage(String victim, String other) {
    beginWriting();
    List<Integer> damaged = new ArrayList<>();
    int steps = random.nextInt(3, 7);
    for (int step = 0, first = random.nextInt(2); step < steps; step++) {
      if (step == first || (step > first && random.nextInt(6) == 0)) {
        damaged.add(damage(cluster.node(step == first ? victim : other)));
        if (random.nextInt(4) > 0) {
          // Committing is enough. The damaged replica may find out only after a restart.
          removeEntry(damaged.getLast(), random.nextBoolean() ? victim : null, other);
        }
      }
      disturb(victim, other);
      cluster.run(Duration.ofMillis(random.nextInt(1, random.nextBoolean() ? 300 : 4_000)));
      if (serves(victim) || serves(other)) {
        put(utf8("probe-" + step), utf8("value"));
      }
    }
  }

  private boolean serves(String node) {
    return cluster.node(node).isRunning() && !cluster.node(node).isPaused();
  }

  /** Damages a random entry on a node, and returns its number. */
  private int damage(SimulatedNode node) {
    int number = random.nextInt(ENTRIES);
    switch (random.nextInt(4)) {
      case 0 -> {
        ErrorCode code = random.nextBoolean() ? ErrorCode.DAMAGED : ErrorCode.IO_ERROR;
        say("%s cannot read the block of entry %s: %s".formatted(node.name, number, code));
        node.engines()
            .breakBlock(operator.keyspace(), KeyRange.of(key(number), key(number + 5)), code);
      }
      case 1 -> node.rotReplicas();
      default -> {
        say("entry %s changes on %s".formatted(number, node.name));
        node.changeStored(mark(number));
      }
    }
    return number;
  }

  /** Deletes an entry, which a replica must read to apply, and perhaps restarts a node at once. */
  private void removeEntry(int number, @Nullable String restarted, String other) {
    if (operator.holders().stream().filter(this::serves).count() < 2) {
      resume(other);
    }
    await("a delete", () -> keyspace.delete(key(number)));
    acknowledged.remove(key(number));
    if (restarted != null) {
      restart(restarted);
    }
  }

  private void disturb(String victim, String other) {
    String either = random.nextBoolean() ? victim : other;
    switch (random.nextInt(7)) {
      case 0 -> restart(victim);
      case 1 -> stop(other);
      case 2 -> resume(other);
      case 3 -> {
        if (serves(other)) {
          cluster.pause(other);
        }
      }
      case 4, 5 -> operator.beginMaintenance(cluster.nodes().get(random.nextInt(NODES)));
      default -> crowd(either);
    }
  }

  private void differ(String wrong, String right, String copied) {
    int number = random.nextInt(ENTRIES);
    say("%s silently loses entry %s".formatted(wrong, number));
    cluster.world().expectDifferences();
    if (!cluster.node(wrong).engines().loseSilently(operator.keyspace(), key(number))) {
      throw new AssertionError(wrong + " does not have entry " + number);
    }
    if (random.nextInt(4) > 0) {
      // A copy comes from the leader.
      operator.makeLeader(wrong);
    }
    beginWriting();
    switch (random.nextInt(3)) {
      case 0 -> cluster.node(copied).changeStored(mark((number + 1) % ENTRIES));
      case 1 -> {
        stop(copied);
        cluster.node(copied).replaceDisk();
      }
      default -> stop(copied);
    }
    cluster.run(Duration.ofMillis(random.nextInt(6_000)));
    if (random.nextBoolean()) {
      operator.compare();
    }
    resume(copied);
    if (random.nextInt(3) == 0) {
      cluster.run(Duration.ofMillis(random.nextInt(2_000)));
      restart(random.nextBoolean() ? wrong : copied);
    }
    operator.awaitHealth();
    if (operator.compare() == Verdict.Kind.UNDECIDED) {
      stopWriting();
      operator.rebuildAllFrom(right);
    }
  }

  private void loseMajority(List<String> holders) {
    Set<String> catalog = Set.copyOf(operator.holders(CatalogState.CATALOG_GROUP));
    List<String> inCatalog = holders.stream().filter(catalog::contains).toList();
    String survivor = inCatalog.get(0);
    List<String> lost = holders.stream().filter(node -> !node.equals(survivor)).toList();
    if (inCatalog.size() != 2) {
      throw new AssertionError("the catalog and the shard have the same nodes: " + holders);
    }
    if (random.nextBoolean()) {
      crowd(survivor);
    }
    lost.forEach(this::stop);
    operator.recoverShard();
    cluster.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 60 : 3_000)));
    switch (random.nextInt(3)) {
      case 0 -> restart(survivor);
      case 1 -> {
        // No client has written since, so the other two still have everything.
        stop(survivor);
        lost.forEach(this::resume);
        cluster.run(Duration.ofSeconds(10));
        cluster.node(survivor).replaceDisk();
        resume(survivor);
        operator.recoverShard();
      }
      default -> beginWriting();
    }
    put(utf8("probe"), utf8("recovered"));
  }

  private void crowd(String node) {
    say(node + " has a nearly full disk");
    cluster.node(node).resizeDisk(NEARLY_FULL_BYTES);
    cluster.node(node).engines().setCheckpointsFit(false);
  }

  private void stop(String node) {
    if (cluster.node(node).isRunning() && random.nextBoolean()) {
      cluster.kill(node);
    } else if (cluster.node(node).isRunning()) {
      cluster.losePower(node);
    }
  }

  private void restart(String node) {
    stop(node);
    cluster.run(Duration.ofMillis(random.nextInt(1, 1_500)));
    resume(node);
  }

  private void resume(String node) {
    if (!cluster.node(node).isRunning()) {
      cluster.restart(node);
    } else if (cluster.node(node).isPaused()) {
      cluster.resume(node);
    }
  }

  private static Bytes key(int number) {
    return utf8(String.format(Locale.ROOT, "entry-%03d", number));
  }

  private static String mark(int number) {
    return "precious-" + number + ";";
  }

  /** Writes and reads an entry, both of which must succeed soon. */
  private void put(Bytes key, Bytes value) {
    await("a put", () -> keyspace.put(key, value));
    acknowledged.put(key, value);
    await(
        "a get",
        () -> {
          if (!keyspace.get(key).map(Entry::value).equals(Optional.of(value))) {
            throw new AssertionError("a get misses the acknowledged write of " + key);
          }
        });
  }

  private void await(String what, Runnable call) {
    long end = cluster.world().time().nanos() + MAX_OUTAGE.toNanos();
    while (true) {
      try {
        calls++;
        call.run();
        return;
      } catch (KvException e) {
        boolean isOutage = e.isRetryable() || e.code() == ErrorCode.DEADLINE_EXCEEDED;
        if (!isOutage || cluster.world().time().nanos() > end) {
          throw new AssertionError(
              what + " fails although a majority runs and one replica is intact: " + e, e);
        }
        cluster.run(Duration.ofMillis(100));
      }
    }
  }

  private void beginWriting() {
    writes = true;
    write();
  }

  /** Writes each key once, so that a write in doubt hides no acknowledged one. */
  private void write() {
    isWriting = writes;
    if (writes) {
      Bytes key = utf8("new-" + calls++);
      var _ =
          keyspace
              .async()
              .put(key, key)
              .whenComplete((version, failure) -> {
                if (failure == null) {
                  acknowledged.put(key, key);
                }
                cluster.after(random.nextInt(1, MAX_PAUSE_MILLIS), this::write);
              });
    }
  }

  private void stopWriting() {
    writes = false;
    cluster.until("the last write to end", () -> !isWriting);
  }

  private void check(Map<Bytes, Bytes> contents) {
    acknowledged.forEach((key, value) -> {
      if (!value.equals(contents.get(key))) {
        throw new AssertionError("the acknowledged write of " + key + " is destroyed");
      }
    });
  }

  private void say(String event) {
    cluster.world().trace().say(event);
  }
}
