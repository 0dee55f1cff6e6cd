package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the error codes and messages of rejected calls. */
abstract class RefusalSuite extends KvSuite {
  private static final Bytes A = utf8("a");

  RefusalSuite(KvTck subject) {
    super(subject);
  }

  @Test
  void invalidKeyspaceNamesFailWithAnInvalidArgumentError() {
    for (String name : List.of("", ".a", "-a", "a b", "é", "a".repeat(65), "a/b")) {
      assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> kv.keyspace(name)))
          .hasMessageStartingWith("keyspace: \"" + name + "\" (expected: ");
    }
    for (String name : List.of("_", "A.b-c_9", "a".repeat(64))) {
      assertThat(kv.keyspace(name).name()).isEqualTo(name);
    }
  }

  @Test
  void emptyKeysFailWithAnInvalidArgumentError() {
    List<ThrowingCallable> calls =
        List.of(
            () -> users.get(Bytes.EMPTY),
            () -> users.put(Bytes.EMPTY, A),
            () -> users.putIfAbsent(Bytes.EMPTY, A),
            () -> users.batch(Batch.builder().put(Bytes.EMPTY, A).build()));
    users.put(A, A);
    for (ThrowingCallable call : calls) {
      assertThat(refused(ErrorCode.INVALID_ARGUMENT, call))
          .hasMessageContaining("keyspace users: empty key (expected: >= 1 byte)");
    }
    refused(ErrorCode.INVALID_ARGUMENT, () -> users.delete(Bytes.EMPTY));
    assertThat(users.count(KeyRange.all())).isEqualTo(1);
  }

  @Test
  void oversizedKeysFailInAKeyspaceThatDoesNotExist() {
    Bytes longKey = Bytes.copyOf(new byte[481]);
    refused(ErrorCode.TOO_LARGE, () -> users.get(longKey));
    refused(ErrorCode.TOO_LARGE, () -> users.getAll(List.of(longKey)));
    refused(ErrorCode.TOO_LARGE, () -> users.delete(longKey));
  }

  @Test
  void oversizedKeysAndValuesFailWithATooLargeError() {
    Bytes longKey = Bytes.copyOf(new byte[481]);
    Bytes longValue = Bytes.copyOf(new byte[(1 << 20) + 1]);
    users.put(utf8("there"), A);
    List<ThrowingCallable> calls =
        List.of(
            () -> users.put(longKey, A),
            () -> users.put(A, longValue),
            () -> users.putIfAbsent(A, longValue),
            () -> users.batch(Batch.builder().put(A, A).put(A, longValue).build()),
            () -> users.batch(Batch.builder().put(A, A).delete(longKey).build()),
            () -> users.get(longKey),
            () -> users.getAll(List.of(longKey)));
    for (ThrowingCallable call : calls) {
      assertThat(refused(ErrorCode.TOO_LARGE, call)).hasMessageContaining("expected: <= ");
    }
    assertThat(users.count(KeyRange.all())).isEqualTo(1);
    users.put(Bytes.copyOf(new byte[480]), Bytes.copyOf(new byte[1 << 20]));
    assertThat(users.get(Bytes.copyOf(new byte[480])).orElseThrow().value().length())
        .isEqualTo(1 << 20);
  }

  @Test
  void nonPositiveTimeoutsFailWithAnInvalidArgumentError() {
    assertThat(users.timeout()).isPositive();
    assertThat(users.withTimeout(Duration.ofDays(1_000_000)).put(A, A)).isNotNull();
    assertThat(users.withTimeout(Duration.ofMillis(5)).timeout()).isEqualTo(Duration.ofMillis(5));
    assertThat(users.withTimeout(Duration.ofMillis(5)).name()).isEqualTo("users");
    for (Duration none : List.of(Duration.ZERO, Duration.ofSeconds(-1))) {
      assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> users.withTimeout(none)))
          .hasMessage("timeout: " + none + " (expected: > 0)");
    }
  }

  @Test
  void everyCallOnAClosedStoreFailsWithAClosedError() {
    users.put(A, A);
    kv.close();
    kv.close();
    List<ThrowingCallable> calls =
        List.of(
            () -> users.get(A),
            () -> users.getAll(List.of(A)),
            () -> users.put(A, A),
            () -> users.putIfAbsent(A, A),
            () -> users.delete(A),
            () -> users.deleteRange(KeyRange.all()),
            () -> users.batch(Batch.builder().build()),
            () -> users.scan(Scan.all()),
            () -> users.count(KeyRange.all()),
            () -> kv.keyspace("x"),
            () -> kv.keyspaces());
    for (ThrowingCallable call : calls) {
      assertThat(refused(ErrorCode.CLOSED, call)).hasMessageContaining("closed");
    }
  }
}
