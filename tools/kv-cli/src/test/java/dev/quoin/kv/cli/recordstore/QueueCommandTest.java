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
import dev.quoin.kv.records.Schedule;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.WorkerOptions;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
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
      long jobs = mails.counts().waiting();
      try (Workers _ =
          mails.start(
              8,
              job -> {
                throw new PermanentFailureException(error);
              })) {
        Awaits.until(() -> mails.status().dead() == jobs);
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

    assertFails("queue delete mails --store acme --all", 1, "all 150 dead letters");
    kv.withInput("yes\n");
    assertThat(succeed("queue delete mails --store acme --all")).isEqualTo("150 deleted\n");
    assertThat(succeed("queue retry mails --all -w json")).isEqualTo("{\"retried\":70}\n");
    assertThat(succeed("queue delete mails --all --yes")).isEqualTo("0 deleted\n");
    assertThat(succeed("queue list")).matches("shops\tzeta\tmails\t70 due\t.*\t0 dead\n");
  }

  @Test
  void printedIdWorksAndARealBackslashComesFirst() throws Exception {
    List<String> ids = List.of("ann\t17", "bob\t", "bob\\x09", "\t".repeat(100));
    try (Kv store = EmbeddedKv.open(directory)) {
      ids.forEach(id -> mails(store, "acme").addIfAbsent(id, utf8("x")));
    }
    bury("acme", "no such user", List.of());

    assertThat(succeed("queue dead mails")).contains("ann\\x0917\t");
    for (String printed : List.of("ann\\x0917", "bob\\x09", "\\x09".repeat(100))) {
      assertThat(succeed("queue delete mails " + printed)).isEqualTo("1 deleted\n");
    }
    assertThat(succeed("queue dead mails -w json")).contains("\"bob\\t\"").hasLineCount(1);
  }

  @Test
  void shellKeepsTheCommandsWithinItsKeyspace() throws Exception {
    bury("acme", 3);
    Answer staging =
        kv.withInput("queue delete mails --all --yes\n")
            .run("shell", "--data", directory, "--keyspace", "staging");
    assertThat(staging.err()).contains("no queue mails", "in keyspace staging");
    assertThat(kv.withInput("queue list\n").run("shell", "--data", directory).out())
        .contains("3 dead");

    kv.withInput("no\n");
    Answer refused = run("queue delete mails --all");
    assertThat(refused.out() + refused.err()).contains("record store acme of keyspace shops?");
  }

  private static Schedule dailyFromNow() {
    AtomicReference<Instant> start = new AtomicReference<>();
    return after -> {
      start.compareAndSet(null, after);
      return after.equals(start.get()) ? after.plusMillis(1) : after.plus(Duration.ofDays(1));
    };
  }

  @Test
  void tasksAreListedWithoutChangingWhatAScriptReads() throws Exception {
    bury("acme", 1);
    List<String> formats = List.of("queue list", "queue list -w json", "queue list -w table");
    List<String> before = formats.stream().map(this::succeed).toList();
    CountDownLatch attempts = new CountDownLatch(2);
    WorkerOptions hourly = WorkerOptions.DEFAULT.backoff(Duration.ofHours(1), Duration.ofHours(1));
    try (Kv store = EmbeddedKv.open(directory)) {
      RecordStore acme = RecordStore.of(store, "shops", "acme");
      Workers failing =
          acme.task("failing", dailyFromNow())
              .start(
                  hourly,
                  job -> {
                    attempts.countDown();
                    throw new IOException();
                  });
      acme.task("hanging", dailyFromNow())
          .start(job -> {
            attempts.countDown();
            new CountDownLatch(1).await();
          });
      Awaits.until(() -> attempts.getCount() == 0);
      failing.close();
    }

    assertThat(formats.stream().map(this::succeed)).containsExactlyElementsOf(before);
    String lines =
        """
        shops\tacme\tfailing\ttask for \\S+Z\tnext run \\S+Z\t1 failed attempts
        shops\tacme\thanging\ttask for \\S+Z\trunning for \\d+ s\t0 failed attempts
        """;
    assertThat(run("queue list").err()).matches(lines);
    assertThat(succeed("queue list --tasks")).matches(lines);
    assertThat(succeed("queue list --tasks -w table")).contains("runningSeconds").hasLineCount(3);
    assertThat(succeed("queue list --tasks -w json"))
        .containsSubsequence(
            "\"task\":\"failing\"",
            "\"nextRun\":\"20",
            "\"failedAttempts\":1}",
            "\"task\":\"hanging\"",
            "\"failedAttempts\":0,\"runningSeconds\":");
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
