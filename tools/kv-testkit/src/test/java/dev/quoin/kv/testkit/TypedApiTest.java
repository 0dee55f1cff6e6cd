package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.TypedChange;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.TypedTransaction;
import dev.quoin.kv.TypedWatch;
import dev.quoin.kv.Version;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Typed transactions and watches, and the writes that set or keep an expiry. */
@Tag("integration")
final class TypedApiTest {
  private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");
  private static final Duration WAIT = Duration.ofSeconds(30);

  @TestKv static Kv embedded;

  @TestKv(cluster = true)
  static Kv clustered;

  static List<Kv> stores() {
    return List.of(embedded, clustered);
  }

  private static TypedKeyspace<String, Long> counts(Kv kv, String name) {
    return kv.keyspace(name).typed(Codec.utf8(), Codec.int64());
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void typedTransactionCommitsOnReturnAndRollsBackOnException(Kv kv) {
    TypedKeyspace<String, Long> stock = counts(kv, "stock");
    stock.put("old", 1L);
    assertThatThrownBy(() ->
            kv.transact(tx -> {
              stock.in(tx).put("a", 1L);
              throw new ArithmeticException();
            }))
        .isInstanceOf(ArithmeticException.class);
    assertThat(stock.get("a")).isEmpty();
    kv.transact(tx -> {
      TypedTransaction<String, Long> view = stock.in(tx);
      view.put("a", 1L, Expiry.at(LATER));
      view.increment("a", 2);
      view.delete("old");
      assertThat(view.get("a").map(TypedEntry::value)).contains(3L);
      assertThat(view.getAll(List.of("a", "old"))).containsOnlyKeys("a");
      assertThat(view.scan(Scan.all()).entries()).extracting(TypedEntry::key).containsExactly("a");
      return true;
    });
    assertThat(stock.asMap()).containsOnly(Map.entry("a", 3L));
    assertThat(stock.expiry("a")).contains(LATER);
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void nonTransactionalWriteInsideATransactionWarnsOncePerKeyspace(Kv kv) {
    String name = "escaped-" + kv.getClass().getSimpleName();
    List<String> warnings = new CopyOnWriteArrayList<>();
    java.util.logging.Logger logger =
        java.util.logging.Logger.getLogger(EscapedWrites.class.getName());
    Handler handler =
        new java.util.logging.StreamHandler() {
          @Override
          public synchronized void publish(LogRecord record) {
            warnings.add(record.getMessage());
          }
        };
    logger.addHandler(handler);
    try {
      counts(kv, name).put("before", 1L);
      kv.transact(tx -> {
        counts(kv, name).in(tx).put("a", 1L);
        return counts(kv, name).get("before");
      });
      assertThat(warnings).isEmpty();
      kv.transact(tx -> counts(kv, name).put("b", 1L));
      kv.transact(tx -> counts(kv, name).increment("b", 1));
      kv.transact(tx -> counts(kv, name + "2").async().delete("b").join());
      assertThat(warnings)
          .hasSize(2)
          .allMatch(warning -> warning.contains(name) && warning.contains("in(tx)"));
    } finally {
      logger.removeHandler(handler);
    }
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void writeOfAKeyThatWasReadOutsideItsTransactionWarnsOnce(Kv kv) {
    String name = "unvalidated-" + kv.getClass().getSimpleName();
    TypedKeyspace<String, Long> counts = counts(kv, name);
    TypedKeyspace<String, Long> elsewhere =
        counts(kv.equals(embedded) ? clustered : embedded, name);
    List<String> warnings = new CopyOnWriteArrayList<>();
    var logger = java.util.logging.Logger.getLogger(EscapedWrites.class.getName());
    logger.setFilter(record -> warnings.add(record.getMessage()));
    try {
      kv.transact(tx -> {
        var _ =
            List.of(
                counts.getAll(List.of("read", "scanned", "added", "unwritten")),
                counts.in(tx).get("read"),
                counts.in(tx).scan(Scan.prefix(utf8("s"))),
                elsewhere.get("copied"));
        List.of("read", "scanned", "copied", "blind").forEach(key -> counts.in(tx).put(key, 1L));
        counts.in(tx).increment("added", 1);
        if (!counts.in(tx).tryDecrement("tokens", 1)) {
          counts.in(tx).put("tokens", 9L);
        }
        return counts.get("blind");
      });
      assertThat(warnings).isEmpty();
      for (int i = 0; i < 2; i++) {
        kv.transact(tx -> {
          counts.in(tx).put("read", counts.get("read").orElseThrow().value() + 1);
          return true;
        });
      }
      assertThat(warnings).singleElement().asString().contains(name, "has read outside", "in(tx)");
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void rangeOverACodecThatDoesNotKeepOrderIsRefused() {
    Codec<Integer> digits = Codec.int64().map(Long::intValue, Integer::longValue);
    var decimal = embedded.keyspace("decimal").typed(digits, Codec.utf8());

    for (Runnable call : List.<Runnable>of(() -> decimal.range(2, 10), () -> decimal.prefix(2))) {
      assertThatThrownBy(call::run)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
          .hasMessageContainingAll("decimal", "TupleCodec", "orderedInt64");
    }

    List.of(1, 2, 10, 30).forEach(key -> decimal.put(key, ""));
    assertThat(decimal.deleteRange(decimal.single(30))).isEqualTo(1);
    assertThat(decimal.deleteRange(KeyRange.of(digits.encode(1), digits.encode(2)))).isEqualTo(2);
  }

  @Test
  void rangeOverAnOrderedOrCustomCodecCoversItsKeys() {
    Codec<Long> padded =
        Codec.of(key -> Bytes.utf8("%04d".formatted(key)), bytes -> Long.valueOf(bytes.toUtf8()));

    for (Codec<Long> codec : List.of(Codec.orderedInt64(), padded)) {
      var ordered = embedded.keyspace("ordered").typed(codec, Codec.utf8());
      List.of(1L, 2L, 9L, 10L, 20L).forEach(key -> ordered.put(key, ""));

      assertThat(ordered.deleteRange(ordered.range(2L, 10L))).isEqualTo(2);
    }
  }

  @Test
  void versionIsParsedFromItsText() {
    Version version = new Version(-1, 7);

    assertThat(Version.parse(version.toString())).isEqualTo(version);
    for (String text : List.of("", "7", "7.", ".7", "-1.0", "1.2.3")) {
      assertThatThrownBy(() -> Version.parse(text)).isInstanceOf(KvException.class);
    }
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void typedWatchContinuesAfterAnUndecodableValue(Kv kv) {
    TypedKeyspace<String, Long> scores = counts(kv, "scores");
    scores.put("p:a", 1L);
    try (TypedWatch<String, Long> watch =
        scores.watch(scores.prefix("p:"), WatchOptions.DEFAULT.withPrevious())) {
      scores.put("other", 1L);
      scores.keyspace().put(utf8("p:bad"), utf8("text"));
      Version version = scores.put("p:a", 2L);
      assertThatThrownBy(watch.iterator().next()::value).hasMessageContaining("p:bad");
      TypedChange<String, Long> change = watch.next(WAIT).orElseThrow();
      assertThat(
              List.of(
                  change.key(),
                  change.value(),
                  change.previous(),
                  change.version(),
                  change.isExpiry()))
          .containsExactly("p:a", Optional.of(2L), Optional.of(1L), version, false);
      assertThat(change.time()).isBefore(LATER);
      scores.delete("p:a");
      try (TypedWatch<String, Long> resumed =
          scores.watch(scores.single("p:a"), WatchOptions.DEFAULT.from(change.token()))) {
        assertThat(resumed.next(WAIT).orElseThrow().value()).isEmpty();
      }
    }
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void typedWatchPublishesChangesAndCompletesOnClose(Kv kv) throws Exception {
    TypedKeyspace<String, Long> ticks = counts(kv, "ticks");
    BlockingQueue<Object> signals = new LinkedBlockingQueue<>();
    try (TypedWatch<String, Long> watch = ticks.watch(KeyRange.all())) {
      watch.subscribe(
          new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
              subscription.request(10);
            }

            @Override
            public void onNext(TypedChange<String, Long> change) {
              signals.add(change.value());
            }

            @Override
            public void onError(Throwable failure) {
              signals.add(failure);
            }

            @Override
            public void onComplete() {
              signals.add("complete");
            }
          });
      ticks.put("a", 7L);
      assertThat(signals.take()).isEqualTo(Optional.of(7L));
    }
    assertThat(signals.take()).isEqualTo("complete");
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void transactionResultContainsTheIncrementedValues(Kv kv) {
    TransactionResult result =
        kv.transact(
            TransactionRequest.builder()
                .then(
                    Operation.increment("visits", utf8("a"), 2),
                    Operation.get("visits", utf8("b")),
                    Operation.increment(Kv.DEFAULT_KEYSPACE, utf8("visits"), -3))
                .build());
    assertThat(result.counters())
        .containsExactly(OptionalLong.of(2), OptionalLong.empty(), OptionalLong.of(-3));
    assertThat(result.entries()).containsOnly(Optional.empty());
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void compareAndSetCanKeepTheExistingExpiry(Kv kv) {
    TypedKeyspace<String, Long> tokens = counts(kv, "tokens");
    Version first = tokens.put("a", 1L, PutOptions.ALWAYS.expiresAt(LATER));
    Version second = tokens.compareAndSet("a", first, 2L, Expiry.KEPT).orElseThrow();
    assertThat(tokens.compareAndSet("a", first, 3L, Expiry.NEVER)).isEmpty();
    assertThat(tokens.async().compareAndSet("a", first, 3L, Expiry.NEVER).join()).isEmpty();
    assertThat(tokens.async().compareAndSet("a", second, 3L, Expiry.KEPT).join()).isPresent();
    assertThat(tokens.expiry("a")).contains(LATER);
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void batchSetsOrKeepsTheExpiryOfEachEntry(Kv kv) {
    TypedKeyspace<String, Long> codes = counts(kv, "codes");
    codes.put("kept", 1L, PutOptions.ALWAYS.expiresAt(LATER));
    try (TypedWatch<String, Long> watch = codes.watch(codes.single("brief"))) {
      Version version =
          codes.batch(batch ->
              batch
                  .put("plain", 1L)
                  .put("kept", 1L)
                  .put("kept", 2L, Expiry.KEPT)
                  .put("later", 1L, Expiry.at(LATER))
                  .put("brief", 1L, Expiry.after(Duration.ofMillis(1))));
      assertThat(codes.getAll(List.of("plain", "kept", "later")).values())
          .extracting(TypedEntry::version)
          .containsExactly(version, version, version);
      assertThat(Stream.of("plain", "kept", "later").map(codes::expiry))
          .containsExactly(Optional.empty(), Optional.of(LATER), Optional.of(LATER));
      assertThat(watch.next(WAIT).orElseThrow().isExpiry()).isFalse();
      assertThat(watch.next(WAIT).orElseThrow().isExpiry()).isTrue();
    }
  }

  @Test
  void entriesWrittenInABatchExpireInAnEventuallyConsistentPool() throws Exception {
    KvClient client = (KvClient) clustered;
    client.admin().createPool("fast", PoolMode.EVENTUAL, 1, "");
    client.admin().createKeyspace("carts", "fast", RouteRule.single());
    TypedKeyspace<String, Long> carts = counts(client, "carts");
    carts.batch(batch ->
        batch.put("gone", 1L, Expiry.at(Instant.EPOCH)).put("later", 1L, Expiry.at(LATER)));
    Awaits.until(() -> carts.getAll(List.of("gone", "later")).keySet().equals(Set.of("later")));
    assertThatThrownBy(() -> carts.batch(batch -> batch.put("later", 2L, Expiry.KEPT)))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
  }
}
