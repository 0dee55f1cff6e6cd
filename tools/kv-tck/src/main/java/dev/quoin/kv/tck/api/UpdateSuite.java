package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests expiry and read-modify-write operations. Skipped if the store supports neither. */
abstract class UpdateSuite extends KvSuite {
  private static final Bytes A = utf8("a");
  private static final Bytes B = utf8("b");
  private static final Duration LONG = Duration.ofHours(1);

  UpdateSuite(KvTck subject) {
    super(subject);
  }

  @BeforeEach
  void skipIfUnsupported() {
    assumeUpdates();
  }

  private String value(Bytes key) {
    return users.get(key).orElseThrow().value().toUtf8();
  }

  @Test
  void anExpiredEntryIsAbsentForEveryOperation() {
    Version gone = users.put(A, utf8("1"), PutOptions.ALWAYS.expiresAt(Instant.EPOCH));
    users.put(B, utf8("2"));
    assertThat(users.get(A)).isEmpty();
    assertThat(users.getAll(List.of(A, B))).containsOnlyKeys(B);
    assertThat(users.scan(Scan.all()).entries()).extracting(Entry::key).containsExactly(B);
    assertThat(users.count(KeyRange.all())).isOne();
    assertThat(users.expiry(A)).isEmpty();
    assertThat(users.expire(A, Expiry.NEVER)).isFalse();
    assertThat(users.delete(A)).isFalse();
    users.put(A, utf8("1"), PutOptions.ALWAYS.expiresAt(Instant.EPOCH));
    assertThat(users.compareAndSet(A, gone, utf8("3"))).isEmpty();
    refused(ErrorCode.CONDITION_FAILED, () -> users.delete(A, DeleteOptions.ifVersion(gone)));
    assertThat(users.deleteRange(KeyRange.all())).isOne();
    users.put(A, utf8("7"), PutOptions.ALWAYS.expiresAt(Instant.EPOCH));
    assertThat(users.increment(A, 1)).isOne();
    users.put(A, utf8("7"), PutOptions.ALWAYS.expiresAt(Instant.EPOCH));
    assertThat(users.putIfAbsent(A, utf8("4"))).isPresent();
    assertThat(value(A)).isEqualTo("4");
    assertThat(users.expiry(A)).isEmpty();
  }

  @Test
  void getAndPutAndGetAndDeleteReturnThePreviousEntry() {
    assumeSupported(() -> assertThat(users.getAndDelete(A)).isEmpty());
    assertThat(users.getAndPut(A, utf8("1"), Expiry.after(LONG))).isEmpty();
    Entry first = users.get(A).orElseThrow();

    assertThat(users.getAndPut(A, utf8("2"), Expiry.KEPT)).contains(first);
    assertThat(users.expiry(A)).isPresent();
    assertThat(users.async().getAndPut(A, utf8("3"), Expiry.NEVER).join().map(Entry::value))
        .contains(utf8("2"));
    assertThat(users.expiry(A)).isEmpty();
    assertThat(users.async().getAndDelete(A).join().map(Entry::value)).contains(utf8("3"));
    assertThat(users.get(A)).isEmpty();

    users.put(A, utf8("4"), PutOptions.ALWAYS.expiresAt(Instant.EPOCH));
    assertThat(users.getAndDelete(A)).isEmpty();
  }

  @Test
  void concurrentCallsOfGetAndPutReturnEachValueOnce() {
    assumeSupported(() -> users.getAndPut(A, utf8("0"), Expiry.NEVER));
    List<Bytes> written = new ArrayList<>(List.of(utf8("0")));
    List<CompletableFuture<Optional<Entry>>> calls = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      written.add(utf8("" + i));
      calls.add(users.async().getAndPut(A, written.get(i), Expiry.NEVER));
    }

    List<Bytes> returned = new ArrayList<>();
    calls.forEach(call -> returned.add(call.join().orElseThrow().value()));
    returned.add(users.getAndDelete(A).orElseThrow().value());
    assertThat(returned).containsExactlyInAnyOrderElementsOf(written);
  }

  @Test
  void anEntryExpiresAfterItsTimeToLive() throws Exception {
    users.put(A, utf8("1"), PutOptions.ifAbsent().expiresAfter(Duration.ofMillis(1)));
    Awaits.until("the entry to expire", () -> users.get(A).isEmpty());
  }

  @Test
  void putReplacesTheExpiryUnlessAskedToKeepIt() {
    Instant before = Instant.now();
    users.put(A, utf8("1"), PutOptions.ALWAYS.expiresAfter(LONG));
    Instant expiry = users.expiry(A).orElseThrow();
    // Allow for clock skew between nodes.
    assertThat(expiry)
        .isBetween(before.plus(LONG).minusSeconds(60), before.plus(LONG.multipliedBy(2)));
    users.put(A, utf8("2"), PutOptions.ALWAYS.expires(Expiry.KEPT));
    assertThat(users.expiry(A)).contains(expiry);
    users.put(A, utf8("3"));
    assertThat(users.expiry(A)).isEmpty();
    users.put(B, utf8("1"), PutOptions.ALWAYS.expires(Expiry.KEPT));
    assertThat(users.expiry(B)).isEmpty();
  }

  @Test
  void batchDeletesAKeyThatItCreatedWithAKeptExpiry() {
    assumeSupported(() -> users.batch(Batch.builder().put(A, A, Expiry.KEPT).delete(A).build()));
    assertThat(users.get(A)).isEmpty();
  }

  @Test
  void expireChangesTheExpiryAndTheVersion() {
    Version first = users.put(A, utf8("1"));
    Instant moment = Instant.ofEpochMilli(Instant.now().plus(LONG).toEpochMilli());
    assertThat(users.expire(A, Expiry.at(moment))).isTrue();
    assertThat(users.expiry(A)).contains(moment);
    assertThat(users.get(A).orElseThrow().version()).isGreaterThan(first);
    assertThat(users.expire(A, Expiry.NEVER)).isTrue();
    assertThat(users.expiry(A)).isEmpty();
    assertThat(users.expire(A, Expiry.at(Instant.EPOCH))).isTrue();
    assertThat(users.get(A)).isEmpty();
    assertThat(users.expire(B, Expiry.after(LONG))).isFalse();
    assertThat(users.get(B)).isEmpty();
  }

  @Test
  void incrementStartsAtZeroAndStoresDecimalText() {
    assertThat(users.increment(A, 5)).isEqualTo(5);
    assertThat(users.increment(A, -7)).isEqualTo(-2);
    assertThat(value(A)).isEqualTo("-2");
    users.put(A, utf8("" + Long.MAX_VALUE), PutOptions.ALWAYS.expiresAfter(LONG));
    refused(ErrorCode.TOO_LARGE, () -> users.increment(A, 1));
    assertThat(users.increment(A, -1)).isEqualTo(Long.MAX_VALUE - 1);
    assertThat(users.expiry(A)).isPresent();
    for (String other : List.of("", "x", "1.5", "+1", "01", " 1", "-0", "9223372036854775808")) {
      users.put(B, utf8(other));
      refused(ErrorCode.CONDITION_FAILED, () -> users.increment(B, 1));
      assertThat(value(B)).isEqualTo(other);
    }
  }

  @Test
  void concurrentIncrementsAreAtomic() {
    List<CompletableFuture<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      sums.add(users.async().increment(A, 1));
    }
    assertThat(sums.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
    assertThat(value(A)).isEqualTo("300");
  }

  @Test
  void appendExtendsTheValueUpToTheSizeLimitAndKeepsTheExpiry() {
    assertThat(users.append(A, utf8("one"))).isEqualTo(3);
    users.expire(A, Expiry.after(LONG));
    assertThat(users.append(A, utf8(" two"))).isEqualTo(7);
    assertThat(value(A)).isEqualTo("one two");
    assertThat(users.expiry(A)).isPresent();
    users.put(A, Bytes.copyOf(new byte[1 << 20]));
    refused(ErrorCode.TOO_LARGE, () -> users.append(A, utf8("x")));
    assertThat(users.get(A).orElseThrow().value().length()).isEqualTo(1 << 20);
  }

  @Test
  void asyncAppendIncrementAndExpireCallsReturnTheirResults() {
    assertThat(users.async().append(A, utf8("4")).join()).isOne();
    assertThat(users.async().increment(A, 1).join()).isEqualTo(5);
    assertThat(users.async().expire(A, Expiry.after(LONG)).join()).isTrue();
    assertThat(users.async().expiry(A).join()).isPresent();
  }

  @Test
  void incrementAppendAndExpiryOperationsRefuseAnEmptyKey() {
    refused(ErrorCode.INVALID_ARGUMENT, () -> users.increment(Bytes.EMPTY, 1));
    refused(ErrorCode.INVALID_ARGUMENT, () -> users.append(Bytes.EMPTY, A));
    refused(ErrorCode.INVALID_ARGUMENT, () -> users.expire(Bytes.EMPTY, Expiry.NEVER));
    refused(ErrorCode.INVALID_ARGUMENT, () -> users.expiry(Bytes.EMPTY));
    assertThatThrownBy(() -> Expiry.after(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
