package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedAsyncTest {
  @TempDir Path directory;

  private static ErrorCode codeOf(CompletableFuture<?> future) {
    Throwable failure = future.handle((result, thrown) -> thrown).join();
    assertThat(failure).isInstanceOf(KvException.class);
    return ((KvException) failure).code();
  }

  @Test
  void asyncCallQueueSkipsTimedOutOrCancelledCallsAndRejectsCallsWhenFull() {
    FakeClock clock = new FakeClock();
    VirtualTime scheduler = new VirtualTime(1);
    Platform platform = Platform.system().withClock(clock).withScheduler(scheduler);
    EmbeddedOptions options = EmbeddedOptions.defaults().platform(platform).async(2, 3);
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")), options)) {
      AsyncKeyspace async = kv.keyspace("k").async();
      CompletableFuture<Version> late =
          async.withTimeout(Duration.ofMillis(5)).put(utf8("late"), utf8("1"));
      CompletableFuture<Version> timely = async.put(utf8("in time"), utf8("1"));
      CompletableFuture<Version> cancelled = async.put(utf8("cancelled"), utf8("1"));
      assertThat(cancelled.cancel(false)).isTrue();
      List<CompletableFuture<Version>> more = new ArrayList<>();
      more.add(async.put(utf8("4"), utf8("1")));
      more.add(async.put(utf8("5"), utf8("1")));
      CompletableFuture<Version> overload = async.put(utf8("6"), utf8("1"));
      assertThat(codeOf(overload)).isEqualTo(ErrorCode.OVERLOADED);
      clock.advance(Duration.ofMillis(5));
      assertThat(scheduler.waiting()).as("workers").isEqualTo(2);
      scheduler.run();
      assertThat(codeOf(late)).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(timely.join()).isNotNull();
      assertThat(more).allMatch(future -> future.join() != null);
      assertThat(kv.keyspace("k").scan(Scan.all()).entries())
          .extracting(Entry::key)
          .containsExactly(utf8("4"), utf8("5"), utf8("in time"));
      CompletableFuture<Version> again = async.put(utf8("6"), utf8("1"));
      scheduler.run();
      assertThat(again.join()).isNotNull();
    }
  }

  @Test
  void theWaitForAThreadCountsTowardTheTimeoutOfATransaction() {
    FakeClock clock = new FakeClock();
    VirtualTime scheduler = new VirtualTime(1);
    EmbeddedOptions options =
        EmbeddedOptions.defaults()
            .platform(Platform.system().withClock(clock).withScheduler(scheduler));
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")), options)) {
      CompletableFuture<Boolean> late =
          kv.transactAsync(tx -> {
            clock.advance(Duration.ofSeconds(6));
            tx.put("k", utf8("a"), utf8("1"));
            return true;
          });
      clock.advance(Duration.ofSeconds(6));
      scheduler.run();
      assertThat(codeOf(late)).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }
  }

  @Test
  void asyncCallsNeverExceedTheConfiguredParallelism() {
    AtomicInteger running = new AtomicInteger();
    AtomicInteger maxRunning = new AtomicInteger();
    EngineDecorator engine =
        new EngineDecorator(Stores.engine(directory.resolve("e"))) {
          @Override
          public @Nullable Bytes get(Table table, Bytes key) {
            maxRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
            try {
              return super.get(table, key);
            } finally {
              running.decrementAndGet();
            }
          }
        };
    EmbeddedOptions options = EmbeddedOptions.defaults().async(4, 10_000);
    try (EmbeddedKv kv = EmbeddedKv.open(engine, options)) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("a"), utf8("1"));
      List<CompletableFuture<Optional<Entry>>> futures = new ArrayList<>();
      for (int i = 0; i < 5_000; i++) {
        futures.add(keyspace.async().get(utf8("a")));
      }
      assertThat(futures).allMatch(future -> future.join().isPresent());
      assertThat(maxRunning.get()).isBetween(1, 4);
    }
  }

  @Test
  void keyspaceAndAsyncKeyspaceDeclareTheSameOperations() {
    Set<String> blocking = new TreeSet<>();
    for (Method method : Keyspace.class.getMethods()) {
      // A watch is already asynchronous: it delivers changes to subscribers.
      if (!Set.of("async", "watch").contains(method.getName())) {
        String returnType = method.getGenericReturnType().getTypeName();
        blocking.add(
            signature(
                method,
                returnType
                    .replace("kv.Keyspace", "kv.AsyncKeyspace")
                    .replace("kv.TypedKeyspace", "kv.AsyncTypedKeyspace")));
      }
    }
    Set<String> async = new TreeSet<>();
    for (Method method : AsyncKeyspace.class.getMethods()) {
      String returnType = method.getGenericReturnType().getTypeName();
      String future = CompletableFuture.class.getName() + "<";
      if (returnType.startsWith(future)) {
        returnType = returnType.substring(future.length(), returnType.length() - 1);
      }
      async.add(signature(method, returnType));
    }
    assertThat(async).isEqualTo(blocking).hasSizeGreaterThan(15);
  }

  private static String signature(Method method, String returnType) {
    String unboxed =
        returnType.replace("java.lang.Long", "long").replace("java.lang.Boolean", "boolean");
    return method.getName()
        + Arrays.toString(method.getGenericParameterTypes())
        + " "
        + unboxed
        + (method.isDefault() ? " default" : "");
  }

  /** Throws a checked exception without declaring it, as Kotlin code can. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> String throwUndeclared(Throwable failure) throws E {
    throw (E) failure;
  }

  @Test
  void checkedExceptionFromASubscriberOrCodecFailsTheWatchOrAsyncCall() {
    IOException thrown = new IOException("malformed");
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")))) {
      Keyspace keyspace = kv.keyspace("k");
      CompletableFuture<Throwable> reported = new CompletableFuture<>();
      keyspace.put(utf8("a"), utf8("1"));
      keyspace
          .watch(KeyRange.all())
          .subscribe(
              new Flow.Subscriber<Change>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                  subscription.request(1);
                }

                @Override
                public void onNext(Change change) {
                  throwUndeclared(thrown);
                }

                @Override
                public void onError(Throwable failure) {
                  reported.complete(failure);
                }

                @Override
                public void onComplete() {}
              });
      keyspace.put(utf8("a"), utf8("2"));
      assertThat(reported).succeedsWithin(Duration.ofSeconds(20)).isSameAs(thrown);
      Codec<String> broken = Codec.of(Bytes::utf8, bytes -> throwUndeclared(thrown));
      var read = keyspace.typed(Codec.utf8(), broken).async().get("a");
      assertThatThrownBy(() -> read.get(20, TimeUnit.SECONDS)).hasCause(thrown);
    }
  }
}
