package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Failure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Clients that read and then delete ranges that span the shards, with and without sessions. Each
 * range is written before the faults begin and deleted by one call, so its final content shows
 * whether that call's count and outcome were true.
 */
final class RangeDeleter {
  private static final int RANGES = 24;
  private static final int RANGES_PER_CLIENT = 6;
  private static final int KEYS = 6;
  private static final int MAX_TIMEOUT_MILLIS = 1_500;

  private final VirtualCluster cluster;
  private final SplittableRandom random;
  private final Map<Integer, KvException> failures = new HashMap<>();
  private AsyncKeyspace keyspace;
  private int ended;

  /** Writes the ranges, which needs a cluster without faults. */
  RangeDeleter(VirtualCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.keyspace = cluster.connect().keyspace(Kv.DEFAULT_KEYSPACE).async();
    for (int range = 0; range < RANGES; range++) {
      keys(range).stream()
          .map(key -> keyspace.put(key, Bytes.EMPTY))
          .toList()
          .forEach(cluster::await);
    }
  }

  private static List<Bytes> keys(int range) {
    return IntStream.range(0, KEYS).mapToObj(key -> Bytes.utf8(prefix(range) + key)).toList();
  }

  private static String prefix(int range) {
    return "range-" + range + "-";
  }

  /** Spreads the calls over this much time. */
  void begin(Duration length) {
    IntStream.range(0, RANGES)
        .forEach(range -> cluster.after(length.toMillis() * range / RANGES, () -> start(range)));
  }

  private void start(int number) {
    if (number % RANGES_PER_CLIENT == 0) {
      // A session that opens during a fault may be open on only some of the shards.
      keyspace =
          (random.nextBoolean() ? cluster.connect() : cluster.connectWithoutSessions())
              .keyspace(Kv.DEFAULT_KEYSPACE)
              .async();
    }
    AsyncKeyspace client =
        keyspace.withTimeout(Duration.ofMillis(random.nextInt(50, MAX_TIMEOUT_MILLIS)));
    KeyRange range = KeyRange.prefix(Bytes.utf8(prefix(number)));
    CompletableFuture<Long> read =
        random.nextBoolean()
            ? client.count(range)
            : client.getAll(keys(number)).thenApply(found -> (long) found.size());
    var unused =
        read.whenComplete(
            (count, failure) -> {
              if (failure == null && count != KEYS) {
                wrongCount("a read", range, count);
              }
              delete(client, number, range);
            });
  }

  private void delete(AsyncKeyspace client, int number, KeyRange range) {
    CatalogState before = cluster.catalog();
    var unused =
        client
            .deleteRange(range)
            .whenComplete(
                (count, failure) -> {
                  // Both children of a split repeat the count of a step that their parent has
                  // applied.
                  boolean maySplit =
                      before.lineage().isChanging()
                          || cluster.catalog().lineage().hasCutoverAfter(before.epoch(), null);
                  if (failure != null) {
                    failures.put(number, Failure.of(failure));
                  } else if (count < KEYS || (count > KEYS && !maySplit)) {
                    wrongCount("a deletion", range, count);
                  }
                  ended++;
                });
  }

  private void wrongCount(String call, KeyRange range, long count) {
    cluster
        .world()
        .invariants()
        .broken(
            "%s of %s counted %s entries instead of %s".formatted(call, range, count, KEYS), null);
  }

  boolean hasEnded() {
    return ended == RANGES;
  }

  void check(Map<Bytes, Bytes> contents) {
    for (int range = 0; range < RANGES; range++) {
      long left = keys(range).stream().filter(contents::containsKey).count();
      KvException failure = failures.get(range);
      boolean isTrue =
          failure == null
              ? left == 0
              : switch (failure.outcome()) {
                case NOT_APPLIED -> left == KEYS;
                case IN_DOUBT -> true;
                case PARTIAL -> left < KEYS;
              };
      if (!isTrue) {
        throw new AssertionError(
            "the deletion of %s reported %s, but left %s of %s entries"
                .formatted(
                    prefix(range), failure == null ? "success" : failure.outcome(), left, KEYS),
            failure);
      }
    }
  }
}
