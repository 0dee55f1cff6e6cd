package dev.quoin.kv.core.history;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeHistoryTest {
  private static final int KEYSPACE = 3;
  private static final Duration WAIT = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(1);
  private final ChangeHistory history = history(1 << 20);
  private long write;

  private ChangeHistory history(long limitBytes) {
    return new ChangeHistory(
        new HistoryBudget(limitBytes, time.platform().clock()),
        time.platform(),
        StoredChange.endOf(0));
  }

  private void write(ChangeHistory target, String... keys) {
    write(target, KEYSPACE, keys);
  }

  private void write(ChangeHistory target, int keyspace, String... keys) {
    write++;
    List<StoredChange> changes = new ArrayList<>();
    for (String key : keys) {
      ValueHeader header = new ValueHeader(write, changes.size(), 0, ValueHeader.NEVER);
      StoredChange change =
          StoredChange.of(write, changes.size(), keyspace, utf8(key), utf8("v" + write), header);
      changes.add(target.keepsPrevious(keyspace) ? change.replacing(null) : change);
    }
    target.add(changes, StoredChange.endOf(write));
  }

  private static Query.ReadChanges after(long position, KeyRange range, int bytes) {
    return new Query.ReadChanges(KEYSPACE, range, 9, position, false, bytes, (int) WAIT.toMillis());
  }

  private CompletableFuture<Part> readAfter(long position) {
    return history.read(after(position, KeyRange.all(), 1 << 20));
  }

  private static List<String> keys(CompletableFuture<Part> result) {
    return result.join().changes().stream().map(change -> change.key().toUtf8()).toList();
  }

  private static ErrorCode code(CompletableFuture<Part> result) {
    try {
      throw new AssertionError("expected a failure, but got " + result.join());
    } catch (CompletionException e) {
      return ((KvException) e.getCause()).code();
    }
  }

  @Test
  void readerStartingAtTheLatestPositionReceivesOnlyLaterChanges() {
    write(history, "a");
    Part now = readAfter(Query.ReadChanges.NOW).join();
    assertThat(now).isEqualTo(new Part(9, StoredChange.endOf(1), List.of()));
    write(history, "b", "c");
    Part next = readAfter(now.position()).join();
    assertThat(keys(readAfter(now.position()))).containsExactly("b", "c");
    assertThat(next.position()).isEqualTo(StoredChange.endOf(2));
    assertThat(keys(readAfter(next.changes().get(0).position()))).containsExactly("c");
  }

  @Test
  void longPollReturnsBatchedChangesOrTimesOutEmpty() {
    CompletableFuture<Part> result = readAfter(StoredChange.endOf(0));
    CompletableFuture<Part> other =
        history.read(after(StoredChange.endOf(0), KeyRange.prefix(utf8("x")), 100));
    time.advance(Duration.ofSeconds(1));
    assertThat(result).isNotDone();
    write(history, "a");
    write(history, "b");
    time.advance(Duration.ofMillis(10));
    assertThat(keys(result)).containsExactly("a", "b");
    assertThat(other).isNotDone();
    time.advance(WAIT);
    assertThat(other.join()).isEqualTo(new Part(9, StoredChange.endOf(2), List.of()));
    time.advance(Duration.ofSeconds(1));
    assertThat(time.waiting()).isZero();
  }

  @Test
  void changeHistoryReadFromAFuturePositionWaitsForChangesAfterThatPosition() {
    CompletableFuture<Part> result = readAfter(StoredChange.endOf(2));
    write(history, "a");
    write(history, "b");
    time.advance(Duration.ofSeconds(1));
    assertThat(result).isNotDone();
    write(history, "c");
    time.advance(Duration.ofSeconds(1));
    assertThat(keys(result)).containsExactly("c");
  }

  @Test
  void changeHistoryReadStopsAtItsByteLimit() {
    write(history, "a", "b", "c");
    Part first = history.read(after(StoredChange.endOf(0), KeyRange.all(), 200)).join();
    assertThat(first.changes()).hasSize(2);
    assertThat(keys(readAfter(first.position()))).containsExactly("c");
  }

  @Test
  void readingChangesEvictedFromTheHistoryFailsWithAHistoryGoneError() {
    ChangeHistory small = history(1_000);
    for (int i = 0; i < 20; i++) {
      write(small, "k" + i);
    }
    assertThat(code(small.read(after(StoredChange.endOf(0), KeyRange.all(), 100))))
        .isEqualTo(ErrorCode.HISTORY_GONE);
    assertThat(small.read(after(StoredChange.endOf(18), KeyRange.all(), 100)).join().changes())
        .hasSize(1);
    small.restart(StoredChange.endOf(30));
    assertThat(code(small.read(after(StoredChange.endOf(20), KeyRange.all(), 100))))
        .isEqualTo(ErrorCode.HISTORY_GONE);
  }

  /** Writes to another keyspace until the history has evicted everything before. */
  private void flood(ChangeHistory target) {
    for (long end = target.end(); target.begin() <= end; ) {
      write(target, KEYSPACE + 1, "x".repeat(10_000));
    }
  }

  private static CompletableFuture<Part> poll(ChangeHistory target, int keyspace, long position) {
    return target.read(
        new Query.ReadChanges(keyspace, KeyRange.all(), 9, position, false, 1 << 20, 0));
  }

  @Test
  void busyKeyspaceDoesNotExpireTheTokensOfAQuietOne() {
    write(history, "a", "b");
    long afterA = readAfter(StoredChange.endOf(0)).join().changes().get(0).position();
    flood(history);
    write(history, "c");
    flood(history);
    write(history, "d");

    assertThat(keys(readAfter(afterA))).containsExactly("b", "c", "d");
    assertThat(history.keys(new Query.ReadKeys(KEYSPACE, KeyRange.all(), afterA, 100)).keys())
        .containsExactly(utf8("b"), utf8("c"), utf8("d"));
    assertThat(poll(history, KEYSPACE + 2, afterA).join().position()).isEqualTo(history.end());
    flood(history);
    assertThat(code(poll(history, KEYSPACE + 1, afterA))).isEqualTo(ErrorCode.HISTORY_GONE);
    assertThat(history.bytes()).isLessThanOrEqualTo(1 << 20);
  }

  @Test
  void tokenAtTheLastLostChangeOfItsKeyspaceResumesAndAnEarlierOneDoesNot() {
    write(history, "x".repeat(KeyspaceTails.MAX_TAIL_BYTES));
    long last = readAfter(StoredChange.endOf(0)).join().changes().get(0).position();
    flood(history);
    write(history, "a");

    assertThat(keys(readAfter(last))).containsExactly("a");
    assertThat(code(readAfter(last - 1))).isEqualTo(ErrorCode.HISTORY_GONE);
  }

  @Test
  void keyspaceWhoseTailIsForgottenReportsItsLostChanges() {
    write(history, "a");
    for (int i = 0; i < KeyspaceTails.MAX_TAILS; i++) {
      write(history, 100 + i, "b");
    }
    flood(history);

    assertThat(code(readAfter(StoredChange.endOf(0)))).isEqualTo(ErrorCode.HISTORY_GONE);
  }

  @Test
  void pagesCarryTheTailsToAnotherReplica() {
    write(history, "a");
    flood(history);
    write(history, "b");
    flood(history);
    ChangeHistory copy = history(2 << 20);
    copy.restart(history.end());

    HistoryPage page = history.before(history.end());
    for (; !page.isEmpty(); page = history.before(page.from())) {
      assertThat(copy.prepend(HistoryPage.decode(page.encode()))).isTrue();
    }

    assertThat(copy.prepend(history.before(copy.begin()))).as("the tails again").isFalse();
    assertThat(keys(poll(copy, KEYSPACE, StoredChange.endOf(0)))).containsExactly("a", "b");
    assertThat(code(poll(copy, KEYSPACE + 1, StoredChange.endOf(0))))
        .isEqualTo(ErrorCode.HISTORY_GONE);
    assertThat(copy.begin()).as("the start for backups").isEqualTo(history.begin());
  }

  @Test
  void everyReadReturnsAllChangesOfItsKeyspaceOrFails() {
    SplittableRandom random = new SplittableRandom(1);
    ChangeHistory small = history(200_000);
    List<Integer> keyspaces = new ArrayList<>();
    int resumed = 0;
    for (int i = 1; i <= 3_000; i++) {
      int keyspace = 1 + Integer.numberOfTrailingZeros(random.nextInt(1, 256));
      keyspaces.add(keyspace);
      write(small, keyspace, i + " ".repeat(random.nextInt(2_000)));
      int from = random.nextInt(i);
      int read = random.nextInt(1, 9);
      CompletableFuture<Part> result = poll(small, read, StoredChange.endOf(from));
      if (!result.isCompletedExceptionally()) {
        assertThat(keys(result).stream().map(key -> Integer.parseInt(key.strip())))
            .containsExactlyElementsOf(
                IntStream.rangeClosed(from + 1, i)
                    .filter(number -> keyspaces.get(number - 1) == read)
                    .boxed()
                    .toList());
        resumed += StoredChange.endOf(from) < small.begin() ? 1 : 0;
      }
    }
    assertThat(resumed).as("reads from before the oldest block").isGreaterThan(100);
  }

  @Test
  void closingTheChangeHistoryFailsPendingAndLaterReads() {
    CompletableFuture<Part> result = readAfter(StoredChange.endOf(0));
    history.close();
    assertThat(code(result)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(code(readAfter(StoredChange.endOf(0)))).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void previousValuesOfAKeyspaceAreRecordedUntilTheHistoryLosesTheWatchsPosition() {
    assertThat(history.keepsPrevious(KEYSPACE)).isFalse();
    var _ = history.read(withPrevious(Query.ReadChanges.NOW));
    assertThat(history.keepsPrevious(KEYSPACE + 1)).isFalse();

    time.advance(Duration.ofHours(1));
    overflow(KEYSPACE + 1);
    assertThat(history.keepsPrevious(KEYSPACE)).isTrue();
    overflow(KEYSPACE);
    assertThat(history.keepsPrevious(KEYSPACE)).isFalse();
  }

  private void overflow(int keyspace) {
    long end = history.end();
    for (int i = 0; i < 3_000; i++) {
      write(history, keyspace, "k".repeat(1_000));
    }
    assertThat(history.begin()).isGreaterThan(end);
  }

  private static Query.ReadChanges withPrevious(long position) {
    return new Query.ReadChanges(
        KEYSPACE, KeyRange.all(), 9, position, true, 1 << 20, (int) WAIT.toMillis());
  }

  @Test
  void queryForPreviousValuesStopsBeforeAChangeThatLacksOneAndThenFails() {
    history.keepAllPrevious(true);
    write(history, "recorded");
    history.keepAllPrevious(false);
    write(history, "unrecorded");

    Part first = history.read(withPrevious(StoredChange.endOf(0))).join();
    assertThat(first.changes()).map(change -> change.key().toUtf8()).containsExactly("recorded");
    assertThat(code(history.read(withPrevious(first.position()))))
        .isEqualTo(ErrorCode.HISTORY_GONE);
    assertThat(readAfter(first.position()).join().changes()).hasSize(1);
  }

  @Test
  void watchWithPreviousValuesBeginsAfterAWriteThatIsBeingAppliedWithoutThem() {
    assertThat(history.beginWrite(StoredChange.endOf(3)).test(KEYSPACE)).isFalse();
    assertThat(history.read(withPrevious(Query.ReadChanges.NOW)).join().position())
        .isEqualTo(StoredChange.endOf(3));
    assertThat(history.beginWrite(StoredChange.endOf(4)).test(KEYSPACE)).isTrue();
  }

  @Test
  void pagesCarryWhichPreviousValuesAreRecordedAndWanted() {
    write(history, "unrecorded");
    history.keepPrevious(KEYSPACE);
    write(history, "created");

    ChangeHistory copy =
        new ChangeHistory(
            new HistoryBudget(1 << 20, time.platform().clock()), time.platform(), history.end());
    HistoryPage page = HistoryPage.decode(history.before(history.end()).encode());
    assertThat(copy.prepend(page)).isTrue();
    copy.keepPrevious(HistoryPage.decode(history.before(page.from()).encode()));

    assertThat(copy.keepsPrevious(KEYSPACE)).isTrue();
    assertThat(copy.read(withPrevious(StoredChange.endOf(1))).join().changes()).hasSize(1);
    assertThat(code(copy.read(withPrevious(StoredChange.endOf(0)))))
        .isEqualTo(ErrorCode.HISTORY_GONE);
  }

  @Test
  void compactEncodingOfTheChangeHistoryPreservesEveryFieldAndPosition() {
    List<StoredChange> all = new ArrayList<>();
    for (int i = 1; i <= 8_000; i++) {
      ValueHeader header =
          new ValueHeader(i, i % 7, (long) i << 20, i % 2 == 0 ? ValueHeader.NEVER : i);
      StoredChange change =
          StoredChange.of(
              i, 0, KEYSPACE, utf8("k" + i), i % 3 == 0 ? null : utf8("v".repeat(i % 4)), header);
      change = i % 5 < 2 ? change.replacing(i % 5 == 0 ? utf8("before") : null) : change;
      all.add(i % 9 == 0 ? change.expired() : change);
      history.add(List.of(all.get(i - 1)), StoredChange.endOf(i));
    }
    // As objects they would not fit into the budget.
    assertThat(ChangeBlock.Recent.of(all).bytes()).isGreaterThan(1 << 20);
    assertThat(new EncodedChanges(List.of(), all).changes()).isEqualTo(all);
    assertThat(UnsafeBytes.array(readAfter(StoredChange.endOf(0)).join().changes().get(0).key()))
        .as("the array that a returned key retains")
        .hasSize(2);
    for (int from = 0; from < all.size(); from += 37) {
      assertThat(keys(history.read(after(StoredChange.endOf(from), KeyRange.all(), 1))))
          .containsExactly("k" + (from + 1));
    }
  }

  @Test
  void laggingWatchesOfDifferentRangesEachGetTheirOwnChangesInOrder() {
    List<String> written = new ArrayList<>();
    for (int i = 0; i < 6_000; i++) {
      written.add((char) ('a' + i * 7 % 26) + "" + (6_000 - i));
      write(history, written.get(i));
    }

    for (int from : new int[] {3_000, 0, 5_999, 1_234}) {
      for (String prefix : List.of("a", "q", "z1", "none")) {
        List<String> received = new ArrayList<>();
        long position = StoredChange.endOf(from);
        while (position < StoredChange.endOf(written.size())) {
          var part = history.read(after(position, KeyRange.prefix(utf8(prefix)), 2_000));
          time.advance(WAIT.plusSeconds(1));
          received.addAll(keys(part));
          position = part.join().position();
        }
        assertThat(received)
            .isEqualTo(written.stream().skip(from).filter(key -> key.startsWith(prefix)).toList());
      }
    }
  }

  @Test
  void writeWakesOnlyTheLongPollsThatWatchARangeContainingItsKey() {
    List<CompletableFuture<Part>> all = new ArrayList<>();
    for (char first = 'a'; first <= 'z'; first++) {
      all.add(
          history.read(after(StoredChange.endOf(0), KeyRange.prefix(utf8("" + first)), 1 << 20)));
    }
    write(history, "c", "x1", "c2");
    time.advance(Duration.ofMillis(10));
    write(history, "b");
    time.advance(Duration.ofMillis(10));
    assertThat(all.stream().filter(CompletableFuture::isDone).map(ChangeHistoryTest::keys))
        .containsExactly(List.of("b"), List.of("c", "c2"), List.of("x1"));

    ((PendingChanges) all.get(0)).stopWaiting();
    assertThat(all.get(0)).isCompletedWithValue(new Part(9, StoredChange.endOf(2), List.of()));
    time.advance(WAIT.plusSeconds(1));
    assertThat(all).allMatch(CompletableFuture::isDone);
  }
}
