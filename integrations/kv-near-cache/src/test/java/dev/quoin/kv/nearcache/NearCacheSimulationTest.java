package dev.quoin.kv.nearcache;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the bound of near caches under partitions, pauses, crashes, splits and routine events. */
@Tag("simulation")
class NearCacheSimulationTest {
  private static final Duration BOUND = Duration.ofMillis(300);
  private static final Duration TIME_TO_LIVE = Duration.ofMillis(200);
  private static final Duration LENGTH = Duration.ofSeconds(5);
  private static final String KEYSPACE = Kv.DEFAULT_KEYSPACE;
  private static final int KEYS = 8;
  private static final int MUTANT_SEEDS = 30;

  /** A counter had at least this value at this time. */
  private record Written(Kv by, long value, long nanos) {}

  /** One seed. Counters only grow, so a smaller value is an older one. */
  private static final class Run {
    private final Testbed cluster;
    private final SplittableRandom random;
    private final Map<String, List<Written>> written = new HashMap<>();
    private final List<NearCache<String, Long>> caches = new ArrayList<>();
    private boolean isOver;
    private int temporaries;

    Run(Testbed cluster) {
      this.cluster = cluster;
      this.random = cluster.newRandom();
    }

    private long now() {
      return cluster.nanos();
    }

    private String key() {
      return "counter" + random.nextInt(KEYS);
    }

    private void repeat(String name, int maxPauseMillis, Runnable round) {
      cluster
          .cluster()
          .thread(
              name,
              () -> {
                while (!isOver) {
                  try {
                    round.run();
                  } catch (KvException e) {
                    assertThat(e.code().isRetryable() || e.outcome() != Outcome.NOT_APPLIED)
                        .as("%s", e)
                        .isTrue();
                  } catch (AssertionError e) {
                    isOver = true;
                    throw e;
                  }
                  cluster.run(Duration.ofMillis(random.nextInt(1, maxPauseMillis)));
                }
              });
    }

    void startClient(UnaryOperator<Store> mutation) {
      Kv kv = cluster.cluster().client();
      Keyspace keyspace =
          ForwardingStore.decorate(
              kv.keyspace(KEYSPACE).withTimeout(Duration.ofSeconds(1)), mutation);
      // Large enough never to evict, because Caffeine's choice of a victim is not repeatable.
      NearCache<String, Long> near =
          NearCache.of(keyspace.typed(Codec.utf8(), Codec.int64()), 10_000, BOUND);
      caches.add(near);
      repeat("writer", 400, () -> write(kv));
      repeat("expiry", 400, () -> expire(kv, near));
      for (int i = 0; i < 3; i++) {
        repeat("reader", 10, () -> read(kv, near));
      }
    }

    private void write(Kv kv) {
      List<String> keys =
          Stream.generate(this::key).limit(random.nextInt(1, 3)).distinct().toList();
      if (keys.size() == 1) {
        record(kv, keys.get(0), kv.keyspace(KEYSPACE).increment(utf8(keys.get(0)), 1));
        return;
      }
      TransactionRequest.Builder both = TransactionRequest.builder();
      keys.forEach(
          key -> both.then(TransactionRequest.Operation.increment(KEYSPACE, utf8(key), 1)));
      TransactionResult result = kv.transact(both.build());
      for (int i = 0; i < keys.size(); i++) {
        record(kv, keys.get(i), result.counters().get(i).orElseThrow());
      }
    }

    private void record(Kv kv, String key, long value) {
      written.computeIfAbsent(key, none -> new ArrayList<>()).add(new Written(kv, value, now()));
    }

    private void read(Kv kv, NearCache<String, Long> near) {
      String key = key();
      long began = now();
      long least =
          written.getOrDefault(key, List.of()).stream()
              .filter(write -> write.by.equals(kv) || began - write.nanos >= BOUND.toNanos())
              .mapToLong(Written::value)
              .max()
              .orElse(0);
      assertThat(near.get(key).map(TypedEntry::value).orElse(0L))
          .as("stale %s", key)
          .isGreaterThanOrEqualTo(least);
    }

    /** The nodes' clocks differ, so the store decides when the entry has expired. */
    private void expire(Kv kv, NearCache<String, Long> near) {
      String key = "temporary" + temporaries++;
      kv.keyspace(KEYSPACE).put(utf8(key), utf8("1"), PutOptions.ALWAYS.expiresAfter(TIME_TO_LIVE));
      var _ = near.get(key);
      cluster.run(TIME_TO_LIVE);
      if (kv.keyspace(KEYSPACE).get(utf8(key)).isEmpty()) {
        cluster.run(BOUND);
        assertThat(near.get(key)).as("stale %s", key).isEmpty();
      }
    }
  }

  private static void run(long seed, UnaryOperator<Store> mutation) {
    try (Testbed cluster = Testbed.start(SimulationOptions.defaults().shards(2), seed)) {
      runDuring(cluster, mutation, () -> cluster.runWithPartitionsAndSplits(LENGTH));
    }
  }

  private static void runDuring(Testbed cluster, UnaryOperator<Store> mutation, Runnable trouble) {
    cluster.awaitServing();
    Run run = new Run(cluster);
    run.startClient(mutation);
    run.startClient(mutation);
    trouble.run();
    for (NearCache<String, Long> near : run.caches) {
      long before = near.hits();
      cluster.until("hits after the faults", () -> run.isOver || near.hits() > before + 10);
    }
    run.isOver = true;
    cluster.cluster().join();
  }

  @Test
  void noReadIsOlderThanTheBoundOrTheCallersOwnWrite() {
    run(1, UnaryOperator.identity());
  }

  @SeedSearch(seeds = 20)
  void boundHoldsInManySeeds(long seed) {
    if (seed % 4 != 0) {
      run(seed, UnaryOperator.identity());
      return;
    }
    try (Testbed cluster = Testbed.startForRoutineEvents(seed)) {
      runDuring(cluster, UnaryOperator.identity(), cluster::meetRoutineEvent);
    }
  }

  /** Returns a view of a store whose polls are a mutant's own. */
  private static Store polling(
      Store real, BiFunction<Request.Revalidate, Long, CompletableFuture<Response>> polls) {
    return new ForwardingStore(real) {
      @Override
      public <T> CompletableFuture<T> submit(Request request, long nanos, Decoder<T> decoder) {
        return polls
            .apply((Request.Revalidate) request, nanos)
            .thenApply(response -> decoder.decode(request, response));
      }
    };
  }

  /** Takes a poll that has failed for one without changes, as a plain watch would. */
  private static Store withoutConfirmation(Store real) {
    return new ForwardingStore(real) {
      @Override
      public Store background() {
        return polling(
            real,
            (poll, _) ->
                real.background()
                    .submit(poll, BOUND.dividedBy(3).toNanos(), Decoders.RESPONSE)
                    .exceptionally(_ ->
                        new Response.Invalidated(poll.token(), poll.ranges(), List.of(), false)));
      }
    };
  }

  /**
   * Ignores the invalidations of a key while it is loading, as a cache without placeholders would.
   */
  private static Store withoutPlaceholders(Store real) {
    List<Bytes> loading = new ArrayList<>();
    Decoder<Response> ignoring =
        Decoder.of(
            Response.Invalidated.class,
            it ->
                new Response.Invalidated(
                    it.token(),
                    it.ranges(),
                    it.keys().stream().filter(key -> !loading.contains(key)).toList(),
                    it.all()));
    return new ForwardingStore(real) {
      @Override
      public Response execute(Request request, long nanos) {
        if (!(request instanceof Request.Load load)) {
          return real.execute(request, nanos);
        }
        loading.add(load.key());
        try {
          return real.execute(request, nanos);
        } finally {
          loading.remove(load.key());
        }
      }

      @Override
      public Store background() {
        return polling(real, (poll, nanos) -> real.background().submit(poll, nanos, ignoring));
      }

      @Override
      public Runnable observe(CallObserver observer) {
        return real.observe((request, response) -> {
          if (!loading.contains(request.key())) {
            observer.ended(request, response);
          }
        });
      }
    };
  }

  @Tag("campaign")
  @Tag("mutants")
  @ParameterizedTest
  @ValueSource(strings = {"confirmation", "placeholders"})
  void mutantIsFound(String missing) {
    UnaryOperator<Store> mutation =
        missing.equals("confirmation")
            ? NearCacheSimulationTest::withoutConfirmation
            : NearCacheSimulationTest::withoutPlaceholders;

    assertThatThrownBy(
            () -> LongStream.rangeClosed(1, MUTANT_SEEDS).forEach(seed -> run(seed, mutation)))
        .hasStackTraceContaining("stale counter");
  }

  @Test
  void cacheFollowsAKeyspaceThatAppearsDisappearsAndReturnsInOtherShards() {
    try (Testbed cluster = Testbed.start(SimulationOptions.defaults().shards(4), 1)) {
      var job = cluster.cluster().client().keyspace("prices").typed(Codec.utf8(), Codec.int64());
      var prices = cluster.cluster().client().keyspace("prices").typed(Codec.utf8(), Codec.int64());
      try (NearCache<String, Long> near = NearCache.of(prices, 100, BOUND)) {
        for (long edition = 1; edition <= 6; edition++) {
          assertThat(readAfterTheBound(cluster, near)).isNull();
          if (edition % 3 == 0) {
            cluster.createKeyspace("prices", RouteRule.whole());
          }
          job.put("apple", edition);
          assertThat(readAfterTheBound(cluster, near)).isEqualTo(edition);

          cluster.dropKeyspace("prices");
          job.put("apple", -edition);
          assertThat(readAfterTheBound(cluster, near)).isEqualTo(-edition);
          long hits = near.hits();
          assertThat(readAfterTheBound(cluster, near)).isEqualTo(-edition);
          assertThat(near.hits()).isGreaterThan(hits);
          cluster.dropKeyspace("prices");
        }
      }
    }
  }

  private static @Nullable Long readAfterTheBound(Testbed cluster, NearCache<String, Long> near) {
    cluster.run(BOUND);
    return near.get("apple").map(entry -> entry.value()).orElse(null);
  }
}
