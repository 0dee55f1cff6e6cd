package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Pins format 1 of tables, queues, tasks, sequences and counters. Stored data must stay readable,
 * so these bytes never change.
 */
class FormatTest {
  private final AtomicLong wallMillis = new AtomicLong(0x019b76daa800L);

  /** Returns a record store whose wall clock stands still, and whose random numbers are all 7. */
  private RecordStore shop(Kv kv) {
    Platform system = Platform.system();
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return system.clock().nanos();
          }

          @Override
          public long wallMillis() {
            return wallMillis.get();
          }
        };
    return RecordStore.of(kv, "shop")
        .withPlatform(new Platform(clock, system.scheduler(), () -> 7, system.files()));
  }

  /** Parses words of hexadecimal digits, and words of text that begin with an apostrophe. */
  private static Bytes bytes(String words) {
    return Stream.of(words.split(" "))
        .map(word ->
            word.startsWith("'")
                ? utf8(word.substring(1))
                : Bytes.copyOf(HexFormat.of().parseHex(word)))
        .reduce(Bytes.EMPTY, Bytes::concat);
  }

  private static Bytes tuple(Object... components) {
    return Stream.of(components)
        .map(each ->
            each instanceof Number number
                ? Keys.NUMBER.encode(number.longValue())
                : Keys.TEXT.encode((String) each))
        .reduce(Bytes.EMPTY, Bytes::concat);
  }

  private static Map<Bytes, Bytes> contents(Kv kv) {
    return kv.keyspace("shop").scan(Scan.prefix(utf8("{shop}"))).entries().stream()
        .collect(
            Collectors.toMap(
                entry -> Keys.withoutPrefix(utf8("{shop}"), entry.key()), Entry::value));
  }

  private static Platform stoppedAt(long wallMillis) {
    FakeClock clock = new FakeClock();
    clock.setWallMillis(wallMillis);
    return Platform.system().withClock(clock).withScheduler(new VirtualTime(1));
  }

  @Test
  void tableHasTheDocumentedEntries(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop").withPlatform(stoppedAt(1_234));
    Index<String, String> plain = Index.of("a", String.class, row -> row);
    Index<String, String> unique = Index.unique("b", String.class, row -> row);
    shop.table("t", Long.class, Codec.utf8(), plain, unique).put(1L, "x");
    var old = shop.table("t", Long.class, Codec.utf8(), plain);
    old.put(1L, "y");
    old.put(2L, "z");

    assertThat(contents(kv))
        .isEqualTo(
            Map.of(
                tuple("t", 1), utf8("y"),
                tuple("t", 2), utf8("z"),
                tuple("t#indexes"), utf8("1\na 1 plain READY\nb 1 unique NOTED 1234"),
                tuple("t/a", 1, "y", 1), tuple(1),
                tuple("t/a", 1, "z", 2), tuple(2),
                tuple("t/b", 1, "x"), tuple(1),
                tuple("t/b#notes", 1, 1), utf8("x"),
                tuple("t/b#notes", 1, 2), utf8("\0no row\0")));
    assertThat(old.by(plain).all().page(1, null).nextToken())
        .contains("AeF15TEAAAASe3Nob3B9AnQvYQAVAQJ5ABUBFQE");

    kv.keyspace("shop").put(old.layout.listKey, utf8("2"));
    Checks.assertFails(ErrorCode.FORMAT_TOO_NEW, () -> old.insert(3L, "x"), "table t");
  }

  @Test
  void queueHasTheDocumentedEntries(@TestKv Kv kv) {
    VirtualTime time = new VirtualTime(1);
    RecordStore.of(kv, "shop")
        .withPlatform(new Platform(time, time, () -> 7, Platform.system().files()))
        .queue("q", Codec.utf8())
        .addIfAbsent("id", "x");

    assertThat(contents(kv))
        .isEqualTo(
            Map.of(
                tuple("q#payload", "id"), utf8("x"),
                tuple("q#state", "id"), tuple(1, "WAITING", 0, time.wallMillis(), 7),
                tuple("q#due", time.wallMillis(), "id", 7), Bytes.EMPTY));
  }

  @Test
  void deadLetterHasTheDocumentedEntries(@TestKv Kv kv) throws Exception {
    WorkQueue<String> queue = shop(kv).queue("q", Codec.utf8());
    queue.addIfAbsent("id", "x");
    try (Workers workers =
        queue.start(
            1,
            WorkerOptions.DEFAULT.maxAttempts(1),
            job -> {
              throw new IOException("no");
            })) {
      Awaits.until(() -> queue.counts().dead() == 1);
    }

    assertThat(contents(kv))
        .isEqualTo(
            Map.of(
                bytes("02 'q#payload 00 02 'id 00"), utf8("x"),
                bytes("02 'q#state 00 02 'id 00"),
                    bytes("1501 02 'DEAD 00 1501 1a019b76daa800 1507"),
                bytes("02 'q#dead 00 02 'id 00"), utf8("java.io.IOException: no")));
  }

  @Test
  void waitingAndRunningTaskHaveTheDocumentedEntries(@TestKv Kv kv) throws Exception {
    Bytes payload = bytes("02 'r#task-payload 00 02 'task 00");
    Bytes state = bytes("02 'r#task-state 00 02 'task 00");
    Bytes position = bytes("1501 1a019b76daa800 1a019b76daabe8 1a019b76daa800");
    CompletableFuture<Map<Bytes, Bytes>> running = new CompletableFuture<>();
    try (Workers worker =
        shop(kv)
            .task("r", Schedule.every(Duration.ofSeconds(1)))
            .start(job -> running.complete(contents(kv)))) {
      Awaits.until(() -> !contents(kv).isEmpty());
      assertThat(contents(kv))
          .isEqualTo(
              Map.of(
                  payload,
                  position,
                  state,
                  bytes("1501 02 'WAITING 00 14 1a019b76daabe8 1504"),
                  bytes("02 'r#task-due 00 1a019b76daabe8 02 'task 00 1504"),
                  Bytes.EMPTY));
      wallMillis.addAndGet(1_000);
      Awaits.until(running::isDone);
    }

    assertThat(running.get())
        .isEqualTo(
            Map.of(
                payload,
                position,
                state,
                bytes("1501 02 'RUNNING 00 1501 1a019b76db2119 1507"),
                bytes("02 'r#task-due 00 1a019b76db2119 02 'task 00 1507"),
                Bytes.EMPTY));
  }

  @Test
  void sequenceHasTheDocumentedEntry(@TestKv Kv kv) {
    Sequence numbers = shop(kv).sequence("s");
    numbers.skipPast(40);
    assertThat(contents(kv)).isEqualTo(Map.of(bytes("02 's#sequence 00"), utf8("40")));
    assertThat(numbers.next()).isEqualTo(41);
    assertThat(contents(kv)).isEqualTo(Map.of(bytes("02 's#sequence 00"), utf8("41")));
  }

  @Test
  void counterHasTheDocumentedEntry(@TestKv Kv kv) {
    shop(kv).counters("c", Long.class).increment(1L, -40);
    assertThat(contents(kv)).isEqualTo(Map.of(bytes("02 'c#counters 00 1501"), utf8("-40")));
  }

  @Test
  void indexBuildStoresTheKeyAtWhichItContinues(@TestKv Kv kv) {
    RecordStore.of(kv, "shop").table("t", Long.class, Codec.utf8()).put(1L, "x");
    List<Map<Bytes, Bytes>> steps = new CopyOnWriteArrayList<>();
    RecordStore.of(Intercepted.beforeEachCommit(kv, request -> steps.add(contents(kv))), "shop")
        .withPlatform(stoppedAt(1_234))
        .table("t", Long.class, Codec.utf8(), Index.of("a", String.class, (String row) -> row))
        .awaitIndexes(Checks.MINUTE);

    assertThat(steps)
        .contains(
            Map.of(
                bytes("02 't 00 1501"), utf8("x"),
                bytes("02 't#indexes 00"), utf8("1\na 1 plain BUILDING 1234"),
                bytes("02 't/a 00 1501 02 'x 00 1501"), bytes("1501"),
                bytes("02 't/a#build 00 1501"), bytes("'{shop} 02 't 00 1501 00")));
  }
}
