package dev.quoin.kv.cluster.recovery;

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
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.node.ClusterNode;
import dev.quoin.kv.cluster.node.TestCluster;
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
import org.junit.jupiter.api.Tag;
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

  private void checkCluster(TestCluster cluster) throws Exception {
    Cluster node = cluster.start("n1");
    cluster.awaitLeaders();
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
                TestCluster.deadline())
            .join()
            .response();
    assertThat(((Response.Page) page).entries()).isEqualTo(users);
    Command put = new PutOperation(2, utf8("new"), utf8("v"), Condition.ALWAYS, 0);
    Result written = shard.submit(Submission.of(put), TestCluster.deadline()).join().result();
    Version highest = users.stream().map(Entry::version).max(Version::compareTo).orElseThrow();
    assertThat(((Result.Written) written).version()).isGreaterThan(highest);
  }

  @Test
  @Tag("integration")
  void importKeepsTheEntriesAndVersionsOfTheStore() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      assertThat(ClusterNode.create(cluster.options("n1"), cluster.parts(), store))
          .containsExactly("users");
      checkCluster(cluster);
      cluster.stop("n1");
      assertThatThrownBy(() -> ClusterNode.create(cluster.options("n1"), cluster.parts(), store))
          .hasMessageContaining("already belongs to a node of cluster");
    }
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      assertThat(kv.keyspace("users").scan(Scan.all()).entries()).isEqualTo(users);
    }
  }

  /** The store's only keyspace has the number that other clusters give to their default one. */
  @Test
  @Tag("integration")
  void keyspaceImportedIntoAClusterCanBeDroppedButTheDefaultKeyspaceCannot() throws Exception {
    store = directory.resolve("small");
    try (EmbeddedKv kv = EmbeddedKv.open(engine())) {
      kv.keyspace("users").put(utf8("a"), utf8("b"));
    }
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      ClusterNode.create(cluster.options("n1"), cluster.parts(), store);
      Cluster node = cluster.start("n1");
      cluster.awaitLeaders();
      assertThatThrownBy(() -> cluster.change("n1", new DropKeyspace("default")))
          .hasMessageContaining("every cluster must have it");
      cluster.change("n1", new DropKeyspace("users"));
      assertThat(node.catalog().keyspaces()).containsOnlyKeys("default");
    }
  }

  /** Repeats an import that failed in doubt, and so may already be complete. */
  private void finish(TestCluster cluster) {
    try {
      ClusterNode.create(cluster.options("n1"), cluster.parts(), store);
    } catch (KvException e) {
      assertThat(e).hasMessageContaining("start that node");
    }
  }

  @Test
  @Tag("integration")
  void interruptedImportBlocksStartupAndCanBeRetried() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      int failures = 0;
      int refusals = 0;
      boolean done = false;
      for (int allowed = 0; !done; allowed += 1 + allowed / 8) {
        AtomicInteger left = new AtomicInteger(allowed);
        FaultyFiles files = new FaultyFiles(Platform.system().files());
        files.probe((operation, file) -> {
          if (file.startsWith(cluster.directory("n1")) && left.getAndDecrement() <= 0) {
            throw new IOException("simulated power loss");
          }
        });
        try {
          ClusterParts parts =
              cluster.parts().toBuilder().platform(Platform.system().withFiles(files)).build();
          ClusterNode.create(cluster.options("n1"), parts, store);
          done = true;
        } catch (KvException e) {
          failures++;
          if (e.outcome() == Outcome.IN_DOUBT) {
            done = true;
            finish(cluster);
          } else if (Files.exists(cluster.directory("n1").resolve("source"))) {
            refusals++;
            assertThatThrownBy(() -> ClusterNode.start(cluster.options("n1"), cluster.parts()))
                .hasMessageContaining("has an incomplete copy of store " + store);
          }
        }
      }
      assertThat(failures).isGreaterThan(5);
      assertThat(refusals).as("starts rejected for an incomplete import").isGreaterThan(2);
      checkCluster(cluster);
    }
  }

  @Test
  void importRejectsAMissingStoreDirectory() {
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      assertThatThrownBy(() ->
              ClusterNode.create(cluster.options("n1"), cluster.parts(), directory.resolve("none")))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
          .hasMessageContaining("does not exist");
    }
  }
}
