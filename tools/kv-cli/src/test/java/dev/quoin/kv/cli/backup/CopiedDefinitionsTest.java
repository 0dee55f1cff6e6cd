package dev.quoin.kv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.dev.LocalNodes;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of copy keeps the definition of a keyspace, or warns of what it cannot keep. */
@Tag("integration")
final class CopiedDefinitionsTest {
  private static final String LIMITS = "750\t1048576";

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private Path path(String name) {
    return directory.resolve(name);
  }

  private Object[] local(String name) {
    return new Object[] {"--data", path(name)};
  }

  private static Object[] remote(LocalNodes nodes) {
    return new Object[] {"--endpoints", nodes.endpoints()};
  }

  private String definitions(Object[] store) {
    return kv.succeed("keyspace", "list", "--long", "-w", "simple", store).out();
  }

  private void fillAndBackUp(Object[] store) {
    kv.succeed("put", "index", "Hello", "--keyspace", "pages", store);
    kv.succeed("keyspace", "capacity", "pages", "--entries", 750, "--bytes", "1MiB", store);
    kv.succeed("backup", "create", "--to", path("backups"), store);
  }

  private String restore(Object... options) {
    return kv.succeed("restore", "--from", path("backups"), options).err();
  }

  @Test
  void copiesOfAStoreKeepItsCapacity() throws Exception {
    fillAndBackUp(local("store"));
    String expected = "pages\tnone\tsingle\tnone\t" + LIMITS;

    restore(local("restored"));
    assertThat(restore("--keyspace", "pages", local("other"))).doesNotContain("warning");
    kv.succeed("salvage", "--to", path("saved"), local("store"));
    for (String copy : List.of("store", "restored", "other", "saved")) {
      assertThat(definitions(local(copy))).as(copy).contains(expected);
    }

    String config =
        """
        quoin.node.name = n1
        quoin.cluster.founders.n1 = "localhost:%s"
        quoin.store.data = "%s"
        quoin.listeners.main.endpoint = "localhost:0"
        """
            .formatted(FreePorts.next(1), path("n1"));
    kv.succeed(
        "cluster",
        "create",
        "--from",
        path("store"),
        "--config",
        Files.writeString(path("n1.conf"), config));
    try (Node node = TestNodes.start(config)) {
      Awaits.until(() -> node.cluster().shardMap().serves("pages"));
      assertThat(definitions(new Object[] {"--endpoints", node.endpoints().get("main")}))
          .contains("pages\tstore\tsingle\tnone\t" + LIMITS);
    }
  }

  @Test
  void restoreIntoASmallerCapacityNeedsYesAndKeepsThatCapacity() {
    fillAndBackUp(local("store"));
    kv.succeed("put", "a", "1", local("other"));
    kv.succeed("keyspace", "capacity", "pages", "--entries", 2, local("other"));

    assertThat(
            kv.run("restore", "--from", path("backups"), "--keyspace", "pages", local("other"))
                .err())
        .contains("smaller capacity (2 entries)", "nothing was restored");
    restore("--keyspace", "pages", "--yes", local("other"));
    assertThat(definitions(local("other"))).contains("\t2\tnone");
  }

  @Test
  void restoreOfAKeyspaceSaysThatItHasCreatedAStore() {
    fillAndBackUp(local("store"));
    Object[] restore = {
      "restore", "--from", path("backups"), "--keyspace", "pages", local("stroe")
    };
    assertThat(kv.succeed(restore).out()).contains("newly created store in " + path("stroe"));
    assertThat(kv.succeed(restore, "--as", "again").out()).doesNotContain("created");
  }

  private void defineAndBackUp(LocalNodes nodes, int replicas) {
    kv.succeed("pool", "create", "wide", "--shards", 2, "--replicas", replicas, remote(nodes));
    kv.succeed("keyspace", "create", "pages", "--pool", "wide", "--route", "tag", remote(nodes));
    kv.succeed("keyspace", "quota", "pages", "5MB", remote(nodes));
    fillAndBackUp(remote(nodes));
  }

  @Test
  @Tag("campaign")
  void copiesOfAClusterKeepEveryProperty() throws Exception {
    String expected = "\twide\ttag\t5000000\t" + LIMITS;
    try (LocalNodes nodes = new LocalNodes(path("old"), 1, 0, Map.of())) {
      defineAndBackUp(nodes, 3);
      assertThat(restore("--keyspace", "pages", "--as", "again", remote(nodes)))
          .doesNotContain("warning");
      assertThat(definitions(remote(nodes))).contains("pages" + expected, "again" + expected);
    }

    restore(local("restored"));
    kv.succeed("recover", "--from", path("old/n1"), "--yes", local("recovered"));
    for (String copy : List.of("restored", "recovered")) {
      try (LocalNodes nodes = new LocalNodes(path(copy), 1, 0, Map.of())) {
        assertThat(definitions(remote(nodes))).as(copy).contains("pages" + expected);
      }
    }

    assertThat(restore("--keyspace", "pages", local("store")))
        .contains("only a cluster has quotas", "is none, but was wide");
    assertThat(definitions(local("store"))).contains("pages\tnone\ttag\tnone\t" + LIMITS);
  }

  @Test
  @Tag("campaign")
  void poolOfFiveReplicasIsRestoredWithFive() throws Exception {
    try (LocalNodes nodes = new LocalNodes(path("old"), 5, 0, Map.of())) {
      defineAndBackUp(nodes, 5);
    }

    assertThat(restore("--nodes", "n1,n2,n3", local("small")))
        .contains("pool wide has only 3 of its 5 replicas");
    assertThat(
            kv.succeed(
                    "recover",
                    "--from",
                    path("old/n1"),
                    "--nodes",
                    "n1",
                    "--yes",
                    local("recovered"))
                .err())
        .contains("pool wide has only 1 of its 5 replicas");
    assertThat(restore(local("restored"))).doesNotContain("warning");
    try (LocalNodes nodes = new LocalNodes(path("restored"), 5, 0, Map.of())) {
      assertThat(nodes.client.admin().map().pools().get("wide").shards())
          .hasSize(2)
          .allSatisfy(shard -> assertThat(shard.replicas()).hasSize(5));
      assertThat(nodes.client.keyspace("pages").get(Bytes.utf8("index"))).isPresent();
    }
  }

  @Test
  @Tag("campaign")
  void restoreOmitsACapacityWhoseSharesWouldEvictEntries() throws Exception {
    for (int i = 0; i < 3; i++) {
      kv.succeed("put", "{a}" + i, "Hello", "--keyspace", "pages", local("store"));
    }
    kv.succeed("keyspace", "capacity", "pages", "--entries", 3, local("store"));
    kv.succeed("backup", "create", "--to", path("backups"), local("store"));
    try (LocalNodes nodes = new LocalNodes(path("new"), 1, 0, Map.of())) {
      assertThat(restore("--keyspace", "pages", "--route", "pages=tag", remote(nodes)))
          .contains("would evict restored entries");
      assertThat(definitions(remote(nodes))).containsPattern("pages.*\ttag\tnone\tnone\tnone");
    }
  }
}
