package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.shard.state.ContentPages.Page;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.ContentPages.Scope;
import dev.quoin.kv.cluster.shard.state.ContentPages.Summary;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LastWriteWinsStoreTest {
  private static final int KEYSPACE = 3;
  private static final long SECOND = HybridLogicalClock.at(1_000);
  private static final long HOUR = 3_600 * SECOND;

  @TempDir Path directory;

  private final List<StorageEngine> engines = new ArrayList<>();
  private LastWriteWinsStore one;
  private LastWriteWinsStore other;

  @BeforeEach
  void open() {
    one = open("one");
    other = open("other");
  }

  @AfterEach
  void close() {
    engines.forEach(StorageEngine::close);
  }

  private LastWriteWinsStore open(String name) {
    StorageEngine engine = Stores.engine(directory.resolve(name));
    engines.add(engine);
    LastWriteWinsStore store = LastWriteWinsStore.open(engine, Durability.BUFFERED);
    store.pages().computeDigest();
    return store;
  }

  private static ValueHeader at(long time, long expiresAtMillis) {
    return new ValueHeader(time, 1, time, expiresAtMillis);
  }

  private static Cell put(String key, long time, String value) {
    return Cell.put(KEYSPACE, utf8(key), at(time, ValueHeader.NEVER), utf8(value));
  }

  private static Cell removal(String key, long time) {
    return Cell.removal(KEYSPACE, utf8(key), at(time, ValueHeader.NEVER));
  }

  private static String get(LastWriteWinsStore store, String key, long now) {
    Response.Found found =
        (Response.Found) store.read(new Query.Get(KEYSPACE, utf8(key)), now, () -> false);
    return found.entry() == null ? "" : found.entry().value().toUtf8();
  }

  private static List<String> entries(LastWriteWinsStore store) {
    Query all = new Query.ReadPage(KEYSPACE, Scan.all());
    return ((Response.Page) store.read(all, HOUR, () -> false))
        .entries().stream().map(Object::toString).toList();
  }

  /** Copies the writes that {@code into} lacks, and returns their number. */
  private static int pull(LastWriteWinsStore into, LastWriteWinsStore from, int maxBytes) {
    return pull(into, from, maxBytes, Scope.ALL);
  }

  private static int pull(
      LastWriteWinsStore into, LastWriteWinsStore from, int maxBytes, Scope scope) {
    long[] localSums = into.pages().sums();
    long[] remoteSums = from.pages().sums();
    BitSet different = new BitSet();
    for (int i = 0; i < localSums.length; i++) {
      different.set(i, localSums[i] != remoteSums[i]);
    }
    int taken = 0;
    for (Position next = ContentPages.BEGIN; next != null; ) {
      Summary summary = into.pages().summary(next, different, 17, HOUR, scope);
      Page page = from.pages().missing(summary, different, 17, HOUR, maxBytes);
      into.merge(page.cells());
      taken += page.cells().size();
      next = page.next();
    }
    return taken;
  }

  @Test
  void expiryIndexCleanupRemovesRecordsOfOverwrittenKeysAndDroppedKeyspaces() {
    ValueHeader expiring = at(SECOND, 600_000);
    for (int i = 0; i < 3_000; i++) {
      one.merge(List.of(Cell.put(KEYSPACE, utf8("k" + i), expiring, utf8("v"))));
      one.merge(List.of(put("k" + i, SECOND + 1, "without expiry")));
    }
    one.merge(
        List.of(
            Cell.put(KEYSPACE, utf8("live"), expiring, utf8("v")),
            removal("deleted", SECOND),
            Cell.put(9, utf8("later"), expiring, utf8("v")),
            Cell.put(9, utf8("due"), at(SECOND, 1_500), utf8("v"))));
    one.beginDrops(keyspace -> keyspace == 9);
    one.finishDrops();

    assertThat(one.sweep(2 * SECOND)).isFalse();
    assertThat(KeyspaceStateMachineTest.content(engines.get(0)))
        .filteredOn(row -> row.startsWith("d0 "))
        .hasSize(1);
    assertThat(engines.get(0).tableNames()).doesNotContain("d9");
  }

  @Test
  void latestWriteWinsRegardlessOfMergeOrder() {
    Random random = new Random(Seeds.next("merged writes"));
    List<Cell> writes = new ArrayList<>();
    for (int i = 1; i <= 500; i++) {
      String key = "k" + random.nextInt(50);
      writes.add(random.nextInt(4) == 0 ? removal(key, i) : put(key, i, "v" + i));
    }
    one.merge(writes);
    Collections.shuffle(writes, random);
    for (int from = 0; from < writes.size(); ) {
      int to = Math.min(writes.size(), from + 1 + random.nextInt(20));
      other.merge(writes.subList(from, to));
      from = to;
    }
    assertThat(entries(other)).isEqualTo(entries(one)).isNotEmpty();
    assertThat(other.pages().sums()).isEqualTo(one.pages().sums());
    assertThat(one.merge(writes)).isZero();
  }

  @Test
  void antiEntropyTransfersExactlyTheMissingWrites() {
    List<Cell> writes = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      writes.add(put("key" + i, 10 + i, "value" + i));
    }
    one.merge(writes);
    other.merge(writes.subList(0, 19_000));
    other.merge(List.of(put("only here", 5, "x")));
    one.merge(List.of(removal("key5", SECOND)));
    assertThat(pull(other, one, 5_000)).isEqualTo(1_001);
    assertThat(pull(one, other, 5_000)).isEqualTo(1);
    assertThat(entries(other)).isEqualTo(entries(one));
    assertThat(one.pages().sums()).isEqualTo(other.pages().sums());
    assertThat(pull(open("empty"), one, 1 << 20)).isEqualTo(20_001);
  }

  @Test
  void antiEntropyDigestRecomputedAfterARestartIncludesWritesSinceTheRestart() {
    one.merge(List.of(put("a", 1, "x"), put("b", 2, "x"), removal("a", 3)));
    long[] before = one.pages().sums();
    engines.remove(0).close();
    StorageEngine engine = Stores.engine(directory.resolve("one"));
    engines.add(engine);
    one = LastWriteWinsStore.open(engine, Durability.BUFFERED);
    assertThat(one.pages().sums()).isNull();
    one.merge(List.of(put("b", 5, "y")));
    one.pages().computeDigest();
    other.merge(List.of(put("b", 5, "y")));
    assertThat(one.pages().sums()).isEqualTo(other.pages().sums()).isNotEqualTo(before);
  }

  @Test
  void expiredEntryStaysAsATombstoneUntilAllReplicasHaveSynced() {
    long expiry = HybridLogicalClock.millis(10 * SECOND);
    Bytes key = utf8("a");
    one.merge(List.of(Cell.put(KEYSPACE, key, at(SECOND, expiry), utf8("x"))));
    assertThat(get(one, "a", 9 * SECOND)).isEqualTo("x");
    assertThat(get(one, "a", 10 * SECOND)).isEmpty();
    one.sweep(11 * SECOND);
    assertThat(one.find(KEYSPACE, key)).isNotNull();
    one.merge(List.of(put("a", 500, "older")));
    assertThat(get(one, "a", 12 * SECOND)).isEmpty();
    one.purge(10 * SECOND, true);
    assertThat(one.find(KEYSPACE, key)).as("a deletion counts from the expiry").isNotNull();
    assertThat(one.purge(11 * SECOND, true)).isFalse();
    assertThat(one.find(KEYSPACE, key)).isNull();
  }

  private void reopenOne() {
    one.pages().close();
    engines.remove(0).close();
    StorageEngine engine = Stores.engine(directory.resolve("one"));
    engines.add(0, engine);
    one = LastWriteWinsStore.open(engine, Durability.BUFFERED);
  }

  @Test
  void purgedAndSharedTimesSurviveARestartAndSoDoTombstonesToPurge() {
    one.merge(List.of(removal("a", SECOND), removal("b", HOUR)));
    one.recordReplicated(2 * SECOND);
    one.purge(HOUR, true);

    reopenOne();

    assertThat(one.isOfEarlierRelease()).isFalse();
    assertThat(one.purgedUntil()).isEqualTo(SECOND + 1);
    assertThat(one.replicatedUntil()).isEqualTo(2 * SECOND);
    assertThat(one.contains(KEYSPACE, utf8("b"))).isTrue();
    one.purge(2 * HOUR, true);
    assertThat(one.contains(KEYSPACE, utf8("b"))).isFalse();
  }

  @Test
  void recordOfAnEarlierReleaseKeepsItsPositionAndClaimsNoTimes() {
    ByteBuffer fields = ByteBuffer.allocate(2 * Long.BYTES).putLong(HOUR).putLong(7);
    StorageEngine engine = engines.get(0);
    engine.put(
        engine.table(MetaRecord.TABLE),
        ClockRecord.KEY,
        MetaRecord.seal(ClockRecord.KEY, fields),
        Durability.SYNC);

    reopenOne();

    assertThat(one.isOfEarlierRelease()).isTrue();
    assertThat(List.of(one.latest(), one.position(), one.replicatedUntil()))
        .containsExactly(HOUR, 7L, 0L);
  }

  @Test
  void replicaWithoutRoomIsSentOnlyWritesOfTheKeysThatItHolds() {
    List<Cell> held = List.of(put("deleted", 1, "x"), put("overwritten", 1, "x"));
    other.merge(held);
    one.merge(List.of(removal("deleted", 2), put("overwritten", 2, "y"), removal("never held", 2)));
    one.merge(IntStream.range(0, 9_000).mapToObj(i -> put("new" + i, 2, "x")).toList());

    assertThat(pull(other, one, 5_000, Scope.DELETIONS)).isEqualTo(1);
    assertThat(get(other, "deleted", HOUR)).isEmpty();
    assertThat(pull(other, one, 5_000, Scope.HELD_KEYS)).isEqualTo(1);
    assertThat(get(other, "overwritten", HOUR)).isEqualTo("y");
  }

  @Test
  void rangeTombstoneDeletesOlderStoredAndArrivingWritesUntilItIsPurged() {
    one.merge(IntStream.range(0, 2_500).mapToObj(i -> put("a" + i, 1, "x")).toList());
    one.merge(List.of(put("a-later", HOUR, "x"), put("b", 1, "x")));
    KeyRange range = KeyRange.prefix(utf8("a"));
    one.merge(List.of(new RangeTombstone(KEYSPACE, range, at(SECOND, ValueHeader.NEVER)).cell()));
    reopenOne();

    long[] winners = new long[1];
    one.mergeAll(List.of(List.of(put("a-arriving", 2, "x"))), winners);
    while (one.sweep(HOUR)) {
      assertThat(one.rangeTombstones()).isEqualTo(1);
    }

    assertThat(winners).containsExactly(SECOND);
    assertThat(entries(one)).hasSize(2);
    assertThat(get(one, "a-later", HOUR) + get(one, "b", HOUR)).isEqualTo("xx");
    one.purge(HOUR, true);
    assertThat(one.rangeTombstones()).isZero();
    assertThat(one.purgedUntil()).isGreaterThan(SECOND);
  }

  @Test
  void droppingAKeyspaceRemovesItsEntriesAndResetsTheDigest() {
    one.merge(List.of(put("a", 1, "x")));
    one.beginDrops(keyspace -> keyspace == KEYSPACE);
    one.finishDrops();
    assertThat(entries(one)).isEmpty();
    assertThat(one.pages().sums()).isEqualTo(other.pages().sums());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void mergesAndSweepsDuringADropLeaveTheDigestRight(boolean wasDigestIncomplete) {
    one.merge(List.of(Cell.put(9, utf8("due"), at(SECOND, 1_500), utf8("v")), put("a", 1, "x")));
    if (wasDigestIncomplete) {
      one.rebuildDigest();
    }

    one.beginDrops(keyspace -> keyspace == 9);
    one.merge(List.of(put("b", 2, "y")));
    one.sweep(2 * SECOND);
    assertThat(one.pages().sums()).isNull();
    assertThat(one.find(9, utf8("due")).isTombstone()).isFalse();
    assertThat(one.pages().since(0, ContentPages.BEGIN, 1 << 20).cells()).hasSize(2);
    one.finishDrops();
    one.pages().computeDigest();

    other.merge(List.of(put("a", 1, "x"), put("b", 2, "y")));
    assertThat(one.pages().sums()).isEqualTo(other.pages().sums());
    assertThat(engines.get(0).tableNames()).doesNotContain("d9");
  }

  @Test
  void lastWriteWinsMergeReportsAConflictForATimestampTieButNotForADuplicate() {
    Cell put = put("k", SECOND, "v");
    long[] winners = new long[3];
    one.mergeAll(List.of(List.of(put), List.of(put), List.of(removal("k", SECOND))), winners);
    assertThat(winners).containsExactly(0, 0, SECOND);
  }

  @Test
  void loggedWriteThatExceedsAnEngineBatchIsMergedWhole() {
    ValueHeader stamp = new ValueHeader(HOUR, 0, HOUR, ValueHeader.NEVER);
    List<Cell> removals =
        IntStream.range(0, 23_000)
            .mapToObj(i -> Cell.removal(KEYSPACE, utf8("%480s".formatted(i)), stamp))
            .toList();

    assertThat(one.merge(removals)).isEqualTo(removals.size());

    assertThat(removals).allMatch(cell -> cell.equals(one.find(KEYSPACE, cell.key())));
  }

  @Test
  void lateDeletionsWaitForTheirOwnConfirmationAndHoldUpNoOthers() {
    one.merge(List.of(removal("timely", 20 * SECOND)));
    one.lateDeletions().advance(HOUR, 0);
    one.merge(
        IntStream.range(0, 3_000)
            .mapToObj(i -> removal("late-" + i, SECOND + (i % 2 == 0 ? i : -i)))
            .toList());

    purgeAll(HOUR);
    assertThat(one.purgedTombstones()).isEqualTo(1);
    assertThat(one.find(KEYSPACE, utf8("timely"))).isNull();

    purgeAll(HOUR + SECOND);
    assertThat(one.purgedTombstones()).isEqualTo(3_001);
  }

  private void purgeAll(long settled) {
    one.lateDeletions().advance(2 * HOUR, settled);
    for (int steps = 0; one.purge(settled, true); steps++) {
      assertThat(steps).isLessThan(20);
    }
  }
}
