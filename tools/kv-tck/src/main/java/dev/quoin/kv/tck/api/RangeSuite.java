package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests operations on key ranges. */
abstract class RangeSuite extends KvSuite {
  /** More keys than any store deletes in one step. */
  private static final int MANY = 9_000;

  RangeSuite(KvTck subject) {
    super(subject);
  }

  private List<Bytes> keys(Scan scan) {
    List<Bytes> keys = new ArrayList<>();
    new ScanIterator(users, scan).forEachRemaining(entry -> keys.add(entry.key()));
    return keys;
  }

  private static List<Bytes> keysFrom(int from, int to) {
    List<Bytes> keys = new ArrayList<>();
    for (int i = from; i < to; i++) {
      keys.add(key(i));
    }
    return keys;
  }

  @Test
  void paginatedScanReturnsAllKeysInOrderBothForwardAndInReverse() {
    fill(1000);
    List<Bytes> expected = keysFrom(100, 900);
    List<Bytes> reversed = new ArrayList<>(expected);
    Collections.reverse(reversed);
    Scan scan = Scan.range(KeyRange.of(key(100), key(900))).pageBytes(500);
    assertThat(keys(scan)).isEqualTo(expected);
    assertThat(keys(scan.reversed())).isEqualTo(reversed);
  }

  @Test
  void scanPagesAreBoundedByBytesAndHoldAtLeastOneEntry() {
    fill(100);
    Page page = users.scan(Scan.all().pageBytes(100));
    assertThat(page.entries()).hasSizeBetween(5, 20);
    assertThat(page.next()).isNotNull();
    assertThat(users.scan(Scan.all().pageBytes(1)).entries()).hasSize(1);
    assertThat(users.scan(Scan.all()).next()).isNull();
    assertThat(users.scan(Scan.all()).entries()).hasSize(100);
  }

  @Test
  void aScanLimitAppliesAcrossPages() {
    fill(100);
    assertThat(keys(Scan.all().pageBytes(50).limit(33))).isEqualTo(keysFrom(0, 33));
    assertThat(keys(Scan.all().pageBytes(50).limit(3).reversed()))
        .containsExactly(key(99), key(98), key(97));
    assertThat(users.scan(Scan.all().limit(0))).isEqualTo(new Page(List.of(), null));
  }

  @Test
  void scanCountAndDeleteRangeFindNothingInAnEmptyRange() {
    fill(10);
    KeyRange empty = KeyRange.of(key(5), key(5));
    KeyRange backwards = KeyRange.of(key(7), key(3));
    for (KeyRange range : List.of(empty, backwards)) {
      assertThat(users.scan(Scan.range(range))).isEqualTo(new Page(List.of(), null));
      assertThat(users.count(range)).isZero();
      assertThat(users.deleteRange(range)).isZero();
    }
    assertThat(users.count(KeyRange.all())).isEqualTo(10);
  }

  @Test
  void scanReturnsExactlyTheMatchingKeysForEachKindOfKeyRange() {
    fill(20);
    users.put(utf8("a"), utf8("1"));
    users.put(utf8("z"), utf8("1"));
    assertThat(keys(Scan.prefix(utf8("k0001")))).isEqualTo(keysFrom(10, 20));
    assertThat(keys(Scan.range(KeyRange.lessThan(key(1))))).containsExactly(utf8("a"), key(0));
    assertThat(keys(Scan.range(KeyRange.atLeast(key(19))))).containsExactly(key(19), utf8("z"));
    assertThat(keys(Scan.range(KeyRange.single(key(4))))).containsExactly(key(4));
  }

  @Test
  void keysOnlyScansHaveVersionsAndNoValues() {
    Version version = users.put(utf8("a"), utf8("1"));
    assertThat(users.scan(Scan.all().keysOnly()).entries())
        .containsExactly(new Entry(utf8("a"), Bytes.EMPTY, version));
  }

  @Test
  void countReturnsTheNumberOfEntriesInARange() {
    fill(50);
    assertThat(users.count(KeyRange.all())).isEqualTo(50);
    assertThat(users.count(KeyRange.of(key(10), key(20)))).isEqualTo(10);
  }

  @Test
  void deleteRangeRemovesSmallAndLargeRangesAndReturnsTheCount() {
    fill(MANY);
    assertThat(users.deleteRange(KeyRange.of(key(10), key(20)))).isEqualTo(10);
    assertThat(users.deleteRange(KeyRange.of(key(10), key(20)))).isZero();
    assertThat(users.deleteRange(KeyRange.all())).isEqualTo(MANY - 10);
    assertThat(users.count(KeyRange.all())).isZero();
  }
}
