package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.EventualDrill.POOL;
import static dev.quoin.kv.simulation.scenario.EventualDrill.awaitHealth;
import static dev.quoin.kv.simulation.scenario.EventualDrill.holders;
import static dev.quoin.kv.simulation.scenario.EventualDrill.through;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.shard.state.ClockRecord;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.simulation.RecoveredKeys;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Eventual pools with a node that is away for longer than tombstones last. Deleted entries must not
 * reappear when it returns.
 */
@Tag("simulation")
class EventualAbsenceTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Bytes OLD = utf8("old");
  private static final Bytes RECENT = utf8("recent");
  private static final Bytes SOLE = utf8("sole");
  private static final PutOptions STRONG = PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG);

  private static ClusterDriver start(int nodes) {
    return EventualDrill.start(
        SimulationOptions.defaults().nodes(nodes), 1, Seeds.next("a simulated cluster"));
  }

  private static long purged(ClusterDriver cluster) {
    return Replicas.total(cluster, EventualPoolStatus::purgedTombstones);
  }

  /** Stops a node after it has accepted a write alone, and deletes the other keys without it. */
  private static String loseNode(ClusterDriver cluster) {
    String lost = holders(cluster).get(0);
    Keyspace keyspace = cluster.client().keyspace(POOL);
    through(cluster, lost).put(OLD, OLD);
    cluster.run(Duration.ofMillis(2_500));
    keyspace.put(RECENT, RECENT, STRONG);
    cluster.cut(lost);
    through(cluster, lost).put(SOLE, SOLE);
    cluster.losePower(lost);
    cluster.poll("a spare node to take over", () -> !holders(cluster).contains(lost));
    List.of(OLD, RECENT).forEach(keyspace::delete);
    return lost;
  }

  private static void bringBack(ClusterDriver cluster, String lost) {
    cluster.heal();
    cluster.restart(lost);
    awaitHealth(cluster);
    cluster.run(Duration.ofSeconds(5));
  }

  @Test
  void tombstonesWaitForAReplacedNodeAndDecideWhichOfItsWritesAreStillWanted() {
    try (ClusterDriver cluster = start(4)) {
      String lost = loseNode(cluster);
      cluster.run(LONG);
      assertThat(purged(cluster)).isZero();

      bringBack(cluster, lost);

      assertThat(cluster.contents(POOL)).containsOnlyKeys(SOLE);
      cluster.poll("the tombstones to be purged", () -> purged(cluster) > 0);
    }
  }

  @Test
  void replacedNodeHandsOverOnlyUnsharedWritesAfterFullNodesHavePurgedAndRestarted() {
    try (ClusterDriver cluster = start(4)) {
      String lost = loseNode(cluster);
      List<String> others = holders(cluster);
      others.forEach(name -> cluster.node(name).resizeDisk(55L << 20));
      cluster.poll("all tombstones to be purged", () -> purged(cluster) == 6);
      for (String name : others) {
        cluster.node(name).resizeDisk(1L << 30);
        cluster.kill(name);
        cluster.restart(name);
      }

      bringBack(cluster, lost);

      assertThat(cluster.contents(POOL)).containsOnlyKeys(SOLE);
    }
  }

  @Test
  void directoriesOfAnEarlierReleaseReviveNoKeyAndHandOverWhatTheirLogsStillHold() {
    try (ClusterDriver cluster = start(4)) {
      String lost = loseNode(cluster);
      List<String> others = holders(cluster);
      others.forEach(name -> cluster.node(name).resizeDisk(55L << 20));
      cluster.poll("all tombstones to be purged", () -> purged(cluster) == 6);
      cluster.run(Duration.ofSeconds(5));
      for (String name : others) {
        cluster.node(name).resizeDisk(1L << 30);
        cluster.kill(name);
        forgetTimes(cluster, name);
        cluster.restart(name);
      }
      forgetTimes(cluster, lost);

      bringBack(cluster, lost);

      assertThat(cluster.contents(POOL)).containsOnlyKeys(SOLE);
    }
  }

  /** Gives the replica of a stopped node the record that earlier releases wrote. */
  private static void forgetTimes(ClusterDriver cluster, String node) {
    CrashableFiles disk = cluster.node(node).copyDisk();
    SimulationOptions options = SimulationOptions.defaults();
    Path directory =
        Path.of("/" + node, "groups", Long.toString(EventualDrill.group(cluster)), "engine-1");
    Platform platform =
        new Platform(
            cluster.world().time(),
            cluster.world().time(),
            cluster.world().random()::nextLong,
            disk);
    try (StorageEngine engine =
        options.engine().open(directory, platform, StorageListener.NONE, options.settings())) {
      Table meta = engine.table(MetaRecord.TABLE);
      ClockRecord record =
          ClockRecord.decode(Objects.requireNonNull(engine.get(meta, ClockRecord.KEY)));
      ByteBuffer fields =
          ByteBuffer.allocate(2 * Long.BYTES).putLong(record.latest()).putLong(record.position());
      engine.put(meta, ClockRecord.KEY, MetaRecord.seal(ClockRecord.KEY, fields), Durability.SYNC);
    }
    cluster.node(node).useDisk(disk);
  }

  @Test
  void rangeDeleteRemovesWritesThatOnlyAnUnreachableNodeHasButNoLaterOnes() {
    try (ClusterDriver cluster = start(3)) {
      Keyspace keyspace = cluster.client().keyspace(POOL);
      keyspace.put(OLD, OLD, STRONG);
      cluster.cut("n1");
      through(cluster, "n1").put(SOLE, SOLE);
      cluster.losePower("n1");
      cluster.run(Duration.ofSeconds(2));

      assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(1);
      keyspace.put(RECENT, RECENT);
      cluster.run(LONG);
      bringBack(cluster, "n1");

      assertThat(Replicas.areEqual(cluster, POOL)).isTrue();
      assertThat(cluster.contents(POOL)).containsOnlyKeys(RECENT);
    }
  }

  @Test
  void rangeDeleteCountsAndRemovesKeysThatItsCoordinatorHasNotReceivedYet() {
    try (ClusterDriver cluster = start(3)) {
      for (String node : cluster.nodes()) {
        Keyspace keyspace = through(cluster, node);
        for (int i = 0; i < 10; i++) {
          keyspace.put(utf8("key-" + i), OLD);
        }
        assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(10);
        assertThat(cluster.nodes())
            .allMatch(name -> through(cluster, name).count(KeyRange.all()) == 0);
      }
    }
  }

  @Test
  void nodeThatNeverHadAReplicaDelaysNoPurgeByBeingDown() {
    try (ClusterDriver cluster = start(4)) {
      cluster.run(Duration.ofSeconds(2));
      cluster.nodes().stream()
          .filter(name -> !holders(cluster).contains(name))
          .forEach(cluster::kill);
      cluster.client().keyspace(POOL).delete(OLD);

      cluster.poll("the tombstones to be purged", () -> purged(cluster) > 0);
    }
  }

  @Test
  void recoveryFromDisksInAnyOrderAppliesRangeDeletesThatOneOfThemHasMissed(@TempDir Path directory)
      throws IOException {
    try (ClusterDriver cluster = start(3)) {
      cluster.cut("n1");
      through(cluster, "n1").put(SOLE, SOLE);
      cluster.run(Duration.ofSeconds(3));
      cluster.kill("n1");
      Keyspace keyspace = through(cluster, "n2");
      keyspace.deleteRange(KeyRange.all());
      keyspace.put(RECENT, RECENT);
      cluster.run(Duration.ofSeconds(3));
      List.of("n2", "n3").forEach(cluster::kill);

      for (List<String> nodes : List.of(List.of("n1", "n2", "n3"), List.of("n3", "n2", "n1"))) {
        Path copies = directory.resolve(nodes.get(0));
        assertThat(RecoveredKeys.of(cluster, nodes, copies)).containsExactly(RECENT);
      }
    }
  }

  @Test
  void nodeThatRestartsAloneServesItsEventualPoolButStaysUnready() {
    try (ClusterDriver cluster = start(3)) {
      cluster.nodes().forEach(cluster::kill);

      cluster.restart("n1");
      cluster.run(Duration.ofSeconds(30));
      assertThat(cluster.node("n1").isReady()).isFalse();
      through(cluster, "n1").put(SOLE, SOLE);
      assertThat(through(cluster, "n1").get(SOLE)).isPresent();
    }
  }

  @Test
  void runningNodeIsUnreadyWithoutItsMajorityAlthoughItServesItsEventualPool() {
    try (ClusterDriver cluster = start(3)) {
      cluster.until("n1 to be ready", cluster.node("n1")::isReady);

      cluster.cut("n1");
      cluster.run(Duration.ofSeconds(5));

      assertThat(cluster.node("n1").isReady()).isFalse();
      through(cluster, "n1").put(SOLE, SOLE);
      cluster.heal();
      cluster.until("n1 to be ready again", cluster.node("n1")::isReady);
    }
  }
}
