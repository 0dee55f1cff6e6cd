package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a transaction function returns or throws comes from one instant. */
class TransactionInstantTest {
  private static final Bytes A = utf8("a");
  private static final Bytes B = utf8("b");
  private static final Duration LIFETIME = Duration.ofSeconds(1);

  private final FakeClock clock = new FakeClock();
  private EmbeddedKv kv;

  @BeforeEach
  void open(@TempDir Path directory) {
    Platform platform = new VirtualTime(1).platform().withClock(clock);
    kv = EmbeddedKv.open(Stores.engine(directory), EmbeddedOptions.defaults().platform(platform));
    for (Bytes key : List.of(A, B)) {
      kv.keyspace("k").put(key, utf8("text"), PutOptions.ALWAYS.expiresAfter(LIFETIME));
    }
  }

  @AfterEach
  void close() {
    kv.close();
  }

  /** Returns whether only one of two entries that expire together exists. */
  private boolean seesTwoInstants(Transaction tx) {
    boolean first = tx.get("k", A).isPresent();
    clock.advance(LIFETIME);
    return first != tx.get("k", B).isPresent();
  }

  @Test
  void readOnlyFunctionRunsAgainIfAnEntryExpiresBetweenItsReads() {
    assertThat(kv.<Boolean>transact(this::seesTwoInstants)).isFalse();
  }

  static Stream<Throwable> failures() {
    return Stream.of(new IllegalStateException(), new AssertionError(), new IOException());
  }

  /** Throws a checked exception without declaring it, as Kotlin does. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> boolean raise(Throwable failure) throws E {
    throw (E) failure;
  }

  @ParameterizedTest
  @MethodSource("failures")
  void failureReachesTheCallerOnlyIfItsReadsAreOfOneInstant(Throwable failure) {
    assertThat(kv.<Boolean>transact(tx -> seesTwoInstants(tx) && raise(failure))).isFalse();
    assertThatThrownBy(() ->
            kv.transact(tx -> {
              tx.put("k", A, utf8("discarded"));
              return raise(failure);
            }))
        .isSameAs(failure);
    assertThat(kv.keyspace("k").get(A)).isEmpty();
  }

  @Test
  void scanThatFailsOnAnIncrementedEntryIsValidatedLikeAnyRead() {
    boolean sawTwoInstants =
        kv.transact(tx -> {
          tx.increment("k", A, 1);
          boolean existed = false;
          try {
            var _ = tx.scan("k", Scan.range(KeyRange.single(A)));
          } catch (KvException notANumber) {
            existed = true;
          }
          tx.delete("k", A);
          clock.advance(LIFETIME);
          return existed != tx.get("k", B).isPresent();
        });
    assertThat(sawTwoInstants).isFalse();
  }
}
