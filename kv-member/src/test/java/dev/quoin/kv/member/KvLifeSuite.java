package dev.quoin.kv.member;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.AsyncTypedKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TypedBatch;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.tck.Awaits;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * What a program sees of a {@link Kv} under a burst and at shutdown, which is the same on every
 * stack.
 */
abstract class KvLifeSuite {
  /** The only option that is not the default, so that a slow machine fails no test. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  static final Bytes KEY = utf8("key");
  private static final int BURST = 100_000;

  /** An argument for each type of parameter. A new type fails the test until it is listed. */
  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.ofEntries(
          Map.entry(Bytes.class, KEY),
          Map.entry(Object.class, KEY),
          Map.entry(Collection.class, List.of(KEY)),
          Map.entry(ReadOptions.class, ReadOptions.DEFAULT),
          Map.entry(PutOptions.class, PutOptions.ALWAYS),
          Map.entry(DeleteOptions.class, DeleteOptions.ALWAYS),
          Map.entry(Expiry.class, Expiry.after(Duration.ofHours(1))),
          Map.entry(Version.class, new Version(1, 0)),
          Map.entry(KeyRange.class, KeyRange.all()),
          Map.entry(Scan.class, Scan.all()),
          Map.entry(Batch.class, Batch.builder().put(KEY, KEY).build()),
          Map.entry(
              Consumer.class, (Consumer<TypedBatch<Bytes, Bytes>>) batch -> batch.put(KEY, KEY)),
          Map.entry(Function.class, (Function<Transaction, ?>) tx -> tx.get("items", KEY)),
          Map.entry(String.class, ""),
          Map.entry(int.class, 1),
          Map.entry(long.class, 1L));

  /** Opens the store of this test, again if it has been closed. */
  abstract Kv open();

  private static Throwable failureOf(CompletableFuture<?> call) throws Exception {
    return call.handle((result, failure) -> failure).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  static void fill(Keyspace keyspace, int entries, int valueBytes) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < entries; i++) {
      batch.put(utf8("k" + i), Bytes.copyOf(new byte[valueBytes]));
    }
    keyspace.batch(batch.build());
  }

  @Test
  void everyCallOfABurstSucceeds() {
    try (Kv kv = open()) {
      AsyncKeyspace items = kv.keyspace("items").async();
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (int i = 0; i < BURST; i++) {
        calls.add(i % 2 == 0 ? items.put(utf8("k" + i), KEY) : items.get(KEY));
      }
      calls.forEach(CompletableFuture::join);
      assertThat(items.count(KeyRange.all()).join()).isEqualTo(BURST / 2);
    }
  }

  @Test
  void closeFinishesEveryKindOfAcceptedWork() throws Exception {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    CompletableFuture<Boolean> closing = new CompletableFuture<>();
    CompletableFuture<ResultPage<Entry>> page;
    CompletableFuture<Boolean> watching;
    try (Kv kv = open()) {
      fill(kv.keyspace("doomed"), 20_000, 1);
      fill(kv.keyspace("paged"), 3_000, 1_000);
      Watch idle = kv.keyspace("paged").watch(KeyRange.all());
      watching =
          CompletableFuture.supplyAsync(
              () -> idle.iterator().hasNext(), task -> new Thread(task).start());
      AsyncKeyspace items = kv.keyspace("items").async();

      calls.add(
          kv.transactAsync(tx -> {
            closing.join();
            tx.put("items", KEY, tx.get("paged", utf8("k0")).orElseThrow().value());
            return true;
          }));
      for (int i = 0; i < 10_000; i++) {
        calls.add(items.put(utf8("k" + i), KEY));
      }
      for (Method method : asyncMethods(AsyncKeyspace.class)) {
        calls.add(call(method, kv.keyspace(method.getName()).async()));
      }
      calls.add(kv.keyspace("doomed").async().deleteRange(KeyRange.all()));
      page = kv.keyspace("paged").async().page(Scan.all(), 3_000, null);
      new Thread(() -> awaitRejection(items, closing)).start();
    }
    calls.forEach(CompletableFuture::join);
    assertThat(page.join().entries()).hasSize(3_000);
    assertCode("a watch", failureOf(watching).getCause(), ErrorCode.CLOSED);
    try (Kv kv = open()) {
      assertThat(kv.keyspace("items").count(KeyRange.all())).isEqualTo(10_001);
      assertThat(kv.keyspace("doomed").count(KeyRange.all())).isZero();
    }
  }

  private static void awaitRejection(AsyncKeyspace keyspace, CompletableFuture<Boolean> closing) {
    try {
      Awaits.until("a new call to be rejected", () -> keyspace.get(KEY).isCompletedExceptionally());
      closing.complete(true);
    } catch (Exception | AssertionError e) {
      closing.completeExceptionally(e);
    }
  }

  @Test
  void everyAsynchronousMethodFailsWithTheKvExceptionItself() throws Exception {
    Kv kv = open();
    Keyspace items = kv.keyspace("items");
    try (kv) {
      assertAllFail(items.withTimeout(Duration.ofNanos(1)), ErrorCode.DEADLINE_EXCEEDED);
      items.put(KEY, utf8("no number"));
      assertThat(
              failureOf(
                  kv.transactAsync(tx -> {
                    tx.increment("items", KEY, 1);
                    return true;
                  })))
          .isInstanceOf(KvException.class);
    }
    assertAllFail(items, ErrorCode.CLOSED);
    assertAllFail(Kv.class, kv, ErrorCode.CLOSED);
  }

  private static void assertAllFail(Keyspace keyspace, ErrorCode code) throws Exception {
    assertAllFail(AsyncKeyspace.class, keyspace.async(), code);
    assertAllFail(
        AsyncTypedKeyspace.class, keyspace.typed(Codec.bytes(), Codec.bytes()).async(), code);
  }

  private static void assertAllFail(Class<?> type, Object target, ErrorCode code) throws Exception {
    for (Method method : asyncMethods(type)) {
      assertCode(method.toString(), failureOf(call(method, target)), code);
    }
  }

  private static void assertCode(String call, Throwable failure, ErrorCode code) {
    assertThat(failure).as(call).isInstanceOf(KvException.class);
    assertThat(((KvException) failure).code()).as("%s: %s", call, failure).isEqualTo(code);
  }

  private static List<Method> asyncMethods(Class<?> type) {
    List<Method> methods =
        Arrays.stream(type.getMethods())
            .filter(method -> method.getReturnType() == CompletableFuture.class)
            .toList();
    assertThat(methods).isNotEmpty();
    return methods;
  }

  private static CompletableFuture<?> call(Method method, Object target) throws Exception {
    assertThat(ARGUMENTS).containsKeys(method.getParameterTypes());
    return (CompletableFuture<?>)
        method.invoke(
            target, Arrays.stream(method.getParameterTypes()).map(ARGUMENTS::get).toArray());
  }
}
