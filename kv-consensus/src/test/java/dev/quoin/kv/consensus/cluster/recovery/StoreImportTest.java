package dev.quoin.kv.consensus.cluster.recovery;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterParts;
import dev.quoin.kv.consensus.cluster.Shard;
import dev.quoin.kv.consensus.cluster.node.ClusterNode;
import dev.quoin.kv.consensus.cluster.node.World;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreImportTest {
  private static final int ENTRIES = 300;

  @TempDir Path directory;

  private Path store;
  private List<Entry> users = List.of();

  @BeforeEach
  void fill() {
    store = directory.resolve("store");
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      kv.keyspace("forgotten").put(utf8("a"), utf8("b"));
      Keyspace keyspace = kv.keyspace("users");
      for (int i = 0; i < ENTRIES; i++) {
        keyspace.put(utf8("user" + i), utf8("value" + i));
      }
      kv.dropKeyspace("forgotten");
      users = keyspace.scan(Scan.all()).entries();
    }
  }

  private StorageEngine engine() {
    return new ReferenceEngineFactory()
        .open(store, Platform.system(), StorageListener.NONE, Map.of());
  }

  private void checkCluster(World world) throws Exception {
    Cluster node = world.start("n1");
    world.awaitLeaders();
    CatalogState catalog = node.catalog();
    assertThat(catalog.keyspaces()).containsOnlyKeys("default", "users");
    KeyspaceRoute route = catalog.keyspaces().get("users");
    assertThat(route.number()).as("keyspaces keep their numbers").isEqualTo(2);
    Shard shard = node.shard(catalog.pools().get(route.pool()).groups().get(0));
    Response page =
        shard
            .read(
                new Query.ReadPage(route.number(), Scan.all()),
                dev.quoin.kv.Consistency.LINEARIZABLE,
                0,
                World.deadline())
            .join()
            .response();
    assertThat(((Response.Page) page).entries()).isEqualTo(users);
    Command put = new PutOperation(2, utf8("new"), utf8("v"), Condition.ALWAYS, 0);
    Result written = shard.submit(Submission.of(put), World.deadline()).join().result();
    Version highest = users.stream().map(Entry::version).max(Version::compareTo).orElseThrow();
    assertThat(((Result.Written) written).version()).isGreaterThan(highest);
  }

  @Test
  void theClusterBeginsWithWhatTheStoreHas() throws Exception {
    try (World world = new World(directory, 1, 2)) {
      assertThat(ClusterNode.create(world.options("n1"), world.parts(), store))
          .containsExactly("users");
      checkCluster(world);
      world.stop("n1");
      assertThatThrownBy(() -> ClusterNode.create(world.options("n1"), world.parts(), store))
          .hasMessageContaining("already belongs to a node of cluster");
    }
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      assertThat(kv.keyspace("users").scan(Scan.all()).entries()).isEqualTo(users);
    }
  }

  /** The store's only keyspace has the number that the default one of other clusters has. */
  @Test
  void theDefaultKeyspaceStaysAndOthersMayGo() throws Exception {
    store = directory.resolve("small");
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      kv.keyspace("users").put(utf8("a"), utf8("b"));
    }
    try (World world = new World(directory, 1, 2)) {
      ClusterNode.create(world.options("n1"), world.parts(), store);
      Cluster node = world.start("n1");
      world.awaitLeaders();
      assertThatThrownBy(() -> world.change("n1", new DropKeyspace("default")))
          .hasMessageContaining("every cluster must have it");
      world.change("n1", new DropKeyspace("users"));
      assertThat(node.catalog().keyspaces()).containsOnlyKeys("default");
    }
  }

  /** All may be there but for the word that it is. */
  private void finish(World world) {
    try {
      ClusterNode.create(world.options("n1"), world.parts(), store);
    } catch (KvException e) {
      assertThat(e).hasMessageContaining("start that node");
    }
  }

  @Test
  void anAttemptThatWasCutOffCountsForNothing() throws Exception {
    try (World world = new World(directory, 1, 2)) {
      int failures = 0;
      int refusals = 0;
      boolean done = false;
      for (int allowed = 0; !done; allowed += 1 + allowed / 8) {
        AtomicInteger left = new AtomicInteger(allowed);
        FaultyFiles files = new FaultyFiles(Platform.system().files());
        files.probe(
            (operation, file) -> {
              if (file.startsWith(world.directory("n1")) && left.getAndDecrement() <= 0) {
                throw new IOException("simulated power loss");
              }
            });
        try {
          ClusterParts parts = world.parts().platform(Platform.system().withFiles(files));
          ClusterNode.create(world.options("n1"), parts, store);
          done = true;
        } catch (KvException e) {
          failures++;
          if (e.outcome() == Outcome.IN_DOUBT) {
            done = true;
            finish(world);
          } else if (Files.exists(world.directory("n1").resolve("source"))) {
            refusals++;
            assertThatThrownBy(() -> ClusterNode.start(world.options("n1"), world.parts()))
                .hasMessageContaining("has an incomplete copy of store " + store);
          }
        }
      }
      assertThat(failures).isGreaterThan(5);
      assertThat(refusals).as("an empty cluster in the place of the store's").isGreaterThan(2);
      checkCluster(world);
    }
  }

  @Test
  void whatIsNoStoreIsRefused() {
    try (World world = new World(directory, 1, 2)) {
      assertThatThrownBy(
              () ->
                  ClusterNode.create(world.options("n1"), world.parts(), directory.resolve("none")))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
          .hasMessageContaining("does not exist");
    }
  }
}
