package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.PermanentFailureException;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for queues and tables on a node that checks grants. */
@Tag("integration")
final class RecordStoreAccessTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private Answer run(SecureNode node, String user, String command) throws IOException {
    Path token =
        Files.writeString(directory.resolve("token"), node.token(user, Duration.ofHours(1)));
    return kv.run(
        command.split(" ", -1),
        "--endpoints",
        "localhost:" + node.port("netty"),
        "--token-file",
        token);
  }

  @Test
  void readGrantLooksButDoesNotChange() throws Exception {
    try (SecureNode node = SecureNode.start(directory);
        KvClient client =
            node.client(TransportKind.NETTY, new Credentials("admin", SecureNode.PASSWORD))) {
      RecordStore.of(client, "private").queue("secrets", Codec.utf8()).add("a");
      RecordStore shop = RecordStore.of(client, "default", "shop");
      Index<String, String> text = Index.of("text", String.class, (String row) -> row);
      shop.table("orders", Long.class, Codec.utf8(), text).put(1L, "a");
      WorkQueue<String> mails = shop.queue("mails", Codec.utf8());
      mails.addIfAbsent("j", "ann");
      try (Workers _ =
          mails.start(
              1,
              job -> {
                throw new PermanentFailureException("no such user");
              })) {
        Awaits.until(() -> mails.status().dead() == 1);
      }

      Answer list = run(node, "reader", "queue list");
      assertThat(list.out()).contains("mails").doesNotContain("secrets");
      assertThat(list.err()).contains("without a read grant: private");
      assertThat(run(node, "reader", "queue dead mails").out()).contains("no such user");
      assertThat(run(node, "reader", "table watch orders").out()).contains("ready");
      for (String refused :
          List.of(
              "queue retry mails j",
              "queue delete mails --all --yes",
              "table drop-index orders text 1 --yes",
              "queue dead secrets")) {
        assertThat(run(node, "reader", refused).code()).as(refused).isEqualTo(2);
      }
      assertThat(run(node, "stranger", "queue list").code()).isEqualTo(2);
      assertThat(mails.status().dead()).isEqualTo(1);

      assertThat(run(node, "editor", "queue retry mails j").out()).isEqualTo("1 retried\n");
      assertThat(run(node, "editor", "table drop-index orders text 1 --yes").code()).isZero();
    }
  }
}
