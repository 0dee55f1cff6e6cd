package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests behavior of an embedded store beyond the API contract of {@link EmbeddedKvTckTest}. */
class EmbeddedKvTest {
  @TempDir Path directory;

  private StorageEngine engine;
  private EmbeddedKv kv;
  private Keyspace users;

  @BeforeEach
  void open() {
    engine = Stores.engine(directory.resolve("e"));
    kv = EmbeddedKv.open(engine);
    users = kv.keyspace("users");
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void keyspacesAreCreatedByTheFirstWriteAndSurviveReopening() {
    assertThat(kv.keyspaces()).isEmpty();
    Keyspace other = kv.keyspace("other");
    assertThat(other.get(utf8("a"))).isEmpty();
    assertThat(other.getAll(List.of(utf8("a")))).isEmpty();
    assertThat(other.scan(Scan.all()).entries()).isEmpty();
    assertThat(other.count(KeyRange.all())).isZero();
    assertThat(other.deleteRange(KeyRange.all())).isZero();
    assertThat(other.delete(utf8("a"))).isFalse();
    assertThat(failureOf(() -> other.get(Bytes.EMPTY)).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(kv.keyspaces()).isEmpty();
    other.put(utf8("a"), utf8("1"));
    users.put(utf8("a"), utf8("2"));
    assertThat(kv.keyspaces()).containsExactly("other", "users");
    assertThat(engine.tableNames()).containsExactly("d1", "d2", "meta");
    kv.close();
    kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")));
    assertThat(kv.keyspaces()).containsExactly("other", "users");
    assertThat(kv.keyspace("users").get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("2"));
    kv.keyspace("third").put(utf8("x"), utf8("y"));
    assertThat(kv.keyspace("third").get(utf8("a"))).isEmpty();
    assertThat(kv.keyspace("other").get(utf8("x"))).isEmpty();
  }

  @Test
  void failedConditionMessageStatesTheActualAndRequiredState() {
    Version first = users.put(utf8("a"), utf8("1"));
    Version second = users.put(utf8("a"), utf8("2"));
    assertThat(failureOf(() -> users.put(utf8("a"), utf8("3"), PutOptions.ifVersion(first))))
        .hasMessage(
            "keyspace users, key a: the entry has version %s, but the write requires version %s"
                .formatted(second, first));
    assertThatThrownBy(() -> users.put(utf8("a"), utf8("3"), PutOptions.ifAbsent()))
        .hasMessageContaining("the entry already exists");
    DeleteOptions wrong = DeleteOptions.ifVersion(new Version(77, 0));
    assertThat(failureOf(() -> kv.keyspace("new").delete(utf8("b"), wrong)))
        .hasMessageContaining("does not exist, but the write requires version 77.0");
  }

  @Test
  void oversizedKeysAndValuesAreRejectedEvenIfTheKeyspaceDoesNotExistYet() {
    Bytes longKey = Bytes.copyOf(new byte[481]);
    Bytes longValue = Bytes.copyOf(new byte[(1 << 20) + 1]);
    Bytes a = utf8("a");
    List<ThrowingCallable> calls =
        List.of(
            () -> users.put(longKey, a),
            () -> users.put(a, longValue),
            () -> users.putIfAbsent(a, longValue),
            () -> users.batch(Batch.builder().put(a, a).put(a, longValue).build()),
            () -> users.batch(Batch.builder().put(a, a).delete(longKey).build()),
            () -> users.get(longKey),
            () -> users.getAll(List.of(longKey)));
    for (ThrowingCallable call : calls) {
      KvException failed = failureOf(call);
      assertThat(failed.code()).isEqualTo(ErrorCode.TOO_LARGE);
      assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      assertThat(failed).hasMessageContaining("expected: <= ");
    }
    assertThat(failureOf(() -> users.put(Bytes.EMPTY, a)).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(users.count(KeyRange.all())).isZero();
    users.put(Bytes.copyOf(new byte[480]), Bytes.copyOf(new byte[1 << 20]));
    assertThat(users.count(KeyRange.all())).isEqualTo(1);
  }

  @Test
  void keyspaceKeepsItsMaxValueSizeAfterReopeningWithOtherOptions() {
    users.put(utf8("a"), utf8("1"));
    kv.close();
    StorageEngine again = Stores.engine(directory.resolve("e"));
    kv = EmbeddedKv.open(again, EmbeddedOptions.defaults().valueLimitBytes(16 << 20));
    Bytes large = Bytes.copyOf(new byte[16 << 20]);
    kv.keyspace("large").put(utf8("a"), large);
    assertThat(kv.keyspace("large").get(utf8("a")).orElseThrow().value()).isEqualTo(large);
    assertThat(failureOf(() -> kv.keyspace("users").put(utf8("a"), large)).code())
        .isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void scanPageEndsNearItsByteLimit() {
    for (int i = 100; i < 900; i++) {
      users.put(utf8("k00" + i), utf8("v" + i));
    }
    assertThat(users.scan(Scan.all().pageBytes(500)).entries()).hasSizeBetween(40, 60);
  }

  @Test
  void closingAnEmbeddedStoreClosesItsEngineAndFailsLaterIntegrityChecks() {
    kv.close();
    List<ThrowingCallable> calls =
        List.of(
            () -> kv.verify(VerifyListener.NONE),
            () -> engine.get(engine.table("meta"), utf8("x")));
    for (ThrowingCallable call : calls) {
      KvException failed = failureOf(call);
      assertThat(failed.code()).isEqualTo(ErrorCode.CLOSED);
      assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
  }

  @Test
  void closingAnEmbeddedStoreLeavesItsEngineOpenIfConfiguredToDoSo() {
    kv.close();
    StorageEngine again = Stores.engine(directory.resolve("e"));
    EmbeddedKv kept = EmbeddedKv.open(again, EmbeddedOptions.defaults().keepEngineOpen());
    kept.keyspace("a").put(utf8("a"), utf8("1"));
    kept.close();
    assertThat(failureOf(() -> kept.keyspace("a")).code()).isEqualTo(ErrorCode.CLOSED);
    assertThat(again.tableNames()).contains("d1");
    again.close();
  }

  @Test
  void failedOpenClosesTheEngine() {
    engine.put(engine.table("meta"), utf8("layout"), utf8("not a record"), Durability.BUFFERED);
    kv.close();
    StorageEngine again = Stores.engine(directory.resolve("e"));
    assertThat(failureOf(() -> EmbeddedKv.open(again)).code()).isEqualTo(ErrorCode.DAMAGED);
    assertThat(failureOf(again::sync).code()).isEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void defaultTimeoutIsTenSeconds() {
    assertThat(users.timeout()).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void embeddedOptionsRejectOutOfRangeValues() {
    EmbeddedOptions options = EmbeddedOptions.defaults();
    assertThatThrownBy(() -> options.timeout(Duration.ZERO)).hasMessageContaining("timeout: PT0S");
    assertThatThrownBy(() -> options.valueLimitBytes(0)).hasMessageContaining("valueLimitBytes: 0");
    assertThatThrownBy(() -> options.valueLimitBytes((16 << 20) + 1))
        .hasMessageContaining("expected: 1 to 16777216");
    assertThatThrownBy(() -> options.async(0, 1)).hasMessageContaining("asyncParallelism: 0");
    assertThatThrownBy(() -> options.async(1, 0)).hasMessageContaining("asyncQueue: 0");
    assertThat(options.durability()).isEqualTo(Durability.SYNC);
    assertThat(options.closesEngine()).isTrue();
  }
}
