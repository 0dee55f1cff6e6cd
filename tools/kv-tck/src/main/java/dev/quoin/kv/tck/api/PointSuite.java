package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests single-key operations and batches. */
abstract class PointSuite extends KvSuite {
  PointSuite(KvTck subject) {
    super(subject);
  }

  @Test
  void aPutIsVisibleAtEveryConsistencyLevel() {
    Version version = users.put(utf8("a"), utf8("Alice"));
    Entry entry = new Entry(utf8("a"), utf8("Alice"), version);
    assertThat(users.get(utf8("a"))).contains(entry);
    for (Consistency level : subject.consistencies()) {
      assertThat(users.get(utf8("a"), ReadOptions.of(level))).contains(entry);
    }
    assertThat(users.get(utf8("b"))).isEmpty();
  }

  @Test
  void keyspaceStoresAnEmptyValueAsAnOrdinaryEntry() {
    Version first = users.put(utf8("a"), utf8("1"));
    Version second = users.put(utf8("a"), Bytes.EMPTY);
    assertThat(second).isGreaterThan(first);
    assertThat(users.get(utf8("a"))).contains(new Entry(utf8("a"), Bytes.EMPTY, second));
  }

  @Test
  void keysAndValuesMayContainAnyByte() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    Bytes bytes = Bytes.copyOf(all);
    Version version = users.put(bytes, bytes);
    assertThat(users.get(bytes)).contains(new Entry(bytes, bytes, version));
    assertThat(users.scan(Scan.all()).entries()).containsExactly(new Entry(bytes, bytes, version));
  }

  @Test
  void keyspacesAreCreatedByTheFirstWriteAndIsolated() {
    Keyspace other = kv.keyspace("other");
    assertThat(other.get(utf8("a"))).isEmpty();
    assertThat(other.getAll(List.of(utf8("a")))).isEmpty();
    assertThat(other.scan(Scan.all()).entries()).isEmpty();
    assertThat(other.count(KeyRange.all())).isZero();
    assertThat(other.deleteRange(KeyRange.all())).isZero();
    assertThat(other.delete(utf8("a"))).isFalse();
    assertThat(kv.keyspaces()).doesNotContain("other", "users");
    other.put(utf8("a"), utf8("1"));
    users.put(utf8("a"), utf8("2"));
    assertThat(kv.keyspaces()).containsSubsequence("other", "users");
    assertThat(other.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("1"));
    assertThat(users.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("2"));
    assertThat(other.name()).isEqualTo("other");
  }

  @Test
  void putIfAbsentWritesOnlyAbsentKeys() {
    Optional<Version> first = users.putIfAbsent(utf8("a"), utf8("1"));
    assertThat(first).isPresent();
    assertThat(users.putIfAbsent(utf8("a"), utf8("2"))).isEmpty();
    assertThat(users.get(utf8("a"))).contains(new Entry(utf8("a"), utf8("1"), first.orElseThrow()));
    users.put(utf8("n"), utf8("7"), PutOptions.ifAbsent());
    refused(
        ErrorCode.CONDITION_FAILED, () -> users.put(utf8("n"), utf8("8"), PutOptions.ifAbsent()));
    assertThat(users.get(utf8("n")).orElseThrow().value()).isEqualTo(utf8("7"));
  }

  @Test
  void compareAndSetWritesOnlyIfTheKeyHasTheExpectedVersion() {
    Version first = users.put(utf8("a"), utf8("1"));
    Optional<Version> second = users.compareAndSet(utf8("a"), first, utf8("2"));
    assertThat(second.orElseThrow()).isGreaterThan(first);
    assertThat(users.compareAndSet(utf8("a"), first, utf8("3"))).isEmpty();
    assertThat(users.compareAndSet(utf8("b"), first, utf8("3"))).isEmpty();
    assertThat(users.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("2"));
  }

  @Test
  void failedConditionalWriteNamesTheKeyAndTheConflictingVersionInItsMessage() {
    Version first = users.put(utf8("a"), utf8("1"));
    Version second = users.put(utf8("a"), utf8("2"), PutOptions.ifVersion(first));
    assertThat(
            refused(
                ErrorCode.CONDITION_FAILED,
                () -> users.put(utf8("a"), utf8("3"), PutOptions.ifVersion(first))))
        .hasMessageContainingAll("keyspace users, key a", "version " + second, "version " + first);
    assertThat(
            refused(
                ErrorCode.CONDITION_FAILED,
                () -> users.put(utf8("a"), utf8("3"), PutOptions.ifAbsent())))
        .hasMessageContainingAll("keyspace users, key a", "version " + second);
    assertThat(
            refused(
                ErrorCode.CONDITION_FAILED,
                () -> users.delete(utf8("b"), DeleteOptions.ifVersion(first))))
        .hasMessageContainingAll("keyspace users, key b", "version " + first);
    assertThat(users.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("2"));
  }

  @Test
  void deleteReturnsWhetherTheEntryExisted() {
    Version version = users.put(utf8("a"), utf8("1"));
    assertThat(users.delete(utf8("b"))).isFalse();
    refused(
        ErrorCode.CONDITION_FAILED,
        () -> users.delete(utf8("a"), DeleteOptions.ifVersion(new Version(1L << 60, 0))));
    assertThat(users.delete(utf8("a"), DeleteOptions.ifVersion(version))).isTrue();
    assertThat(users.delete(utf8("a"))).isFalse();
    assertThat(users.get(utf8("a"))).isEmpty();
  }

  @Test
  void keyThatIsDeletedAndPutAgainGetsAHigherVersion() {
    Version first = users.put(utf8("a"), utf8("1"));
    users.delete(utf8("a"));
    Version second = users.put(utf8("a"), utf8("1"));
    assertThat(second).isGreaterThan(first);
    assertThat(users.compareAndSet(utf8("a"), first, utf8("2"))).isEmpty();
  }

  @Test
  void getAllReturnsPresentKeysInRequestOrder() {
    fill(10);
    assertThat(users.getAll(List.of(key(7), utf8("x"), key(3), key(9))).keySet())
        .containsExactly(key(7), key(3), key(9));
    assertThat(users.getAll(List.of())).isEmpty();
    assertThat(users.getAll(List.of(key(1))).get(key(1)))
        .isEqualTo(users.get(key(1)).orElseThrow());
  }

  @Test
  void batchGivesAllItsEntriesTheSameVersionAndKeepsTheLastWriteToEachKey() {
    users.put(utf8("c"), utf8("old"));
    Version version =
        users.batch(
            Batch.builder()
                .put(utf8("a"), utf8("1"))
                .put(utf8("b"), utf8("2"))
                .put(utf8("a"), utf8("3"))
                .delete(utf8("c"))
                .build());
    assertThat(users.scan(Scan.all()).entries())
        .containsExactly(
            new Entry(utf8("a"), utf8("3"), version), new Entry(utf8("b"), utf8("2"), version));
    assertThat(users.batch(Batch.builder().build())).isGreaterThan(version);
  }
}
