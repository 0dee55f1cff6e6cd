package dev.quoin.kv.simulation;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Route;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Instances of a service that create and drop a keyspace for each day. */
@Tag("simulation")
class DailyKeyspacesTest {
  private static final int INSTANCES = 10;
  private static final int DAYS = 6;

  record ReadingId(String device, long time) {}

  private static final TupleCodec<ReadingId> IDS = TupleCodec.of(ReadingId.class);

  @Test
  void instancesChangeDaysThroughFailovers() {
    changeDays(1);
  }

  /** In every day, the catalog's leader dies at a random moment around the change. */
  @SeedSearch(seeds = 40)
  void changeDays(long seed) {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults().shards(3), seed)) {
      SplittableRandom random = cluster.world().random().split();
      List<Kv> instances = Stream.generate(cluster::client).limit(INSTANCES).toList();
      for (int day = 0; day < DAYS; day++) {
        String today = "day-" + day;
        String old = "day-" + (day - 2);
        for (int i = 0; i < INSTANCES; i++) {
          Kv kv = instances.get(i);
          String device = "device-" + i;
          cluster.thread(
              device,
              () -> {
                kv.createKeyspace(today, Route.tuple());
                write(kv.keyspace(today), device, 0);
                kv.dropKeyspace(old);
                write(kv.keyspace(today), device, 2);
              });
        }
        String leader =
            requireNonNull(
                requireNonNull(cluster.shardMap().pools().get(CatalogState.CATALOG_POOL))
                    .shards()
                    .get(0)
                    .leader());
        cluster.run(Duration.ofNanos(random.nextLong(40_000_000)));
        cluster.kill(leader);
        cluster.join();
        cluster.restart(leader);
        cluster.run(Duration.ofSeconds(3));

        assertThat(instances.get(0).keyspace(today).usage(KeyRange.all()).entries())
            .isEqualTo(4 * INSTANCES);
        assertThat(instances.get(0).keyspaces()).doesNotContain(old);
      }
    }
  }

  private static void write(Keyspace day, String device, long time) {
    day.typed(IDS, Codec.int64())
        .batch(batch -> {
          batch.put(new ReadingId(device, time), time);
          batch.put(new ReadingId(device, time + 1), time);
        });
  }

  @Test
  void lateAttemptOfADropSparesTheNextKeyspaceOfThatName() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 2)) {
      Kv kv = cluster.client();
      kv.createKeyspace("day", Route.tuple());
      Request late = new Request.DropKeyspace("day", cluster.shardMap().keyspace("day").number());
      kv.dropKeyspace("day");
      write(kv.keyspace("day"), "pump", 0);

      assertFails(ErrorCode.NOT_FOUND, () -> cluster.setUp(late));
      assertThat(kv.keyspace("day").count(KeyRange.all())).isEqualTo(2);
    }
  }

  @Test
  void eachDeviceStaysInOneShardThroughASplitAndARestore() {
    SimulationOptions options = SimulationOptions.defaults().shards(2);
    try (ClusterDriver cluster = ClusterDriver.start(options, 1)) {
      Kv kv = cluster.client();
      kv.createKeyspace("day", Route.tuple());
      List<String> devices = IntStream.range(0, 30).mapToObj(i -> "d".repeat(i)).toList();
      devices.forEach(device -> write(kv.keyspace("day"), device, 0));
      ClusterOperations.split(cluster);
      assertOneShardEach(cluster, devices, 4);

      SimulatedProcess process =
          new SimulatedProcess(
              cluster.world().time(), new SplittableRandom(1), cluster.world()::defect);
      Platform platform =
          new Platform(process, process, new SplittableRandom(2)::nextLong, new CrashableFiles());
      try (Backups backups =
          Backups.open(Backups.target("/backups", Map.of(), platform), platform, warning -> {})) {
        cluster.runOnThread("backup", () -> Backup.of(kv).to(backups));
        try (ClusterDriver restored =
            cluster.restore(backups.latest(), options, ClusterDriver.QUICK_LAYOUT)) {
          assertOneShardEach(restored, devices, 4);
        }
      }
    }
  }

  private static void assertOneShardEach(ClusterDriver cluster, List<String> devices, int shards) {
    ShardMap map = cluster.shardMap();
    Keyspace day = cluster.client().keyspace("day");
    Set<Long> used = new HashSet<>();
    for (String device : devices) {
      List<ShardMap.Shard> read = map.shards(map.keyspace("day"), IDS.prefix(device));
      assertThat(read).hasSize(1);
      used.add(read.get(0).group());
      assertThat(day.scan(Scan.range(IDS.prefix(device))).entries()).hasSize(2);
    }
    assertThat(used).hasSize(shards);
  }
}
