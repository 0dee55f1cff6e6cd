package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code kv server --check} refuses a store with users but no security setting, as the start does.
 */
final class StoredUsersCheckTest {
  @TempDir Path directory;

  private String settings(String more) {
    return "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\", %s }"
        .formatted(directory.resolve("data"), more);
  }

  private CommandLineFixture.Answer check(String more) throws IOException {
    Path file = Files.writeString(directory.resolve("node.conf"), settings(more));
    return new CommandLineFixture().run("server", "--config", file, "--check");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void usersAreFoundWhetherTheNodeIsStoppedOrRunning(String name) throws IOException {
    String engine = "store.engine = " + name;
    TestNodes.start(settings(engine)).close();
    assertThat(check(engine).code()).isZero();
    try (Node node = TestNodes.start(settings(engine));
        KvClient client = TestNodes.client(node)) {
      assertThat(check(engine).code()).isZero();
      client.keyspace(Identity.ACCOUNTS).put(utf8("note"), utf8(""));
    }

    assertThat(check(engine).err()).contains("quoin.security.enabled is not set");
    String open = engine + ", security.enabled = false";
    assertThat(check(open).code()).isZero();
    try (Node node = TestNodes.start(settings(open))) {
      assertThat(check(engine).code()).isEqualTo(2);
    }
  }

  @Test
  void checkLeavesTheStoreClosedAndLearnsOfItsUsersFromARefusedStart() throws IOException {
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("data"))))) {
      kv.keyspace(Identity.ACCOUNTS).put(utf8("note"), utf8(""));
    }
    assertThat(check("").code()).isZero();

    assertThatThrownBy(() -> TestNodes.start(settings("")).close())
        .hasMessageContaining("the store has users");

    assertThat(check("").err()).contains("the store has users");
  }
}
