package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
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
public final class RangeDeleter implements Workload {
  private static final int RANGES = 24;
  private static final int RANGES_PER_CLIENT = 6;
  private static final int KEYS = 6;
  private static final int MAX_TIMEOUT_MILLIS = 1_500;

  /** The additional keys of a large range: more than a shard deletes in one step. */
  private static final int EXTRA_KEYS = 1_100;

  /** A run splits a shard at most twice, and each descendant may repeat its count. */
  private static final int MAX_DESCENDANTS = 4;

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private final int largeRange;
  private final Duration length;
  private final Map<Integer, KvException> failures = new HashMap<>();
  private AsyncKeyspace keyspace;
  private int ended;

  /**
   * Writes the ranges, which needs a cluster without faults. The calls will take {@code length}.
   */
  public RangeDeleter(ClusterDriver cluster, boolean hasLargeRange, Duration length) {
    this.length = length;
    this.cluster = cluster;
    this.random = cluster.world().random().split();
    this.keyspace = cluster.asyncKeyspace(Kv.DEFAULT_KEYSPACE);
    this.largeRange = hasLargeRange ? random.nextInt(RANGES) : -1;
    if (hasLargeRange) {
      Batch.Builder extra = Batch.builder();
      keys(largeRange).stream().skip(KEYS).forEach(key -> extra.put(key, Bytes.EMPTY));
      cluster.await(keyspace.batch(extra.build()));
    }
    for (int range = 0; range < RANGES; range++) {
      keys(range).stream()
          .limit(KEYS)
          .map(key -> keyspace.put(key, Bytes.EMPTY))
          .toList()
          .forEach(cluster::await);
    }
  }

  private int size(int range) {
    return range == largeRange ? KEYS + EXTRA_KEYS : KEYS;
  }

  /** The additional keys share a tag, and therefore a shard. */
  private List<Bytes> keys(int range) {
    return IntStream.range(0, size(range))
        .mapToObj(key -> Bytes.utf8(prefix(range) + (key < KEYS ? "" : "{extra}") + key))
        .toList();
  }

  private static String prefix(int range) {
    return "range-" + range + "-";
  }

  @Override
  public void begin() {
    IntStream.range(0, RANGES)
        .forEach(range -> cluster.after(length.toMillis() * range / RANGES, () -> start(range)));
  }

  private void start(int number) {
    if (number % RANGES_PER_CLIENT == 0) {
      // A session that opens during a fault may be open on only some of the shards.
      keyspace =
          cluster
              .world()
              .deadlines()
              .checked(
                  (random.nextBoolean() ? cluster.connect() : cluster.connectWithoutSessions())
                      .keyspace(Kv.DEFAULT_KEYSPACE)
                      .async());
    }
    AsyncKeyspace client =
        keyspace.withTimeout(Duration.ofMillis(random.nextInt(50, MAX_TIMEOUT_MILLIS)));
    KeyRange range = KeyRange.prefix(Bytes.utf8(prefix(number)));
    CompletableFuture<Long> read =
        random.nextBoolean()
            ? client.count(range)
            : client.getAll(keys(number)).thenApply(found -> (long) found.size());
    var _ =
        read.whenComplete((count, failure) -> {
          if (failure == null && count != size(number)) {
            wrongCount("a read", number, count);
          }
          delete(client, number, range);
        });
  }

  private void delete(AsyncKeyspace client, int number, KeyRange range) {
    CatalogState before = cluster.catalog();
    var _ =
        client
            .deleteRange(range)
            .whenComplete((count, failure) -> {
              // Both children of a split repeat the count of a step that their parent has
              // applied.
              boolean maySplit =
                  before.lineage().isChanging()
                      || cluster.catalog().lineage().hasCutoverAfter(before.epoch(), null);
              if (failure != null) {
                failures.put(number, Failure.of(failure));
              } else if (count < size(number)
                  || count > (long) size(number) * (maySplit ? MAX_DESCENDANTS : 1)) {
                wrongCount("a deletion", number, count);
              }
              ended++;
            });
  }

  private void wrongCount(String call, int range, long count) {
    cluster
        .world()
        .invariants()
        .broken(
            "%s of %s counted %s entries instead of %s"
                .formatted(call, prefix(range), count, size(range)),
            null);
  }

  @Override
  public void end() {
    cluster.until("the range deletions to end", () -> ended == RANGES);
  }

  @Override
  public int calls() {
    return 2 * ended;
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    for (int range = 0; range < RANGES; range++) {
      long left = keys(range).stream().filter(contents::containsKey).count();
      KvException failure = failures.get(range);
      boolean isTrue =
          failure == null
              ? left == 0
              : switch (failure.outcome()) {
                case NOT_APPLIED -> left == size(range);
                case IN_DOUBT -> true;
                case PARTIAL -> left < size(range);
              };
      if (!isTrue) {
        throw new AssertionError(
            "the deletion of %s reported %s, but left %s of %s entries"
                .formatted(
                    prefix(range),
                    failure == null ? "success" : failure.outcome(),
                    left,
                    size(range)),
            failure);
      }
    }
    deleteRest(contents);
  }

  /** Deletes what the failed calls have left. This must succeed now that the faults have ended. */
  private void deleteRest(Map<Bytes, Bytes> contents) {
    KeyRange all = KeyRange.prefix(Bytes.utf8("range-"));
    long left = contents.keySet().stream().filter(all::contains).count();
    long count = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE).deleteRange(all);
    if (count != left) {
      throw new AssertionError(
          "the last deletion counted %s entries instead of %s".formatted(count, left));
    }
  }
}
