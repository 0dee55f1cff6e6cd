package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a cluster fills up without failing. Its nodes have small and unequal memory budgets
 * or disks, and clients load it until writes are rejected, in some runs while a node loses power or
 * a split begins. The smallest node must warn first and stay within its headroom. Writers then
 * exchange entries, for larger ones too, which must stay within the headroom as well. Reads, locks
 * and deletes must work on the full cluster, and writes must resume after the deletes.
 */
final class Overfill {
  /** The resource that runs out. */
  enum Resource {
    MEMORY,
    DISK
  }

  private static final String KEYSPACE = "load";
  private static final String POOL = ClusterOptions.InitialLayout.NAME;
  private static final int WRITERS = 3;

  /**
   * A split, a first transaction and a first lock create tables of 16 KiB on each shard, which no
   * admission counts. A quarter of this budget's headroom holds them, as that of any real one does.
   */
  private static final int MIN_MEMORY_BYTES = 4 << 20;

  private static final int MIN_DISK_BYTES = 3 << 20;
  private static final int DISK_VALUE_BYTES = 150;

  /** The free space that a node keeps on a small disk. */
  static final long DISK_RESERVE_BYTES = 64L << 20;

  /** Several times the batches that fit in the largest node. */
  private static final int MAX_BATCHES = 5_000;

  /** How many entries each writer tries to exchange. */
  private static final int EXCHANGES = 150;

  /** Enough to overrun the headroom of a disk, if nothing stopped them. */
  private static final int LARGE_EXCHANGES = 700;

  /** On a full disk, the values of all writers must fit in half a simulated log file. */
  private static final int LARGE_VALUE_BYTES = 12 << 10;

  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration LEASE = Duration.ofSeconds(10);

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final Resource resource;
  private final Bytes value;
  private final int batchEntries;
  private final String smallest;

  private int batches;
  private int storedBatches;
  private int batchesInDoubt;
  private boolean hasWarned;

  /** Starts a cluster in which every node holds every shard. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    return ClusterDriver.start(options.nodes(3).shards(2), seed);
  }

  /** Creates the check, in which a random one of the two resources runs out. */
  Overfill(ClusterDriver cluster) {
    this(cluster, cluster.world().random().nextBoolean() ? Resource.MEMORY : Resource.DISK);
  }

  Overfill(ClusterDriver cluster, Resource resource) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.resource = resource;
    this.value = Bytes.copyOf(new byte[resource == Resource.DISK ? DISK_VALUE_BYTES : 1]);
    this.batchEntries = resource == Resource.DISK ? 50 : 200;
    this.smallest = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  /** Returns the number of batches written, or throws an {@link AssertionError} for a violation. */
  int run() {
    cluster.await(
        cluster.call(
            new Request.CreateKeyspace(KEYSPACE, POOL, RouteRule.tag()), UnaryOperator.identity()));
    cluster.nodes().forEach(this::shrink);
    cluster.until("the cluster to serve", cluster::isServing);
    cluster.run(Duration.ofSeconds(2));

    for (int i = 0; i < WRITERS; i++) {
      Keyspace keyspace = cluster.client().keyspace(KEYSPACE);
      cluster.thread("writer " + i, () -> load(keyspace));
    }
    cluster.thread("operator", this::disturb);
    cluster.join();
    cluster.until("any split to end", cluster::isSettled);

    Kv kv = cluster.client();
    Keyspace keyspace = kv.keyspace(KEYSPACE);
    load(keyspace);
    check(hasWarned, smallest + " has not warned before it was full");
    long count = keyspace.count(KeyRange.all()) / batchEntries;
    check(
        count >= storedBatches && count <= storedBatches + batchesInDoubt,
        "%s batches were acknowledged, but %s are stored".formatted(storedBatches, count));
    exchangeEntries();
    try (Lease lease = kv.lease(LEASE);
        Hold hold = lease.lock("lock").lock(LEASE)) {
      check(hold.token() > 0, "a lock on the full cluster has no token");
    }
    keyspace.deleteRange(KeyRange.all());
    for (int attempt = 0; write(keyspace) != null; attempt++) {
      check(attempt < 20, "writes have not resumed 20 seconds after all entries were deleted");
      cluster.run(Duration.ofSeconds(1));
    }
    return batches;
  }

  private void shrink(String name) {
    SimulatedNode node = cluster.node(name);
    double scale = name.equals(smallest) ? 1 : 1.5 + random.nextDouble();
    if (resource == Resource.DISK) {
      node.resizeDisk(DISK_RESERVE_BYTES + (long) (scale * MIN_DISK_BYTES));
    } else {
      node.setMemoryAtStart((long) (scale * MIN_MEMORY_BYTES));
      cluster.kill(name);
      cluster.restart(name);
    }
  }

  private void disturb() {
    cluster.run(Duration.ofMillis(random.nextInt(2_000)));
    String victim = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    if (random.nextBoolean()) {
      int shards = Objects.requireNonNull(cluster.catalog().pools().get(POOL)).groups().size();
      // The cluster may refuse the split, finish it or cancel it.
      var _ =
          cluster.call(
              new Request.Administer(Request.Action.SPLIT_POOL, POOL, shards),
              UnaryOperator.identity());
    } else if (!victim.equals(smallest)) {
      // A node that is down protects nothing, so the smallest one could miss more than it holds.
      cluster.losePower(victim);
      cluster.run(Duration.ofMillis(random.nextInt(2_000)));
      cluster.restart(victim);
    }
  }

  /** Writes until the cluster is full. */
  private void load(Keyspace keyspace) {
    while (true) {
      check(batches < MAX_BATCHES, "the cluster accepts more than its smallest node can hold");
      KvException failure = write(keyspace);
      if (failure != null && String.valueOf(failure.getMessage()).contains("the log of node")) {
        // A burst can fill half of a simulated log file before the next one is allocated.
        cluster.run(PAUSE);
        failure = write(keyspace);
      }
      hasWarned |= !checkedUse().isFull() && !smallestNode().warnings().isEmpty();
      if (failure != null && failure.code() == ErrorCode.NO_SPACE) {
        String cause =
            resource == Resource.DISK ? "the disk of node " : "the index memory of node ";
        check(
            String.valueOf(failure.getMessage()).contains(cause + smallest),
            "the rejection does not name the cause: " + failure.getMessage());
        return;
      }
      cluster.run(PAUSE);
    }
  }

  private Cluster smallestNode() {
    return Objects.requireNonNull(cluster.node(smallest).cluster());
  }

  /** Returns how much of the resource the smallest node uses, which must be within its headroom. */
  private Fullness.Use checkedUse() {
    Fullness fullness = Objects.requireNonNull(smallestNode().fullness().get(smallest));
    Fullness.Use use = resource == Resource.DISK ? fullness.disk() : fullness.memory();
    check(!use.isExhausted(), "%s has used up its headroom: %s".formatted(smallest, use));
    return use;
  }

  /** Replaces entries of the full cluster with new ones, on any shard. */
  private void exchangeEntries() {
    Kv kv = cluster.client();
    List<Entry> entries =
        kv.keyspace(KEYSPACE)
            .page(Scan.range(KeyRange.all()), EXCHANGES + LARGE_EXCHANGES, null)
            .entries();
    Fullness.Use before = checkedUse();
    for (Entry entry : entries.subList(0, EXCHANGES)) {
      // A deleted key takes memory until the node merges its index, which it does every second.
      for (int attempt = 0; exchange(kv, entry.key(), value) != null; attempt++) {
        check(attempt < 5, "exchanges have stopped, from %s to %s".formatted(before, checkedUse()));
        cluster.run(Duration.ofSeconds(1));
      }
    }
    if (resource == Resource.DISK && random.nextBoolean()) {
      exchangeTogether(
          entries.subList(EXCHANGES, entries.size()), Bytes.copyOf(new byte[LARGE_VALUE_BYTES]));
    } else {
      exchangeTogether(entries.subList(EXCHANGES, 2 * EXCHANGES), value);
    }
  }

  /** Lets all writers spend the same entries. That adds data, so the cluster may reject them. */
  private void exchangeTogether(List<Entry> entries, Bytes newValue) {
    for (int i = 0; i < WRITERS; i++) {
      Kv client = cluster.client();
      cluster.thread(
          "exchanger " + i,
          () -> {
            for (Entry entry : entries) {
              KvException failure = exchange(client, entry.key(), newValue);
              check(
                  failure == null || failure.code() == ErrorCode.NO_SPACE || failure.isRetryable(),
                  "an exchange has failed: " + failure);
            }
          });
    }
    cluster.join();
  }

  /** Deletes a key and puts a new one, in a transaction or a batch. Returns the failure or null. */
  private @Nullable KvException exchange(Kv kv, Bytes old, Bytes newValue) {
    Bytes name = utf8("/" + random.nextLong());
    KvException failure = null;
    try {
      if (random.nextBoolean()) {
        kv.keyspace(KEYSPACE)
            .batch(Batch.builder().delete(old).put(old.concat(name), newValue).build());
      } else {
        kv.transact(tx -> {
          tx.delete(KEYSPACE, old);
          tx.put(KEYSPACE, name, newValue);
          return true;
        });
      }
    } catch (KvException e) {
      failure = e;
    }
    var _ = checkedUse();
    return failure;
  }

  /** Writes a batch of new keys, and returns its failure or null. */
  private @Nullable KvException write(Keyspace keyspace) {
    Batch.Builder batch = Batch.builder();
    int number = batches++;
    for (int i = 0; i < batchEntries; i++) {
      batch.put(utf8("{" + number + "}" + i), value);
    }
    try {
      keyspace.batch(batch.build());
      storedBatches++;
      return null;
    } catch (KvException e) {
      batchesInDoubt += e.outcome() == Outcome.IN_DOUBT ? 1 : 0;
      return e;
    }
  }

  private static void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
