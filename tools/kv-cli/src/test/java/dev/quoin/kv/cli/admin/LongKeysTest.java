package dev.quoin.kv.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Raising limits, and what happens where long keys meet an engine or a keyspace that lacks them.
 */
@Tag("integration")
final class LongKeysTest {
  private static final String KEY = "k".repeat(4096);

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();
  private final List<Node> nodes = new ArrayList<>();
  private final int port = FreePorts.next(3);

  @AfterEach
  void stop() {
    nodes.forEach(Node::close);
  }

  private Object[] local(String name) {
    return new Object[] {"--data", directory.resolve(name)};
  }

  private static Object[] remote(Node node) {
    return new Object[] {"--endpoints", node.endpoints().get("main")};
  }

  private Node start(String name, String settings) {
    Node node =
        TestNodes.start(
            "quoin { node.name = %s, store.data = \"%s\", listeners.main.endpoint = \"localhost:0\", %s }"
                .formatted(name, directory.resolve(name), settings));
    nodes.add(node);
    return node;
  }

  private String member(int index, String engine, int founders) {
    StringBuilder text = new StringBuilder("store.engine = " + engine + ", cluster.shards = 1");
    text.append(", cluster.peer.endpoint = \"localhost:%s\"".formatted(port + index));
    for (int i = 0; i < founders; i++) {
      text.append(", cluster.founders.n%s = \"localhost:%s\"".formatted(i, port + i));
    }
    return text.toString();
  }

  private void fill(Object[] store) {
    kv.succeed("put", "short", "1", store);
    assertThat(kv.run("put", KEY, "2", store).err()).contains("key-limit", "kv keyspace limits");
    kv.succeed(
        "keyspace", "limits", "default", "--key-limit", "4KiB", "--value-limit", "2MiB", store);
    kv.succeed("put", KEY, "2", store);
  }

  private void readAndDelete(Object[] store) {
    assertThat(kv.succeed("get", KEY, store).out()).startsWith("2");
    kv.succeed("del", KEY, store);
    assertThat(kv.run("get", KEY, store).code()).isEqualTo(1);
  }

  private Answer restore(Object... options) {
    return kv.run("restore", "--from", directory.resolve("backups"), options);
  }

  @Test
  void limitsAreShownAndRaisedButNotLowered() {
    for (Object[] store : List.of(local("store"), remote(start("node", "store.engine = rocks")))) {
      fill(store);
      assertThat(kv.succeed("keyspace", "limits", "default", "--key-limit", 500, store).err())
          .contains("the key limit stays 4096 bytes");
      assertThat(kv.succeed("keyspace", "limits", "default", "-w", "simple", store).out())
          .contains("default\t4096\t2097152");
      assertThat(kv.run("keyspace", "limits", "default", "--key-limit", "5KiB", store).err())
          .contains("at most 4096 bytes");
      assertThat(kv.run("keyspace", "limits", "absent", store).err()).contains("does not exist");
    }
  }

  @Test
  void lmdbRefusesLongKeysAndNamesTheOtherEngines() {
    kv.succeed(
        "keyspace",
        "limits",
        "default",
        "--value-limit",
        "1MiB",
        "--engine",
        "lmdb",
        local("store"));
    assertThat(kv.run("keyspace", "limits", "default", "--key-limit", 481, local("store")).err())
        .contains("mmap or rocks");
    kv.succeed("keyspace", "limits", "default", "--value-limit", "2MiB", local("store"));
    for (String settings : List.of("store.engine = lmdb", member(0, "lmdb", 1))) {
      assertThatThrownBy(() -> start("n0", settings + ", store.key-limit = 1KiB"))
          .hasMessageContainingAll("key-limit", "mmap or rocks");
    }
  }

  @Test
  void restoresCarryTheLimitsOrFailBeforeTheyWrite() {
    fill(local("store"));
    kv.succeed("backup", "create", "--to", directory.resolve("backups"), local("store"));

    Object[] node = remote(start("node", "store.engine = mmap"));
    assertThat(restore(local("all")).code()).isZero();
    readAndDelete(local("all"));
    for (Object[] store : List.of(local("one"), node)) {
      assertThat(restore("--keyspace", "default", store).err()).doesNotContain("warning");
      readAndDelete(store);
    }

    assertThat(restore("--engine", "lmdb", local("small")).err()).contains("mmap or rocks");
    assertThat(directory.resolve("small")).doesNotExist();
    assertThat(restore("--keyspace", "default", "--engine", "lmdb", local("small")).err())
        .contains("keys of up to 4096 bytes");
    assertThat(kv.succeed("keyspace", "list", local("small")).out()).doesNotContain("default");

    kv.succeed("keyspace", "create", "narrow", node);
    assertThat(restore("--keyspace", "default", "--as", "narrow", node).err())
        .contains("kv keyspace limits");
    assertThat(kv.succeed("count", "--keyspace", "narrow", node).out()).startsWith("0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void salvageKeepsLongKeysReadable(boolean losesDefinition) throws IOException {
    fill(local("store"));
    Path store = directory.resolve("store");
    Files.delete(store.resolve("INDEX"));
    if (losesDefinition) {
      try (Stream<Path> files = Files.list(store)) {
        for (Path file : files.toList()) {
          String content = Files.readString(file, StandardCharsets.ISO_8859_1);
          Files.writeString(
              file,
              content.replace("keyspace/default", "keyspace/Xefault"),
              StandardCharsets.ISO_8859_1);
        }
      }
    }
    Answer salvaged = kv.succeed("salvage", "--to", directory.resolve("saved"), local("store"));
    assertThat((salvaged.out() + salvaged.err()).contains("definition is lost"))
        .isEqualTo(losesDefinition);
    String name = kv.succeed("keyspace", "list", "-w", "simple", local("saved")).out().strip();
    readAndDelete(new Object[] {"--keyspace", name, local("saved")});
  }

  @Test
  void aClusterWithANodeOnLmdbRefusesTheLimit() throws Exception {
    Node first = start("n0", member(0, "mmap", 2));
    start("n1", member(1, "lmdb", 2));
    Awaits.until(() -> first.cluster().shardMap().serves("default"));

    assertThat(kv.run("keyspace", "limits", "default", "--key-limit", "1KiB", remote(first)).err())
        .contains("the engine of n1", "mmap or rocks");
    assertThat(
            kv.succeed(
                    "keyspace",
                    "limits",
                    "default",
                    "--value-limit",
                    "2MiB",
                    "-w",
                    "simple",
                    remote(first))
                .out())
        .contains("480\t2097152");
  }

  @Test
  void aNodeOnLmdbStopsBeforeItJoinsAClusterWithLongKeys() throws Exception {
    Node first = start("n0", member(0, "mmap", 1) + ", store.key-limit = 4KiB");
    Awaits.until(() -> first.cluster().shardMap().serves("default"));
    kv.succeed("put", KEY, "2", remote(first));
    kv.succeed("put", KEY, "2", "--keyspace", "created", remote(first));

    Node small = start("n1", member(1, "lmdb", 1));
    Awaits.until(() -> small.cluster().failure().isDone());
    assertThat(small.cluster().failure().join()).hasMessageContaining("mmap or rocks");
    assertThat(first.cluster().catalog().nodes()).containsOnlyKeys("n0");
    readAndDelete(remote(first));
  }
}
