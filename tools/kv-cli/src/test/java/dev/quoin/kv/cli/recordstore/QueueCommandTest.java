package dev.quoin.kv.cli.recordstore;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.PermanentFailureException;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueueCommandTest {
  private static final String ESCAPE = "\u001b[2J";

  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private static WorkQueue<Bytes> mails(Kv store, String tenant) {
    return RecordStore.of(store, "shops", tenant).queue("mails", Codec.bytes());
  }

  /** Makes a dead letter of each payload, with the IDs j0, j1 and so on. */
  private void bury(String tenant, String error, List<Bytes> payloads) throws Exception {
    try (Kv store = EmbeddedKv.open(directory)) {
      WorkQueue<Bytes> mails = mails(store, tenant);
      for (int i = 0; i < payloads.size(); i++) {
        mails.addIfAbsent("j" + i, payloads.get(i));
      }
      try (Workers unused =
          mails.start(
              8,
              job -> {
                throw new PermanentFailureException(error);
              })) {
        Awaits.until(() -> mails.status().dead() == payloads.size());
      }
    }
  }

  private void bury(String tenant, int count) throws Exception {
    bury(tenant, "no such user", IntStream.range(0, count).mapToObj(i -> utf8("to " + i)).toList());
  }

  private Answer run(String command) {
    return kv.run(command.split(" ", -1), "--data", directory);
  }

  private String succeed(String command) {
    return kv.succeed(command.split(" ", -1), "--data", directory).out();
  }

  private void assertFails(String command, int code, String message) {
    Answer answer = run(command);
    assertThat(answer.err()).contains(message);
    assertThat(answer.code()).isEqualTo(code);
  }

  @Test
  void operatorFindsReadsAndRetriesADeadLetter() throws Exception {
    bury("acme", 2);
    assertThat(succeed("queue list")).isEqualTo("shops\tacme\tmails\t0 due\toldest 0 s\t2 dead\n");
    assertThat(succeed("queue dead mails"))
        .matches("j0\t\\S+Z\t1\t.*no such user\tto 0\nj1\t.*\tto 1\n");
    assertThat(succeed("queue retry mails j0")).isEqualTo("1 retried\n");
    assertThat(succeed("queue list -w json"))
        .matches(
            "\\{\"keyspace\":\"shops\",\"store\":\"acme\",\"queue\":\"mails\",\"due\":1,\"dueAgeSeconds\":\\d+,\"dead\":1}\n");
    assertThat(succeed("queue list -w table")).contains("dueAgeSeconds");

    assertFails("queue retry mails j0", 1, "no dead letter j0");
    assertFails("queue delete mails j0", 1, "no dead letter j0");
    assertThat(succeed("queue delete mails j1")).isEqualTo("1 deleted\n");
    assertThat(succeed("count --keyspace shops")).isEqualTo("3\n");
    assertFails("queue dead mails", 0, "has no dead letters");
  }

  @Test
  void allDeadLettersAreRetriedOrAfterAConfirmationDeleted() throws Exception {
    bury("acme", 150);
    bury("zeta", 70);
    assertFails(
        "queue dead mails", 2, "--keyspace shops --store acme, or --keyspace shops --store zeta");
    Answer first = run("queue dead mails --store acme");
    assertThat(first.out().lines()).hasSize(100);
    assertThat(first.err()).contains("--limit 0");
    assertThat(succeed("queue dead mails --store acme --limit 0").lines()).hasSize(150);

    assertFails("queue delete mails --store acme --all", 1, "--yes");
    kv.withInput("yes\n");
    assertThat(succeed("queue delete mails --store acme --all"))
        .contains("all 150 dead letters", "150 deleted");
    assertThat(succeed("queue retry mails --all -w json")).isEqualTo("{\"retried\":70}\n");
    assertThat(succeed("queue delete mails --all --yes")).isEqualTo("0 deleted\n");
    assertThat(succeed("queue list")).matches("shops\tzeta\tmails\t70 due\t.*\t0 dead\n");
  }

  @Test
  void outputHasNoControlCharacters() throws Exception {
    bury(
        "acme",
        "bad\ninput " + ESCAPE,
        List.of(utf8(ESCAPE), Bytes.copyOf(new byte[] {-1}), utf8("base64:AA=="), utf8("größe")));
    for (String format : List.of("simple", "table", "json")) {
      String out = succeed("queue dead mails -w " + format);
      assertThat(out).doesNotContain("\u001b").contains("G1sySg==", "/w==", "größe");
      assertThat(out.lines()).hasSize(format.equals("table") ? 5 : 4);
    }
    assertThat(succeed("queue dead mails")).contains("bad\\x0ainput \\x1b[2J", "base64:YmFzZTY0");
    assertThat(succeed("queue dead mails -w json")).contains("\"payloadBase64\":\"/w==\"");
  }

  @Test
  void mistakesAreExplainedAndWriteNothing() {
    succeed("put {user}1 ann --keyspace users");
    assertFails("queue list", 0, "no record store");
    assertFails("table list --keyspace users", 0, "no record store with data in keyspace users");
    assertFails("queue retry mails --all", 1, "no queue mails");
    assertFails("queue delete mails j0 --keyspace absent --store acme", 1, "in keyspace absent");
    assertFails("queue retry mails", 2, "either the ID");
    assertFails("queue retry mails j0 --all", 2, "either the ID");
    assertFails("queue dead mails --limit -1", 2, "--limit");
    assertFails("queue list --store {acme}", 2, "without braces");
    assertFails("table drop-index orders customer 1 --yes", 1, "no table orders");
    assertThat(succeed("keyspace list")).isEqualTo("users\n");
    assertThat(succeed("count --keyspace users")).isEqualTo("1\n");
  }
}
