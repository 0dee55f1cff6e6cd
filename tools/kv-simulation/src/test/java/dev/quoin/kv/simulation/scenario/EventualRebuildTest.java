package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.ClusterOperations.failure;
import static dev.quoin.kv.simulation.scenario.EventualDrill.POOL;
import static dev.quoin.kv.simulation.scenario.EventualDrill.awaitHealth;
import static dev.quoin.kv.simulation.scenario.EventualDrill.group;
import static dev.quoin.kv.simulation.scenario.EventualDrill.through;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.simulation.RecoveredKeys;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Eventual replicas whose engines have damage that no single write repairs. The damage must stop no
 * node, and the rebuild must destroy no write.
 */
@Tag("simulation")
class EventualRebuildTest {
  private static final String PRECIOUS = "precious";
  private static final Bytes SHARED = utf8("shared");
  private static final Bytes SOLE = utf8("sole");
  private static final PutOptions STRONG = PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG);
  private static final ReadOptions QUORUM = ReadOptions.of(Consistency.QUORUM);

  private final List<BadBlock> engines = new ArrayList<>();

  /** An engine whose scans of one table fail once it is broken, as on an unreadable block. */
  private static final class BadBlock extends ForwardingStorageEngine {
    private @Nullable String broken;

    BadBlock(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      if (table.name().equals(broken)) {
        throw KvException.notApplied(ErrorCode.DAMAGED, "block checksum mismatch");
      }
      return super.scan(table, range);
    }
  }

  private ClusterDriver start(int nodes) {
    return start(nodes, Seeds.next("a simulated cluster"));
  }

  private ClusterDriver start(int nodes, long seed) {
    SimulationOptions options = SimulationOptions.defaults().nodes(nodes);
    options =
        options.engine(
            options
                .engine()
                .decorate(engine -> {
                  engines.add(new BadBlock(engine));
                  return engines.getLast();
                }));
    ClusterDriver cluster = EventualDrill.start(options, 1, seed);
    cluster.client().keyspace(POOL).put(SHARED, utf8(PRECIOUS), STRONG);
    cluster.run(Duration.ofSeconds(2));
    return cluster;
  }

  private static Path directory(ClusterDriver cluster, String node) {
    return Path.of("/" + node, "groups", Long.toString(group(cluster)));
  }

  private static List<String> files(ClusterDriver cluster, String node) throws IOException {
    return cluster.node(node).copyDisk().list(directory(cluster, node)).stream()
        .map(path -> String.valueOf(path.getFileName()))
        .toList();
  }

  private static ReplicaHealth health(ClusterDriver cluster, String node) {
    return cluster
        .running(node)
        .replicaHealth()
        .getOrDefault(group(cluster), ReplicaHealth.HEALTHY);
  }

  private static void writeAloneAndKill(ClusterDriver cluster, String node) {
    cluster.cut(node);
    cluster.run(Duration.ofSeconds(2));
    through(cluster, node).put(SOLE, SOLE);
    cluster.run(Duration.ofSeconds(3));
    cluster.kill(node);
  }

  @Test
  void engineThatDoesNotOpenKeepsItsFilesUntilItHasHandedOverItsOwnWrites() throws IOException {
    try (ClusterDriver cluster = start(3)) {
      writeAloneAndKill(cluster, "n1");
      assertThat(cluster.node("n1").changeStored(PRECIOUS)).isPositive();

      cluster.restart("n1");
      cluster.run(Duration.ofSeconds(10));
      assertThat(health(cluster, "n1")).isEqualTo(ReplicaHealth.DAMAGED);
      assertThat(files(cluster, "n1")).containsExactly("engine-1");
      cluster.heal();
      awaitHealth(cluster);

      assertThat(files(cluster, "n1")).containsExactly("engine-1");
      List.of("n2", "n3").forEach(cluster::kill);
      assertThat(through(cluster, "n1").count(KeyRange.all())).isEqualTo(2);
    }
  }

  @Test
  void refilledReplicaCountsInNoQuorumUntilItHasEveryStrongWrite() throws IOException {
    try (ClusterDriver cluster = start(3)) {
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(2));
      Keyspace keyspace = cluster.client().keyspace(POOL);
      keyspace.put(SHARED, utf8("only on two"), STRONG);
      cluster.run(Duration.ofSeconds(3));
      List.of("n1", "n2").forEach(cluster::kill);
      assertThat(cluster.node("n1").changeStored("only on two")).isPositive();

      List.of("n1", "n3").forEach(cluster::restart);
      cluster.poll("n3 to be ready", cluster.node("n3")::isReady);
      cluster.run(Duration.ofSeconds(5));
      assertThat(files(cluster, "n1")).containsExactlyInAnyOrder("engine-1", "damaged-1");
      cluster.losePower("n1");
      cluster.restart("n1");
      cluster.poll("n1 to be ready, because it cannot do more", cluster.node("n1")::isReady);
      assertThat(failure(() -> keyspace.get(SHARED, QUORUM))).hasMessageContaining("rebuilt");
      Keyspace refilling = through(cluster, "n1");
      assertThat(refilling.get(SHARED)).isPresent();
      cluster.cut("n1");
      assertThat(failure(() -> refilling.get(SHARED))).hasMessageContaining("complete copy");
      cluster.heal();

      cluster.restart("n2");
      awaitHealth(cluster);
      cluster.kill("n2");
      assertThat(keyspace.get(SHARED, QUORUM).orElseThrow().value()).isEqualTo(utf8("only on two"));
    }
  }

  /** With the second seed, the full replica compares its digest while the write is in flight. */
  static LongStream seeds() {
    return LongStream.of(Seeds.next("a simulated cluster"), 6334581723587669474L);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void strongWriteThatAFullReplicaHasMissedSurvivesTheRebuildOfBothItsHolders(long seed) {
    try (ClusterDriver cluster = start(3, seed)) {
      Keyspace keyspace = cluster.client().keyspace(POOL);
      Bytes deleted = utf8("deleted");
      keyspace.put(deleted, deleted, STRONG);
      cluster.run(Duration.ofSeconds(2));
      cluster.node("n3").resizeDisk(55L << 20);
      cluster.run(Duration.ofSeconds(3));
      keyspace.put(SOLE, SOLE, STRONG);
      cluster.run(Duration.ofSeconds(1));
      keyspace.delete(deleted);
      cluster.poll(
          "a later tombstone to be purged",
          () -> Replicas.total(cluster, EventualPoolStatus::purgedTombstones) == 3);
      for (String name : List.of("n1", "n2")) {
        cluster.kill(name);
        assertThat(cluster.node(name).changeStored(PRECIOUS)).isPositive();
      }

      cluster.node("n3").resizeDisk(1L << 30);
      List.of("n1", "n2").forEach(cluster::restart);
      awaitHealth(cluster);

      assertThat(cluster.contents(POOL)).containsOnlyKeys(SHARED, SOLE);
      assertThat(cluster.node("n1").copyDisk().exists(Path.of("/n1/kept"))).isFalse();
    }
  }

  @Test
  void filesStayIfADamagedEntryMayBeAWriteThatNoPeerHas() throws IOException {
    try (ClusterDriver cluster = start(3)) {
      writeAloneAndKill(cluster, "n1");
      assertThat(cluster.node("n1").changeStored("sole")).isPositive();

      cluster.restart("n1");
      cluster.heal();
      awaitHealth(cluster);

      assertThat(cluster.node("n1").copyDisk().list(Path.of("/n1/kept"))).hasSize(1);
    }
  }

  @Test
  void soleReplicaThatDoesNotOpenKeepsItsFilesAndItsNode() throws IOException {
    try (ClusterDriver cluster = start(1)) {
      cluster.kill("n1");
      assertThat(cluster.node("n1").changeStored(PRECIOUS)).isPositive();

      cluster.restart("n1");
      cluster.poll("the node to be ready", cluster.node("n1")::isReady);
      cluster.run(Duration.ofSeconds(10));

      cluster.client().keyspace(Kv.DEFAULT_KEYSPACE).put(SOLE, SOLE);
      assertThat(health(cluster, "n1")).isEqualTo(ReplicaHealth.DAMAGED);
      assertThat(files(cluster, "n1")).containsExactly("engine-1");
      assertThat(cluster.node("n1").changeStored("?recious")).isPositive();
    }
  }

  @Test
  void entriesThatNoKeyspaceClaimsKeepTheirFilesIfNoPeerMayHaveThem() throws IOException {
    try (ClusterDriver cluster = start(3)) {
      writeAloneAndKill(cluster, "n1");
      CrashableFiles disk = cluster.node("n1").copyDisk();
      disk.replace(directory(cluster, "n1").resolve("engine-1/MANIFEST"), new byte[100]);
      cluster.node("n1").useDisk(disk);

      cluster.restart("n1");
      cluster.heal();
      awaitHealth(cluster);

      assertThat(files(cluster, "n1")).containsExactly("engine-1");
      assertThat(cluster.node("n1").copyDisk().list(Path.of("/n1/kept"))).hasSize(1);
    }
  }

  @Test
  void unreadableBlockFailsNoCallAndKeepsNoNodeFromBecomingReady() {
    try (ClusterDriver cluster = start(3)) {
      String table = "d" + cluster.shardMap().keyspace(POOL).number();
      cluster.nodes().forEach(cluster::kill);
      engines.clear();
      cluster.restart("n3");
      cluster.run(Duration.ofSeconds(1));
      engines.forEach(engine -> engine.broken = table);
      Keyspace keyspace = through(cluster, "n3");
      keyspace.put(SOLE, SOLE);
      cluster.poll("the damage to be found", () -> health(cluster, "n3") == ReplicaHealth.DAMAGED);

      cluster.restart("n1");
      cluster.poll("n1 to be ready", cluster.node("n1")::isReady);
      assertThat(keyspace.count(KeyRange.single(SHARED))).isEqualTo(1);
      assertThat(keyspace.get(SOLE, QUORUM)).as("n3 is still needed for a majority").isPresent();

      cluster.restart("n2");
      while (health(cluster, "n3") != ReplicaHealth.HEALTHY) {
        assertThat(keyspace.count(KeyRange.single(SHARED))).isEqualTo(1);
        assertThat(cluster.world().time().nanos()).isLessThan(Duration.ofMinutes(5).toNanos());
      }
      awaitHealth(cluster);
      assertThat(cluster.contents(POOL)).containsOnlyKeys(SHARED, SOLE);
    }
  }

  @Test
  void recoveryReadsThePredecessorOfAReplicaThatWasNeverRefilled(@TempDir Path copies)
      throws IOException {
    try (ClusterDriver cluster = start(3)) {
      for (int i = 0; i < 300; i++) {
        cluster.client().keyspace(POOL).put(SOLE, Bytes.copyOf(new byte[1000]));
      }
      cluster.run(Duration.ofSeconds(5));
      cluster.kill("n1");
      CrashableFiles disk = cluster.node("n1").copyDisk();
      ReplicaDirectory.open(disk, directory(cluster, "n1")).setEngineAside(false);
      cluster.node("n1").useDisk(disk);

      assertThat(RecoveredKeys.of(cluster, List.of("n1"), copies)).containsExactly(SHARED, SOLE);
    }
  }

  @Test
  void recoveryRevivesNoDeletedKeyFromKeptFiles(@TempDir Path copies) throws IOException {
    try (ClusterDriver cluster = start(3)) {
      writeAloneAndKill(cluster, "n1");
      assertThat(cluster.node("n1").changeStored("sole")).isPositive();
      cluster.restart("n1");
      cluster.heal();
      awaitHealth(cluster);
      cluster.client().keyspace(POOL).delete(SHARED);
      cluster.poll(
          "the tombstone to be purged",
          () -> Replicas.total(cluster, EventualPoolStatus::purgedTombstones) == 3);
      cluster.client().keyspace(POOL).put(SOLE, SOLE);
      cluster.run(Duration.ofSeconds(3));
      cluster.kill("n1");

      assertThat(RecoveredKeys.of(cluster, List.of("n1"), copies.resolve("intact")))
          .containsExactly(SOLE);

      CrashableFiles disk = cluster.node("n1").copyDisk();
      for (Path file : disk.list(directory(cluster, "n1").resolve("engine-1"))) {
        disk.replace(file, new byte[100]);
      }
      cluster.node("n1").useDisk(disk);
      assertThat(RecoveredKeys.of(cluster, List.of("n1"), copies.resolve("unreadable")))
          .doesNotContain(SHARED);
    }
  }

  @Test
  void recoveryFallsBackOnTheKeptEngineOfARaftShard(@TempDir Path copies) throws IOException {
    try (ClusterDriver cluster = start(3)) {
      cluster.client().keyspace(Kv.DEFAULT_KEYSPACE).put(SOLE, SOLE);
      cluster.run(Duration.ofSeconds(5));
      ShardMap map = cluster.shardMap();
      cluster.kill("n1");
      CrashableFiles disk = cluster.node("n1").copyDisk();
      for (ShardMap.Shard shard :
          map.pools().get(map.keyspace(Kv.DEFAULT_KEYSPACE).pool()).shards()) {
        ReplicaDirectory replica =
            ReplicaDirectory.open(disk, Path.of("/n1/groups/" + shard.group()));
        replica.setEngineAside(true);
        disk.createDirectories(replica.engine());
        disk.replace(replica.engine().resolve("unreadable"), new byte[100]);
      }
      cluster.node("n1").useDisk(disk);

      assertThat(RecoveredKeys.of(cluster, List.of("n1"), copies)).containsOnly(SHARED, SOLE);
    }
  }
}
