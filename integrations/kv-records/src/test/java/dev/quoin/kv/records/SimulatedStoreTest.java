package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A record store in an application's own simulation. */
@Tag("extended")
class SimulatedStoreTest {
  private static final Index<String, String> BY_NAME = Index.unique("name", String.class, it -> it);

  /** Adds an index to a table with rows, and waits for it on the calling thread. */
  private static Table<Long, String> addIndex(RecordStore store) {
    store
        .table("users", Long.class, Codec.utf8())
        .insertAll(LongStream.range(0, 50).mapToObj(key -> new Row<>(key, "u" + key)).toList());
    Table<Long, String> users = store.table("users", Long.class, Codec.utf8(), BY_NAME);
    users.put(0L, "starts the build in the background");
    users.awaitIndexes(Duration.ofSeconds(30));
    return users;
  }

  private static long digest(long seed) {
    try (LoggedWarnings warnings = new LoggedWarnings();
        VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), seed)) {
      RecordStore store = RecordStore.of(cluster.client(), "shop").withPlatform(cluster.platform());
      Table<Long, String> users = addIndex(store);
      WorkQueue<String> signUps = store.queue("sign-ups", Codec.utf8());
      List<String> ran = new ArrayList<>();
      signUps.add("ann", Duration.ofSeconds(3));
      try (Workers workers =
          signUps.start(
              2,
              job -> {
                ran.add(job.payload());
                cluster.run(Duration.ofSeconds(1));
                users.insert(50L, job.payload());
              })) {
        cluster.until("the job to start", () -> !ran.isEmpty());
      }
      cluster.run(Duration.ofSeconds(5));

      assertThat(users.by(BY_NAME).all().count()).isEqualTo(51);
      assertThat(warnings.messages()).noneMatch(message -> message.contains("withPlatform"));
      return cluster.digest();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void seedDeterminesARunWithAnIndexBuildAndAJob(long seed) {
    assertThat(digest(seed)).isEqualTo(digest(seed));
  }

  @Test
  void indexBuildWarnsWithoutTheSimulationsPlatform() {
    try (LoggedWarnings warnings = new LoggedWarnings();
        VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), 1)) {
      // The simulation's scheduler keeps this test itself deterministic.
      Platform systemTime = cluster.platform().withClock(Platform.system().clock());
      addIndex(RecordStore.of(cluster.client(), "shop").withPlatform(systemTime));

      assertThat(warnings.messages())
          .filteredOn(message -> message.contains("withPlatform"))
          .hasSize(1);
    }
  }
}
