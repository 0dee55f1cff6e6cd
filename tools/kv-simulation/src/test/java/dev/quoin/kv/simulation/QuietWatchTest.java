package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class QuietWatchTest {
  @Test
  void idleWatchPromptlyReceivesChangesFromRemoteShards() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(5).shards(5), Seeds.next("a simulated cluster"))) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      keyspace.put(utf8("first"), utf8("v"));
      try (Watch watch = keyspace.watch(KeyRange.all(), WatchOptions.DEFAULT)) {
        for (int i = 0; i < 10; i++) {
          Bytes key = utf8("key-" + i);
          long began = cluster.world().time().nanos();
          cluster
              .world()
              .time()
              .schedule(
                  () -> {
                    var _ = keyspace.async().put(key, key);
                  },
                  Duration.ofSeconds(1));
          assertThat(watch.next(Duration.ofSeconds(10)).orElseThrow().key()).isEqualTo(key);
          assertThat(Duration.ofNanos(cluster.world().time().nanos() - began))
              .isLessThan(Duration.ofMillis(1_200));
        }
      }
    }
  }

  @Tag("integration")
  @Test
  void tokenOutlastsABusyKeyspaceAndTheRestartOfEveryNode() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(1), Seeds.next("a simulated cluster"))) {
      Keyspace quiet = cluster.client().keyspace("quiet");
      Keyspace busy = cluster.client().keyspace("busy");
      WatchOptions afterQuiet = afterAPut(quiet);
      WatchOptions afterBusy = afterAPut(busy);
      quiet.put(utf8("missed"), utf8("v"));
      while (resumes(busy, afterBusy)) {
        for (int i = 0; i < 20; i++) {
          busy.put(utf8("page"), utf8("x".repeat(100_000)));
        }
        // The simulated disks are on the heap, so let the nodes compact their files.
        cluster.run(Duration.ofSeconds(2));
      }

      for (String node : cluster.nodes()) {
        cluster.kill(node);
        cluster.restart(node);
        cluster.run(Duration.ofMinutes(1));
      }

      try (Watch watch = quiet.watch(KeyRange.all(), afterQuiet)) {
        assertThat(watch.next(Duration.ofSeconds(10)).map(Change::key)).contains(utf8("missed"));
      }
    }
  }

  private static WatchOptions afterAPut(Keyspace keyspace) {
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      keyspace.put(utf8("first"), utf8("v"));
      return WatchOptions.DEFAULT.from(watch.next(Duration.ofSeconds(10)).orElseThrow().token());
    }
  }

  private static boolean resumes(Keyspace keyspace, WatchOptions options) {
    try {
      keyspace.watch(KeyRange.all(), options).close();
      return true;
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_GONE);
      return false;
    }
  }
}
