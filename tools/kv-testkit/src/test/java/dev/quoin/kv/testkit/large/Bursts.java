package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.testkit.large.Caller.entryValue;
import static dev.quoin.kv.testkit.large.World.KIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.testkit.large.Table.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * For each asynchronous call that returns values, starts so many at once that their results exceed
 * the heap. The continuations are slow. No call may fail, and each must return the right value.
 */
record Bursts(World world, Kv kv, Journal journal) {
  /** Just within what {@code getAndPut} may return. */
  private static final int SWAPPED_BYTES = 250 * KIB;

  private static final int VALUES_PER_BATCH = 4;
  private static final Duration CONTINUATION = Duration.ofMillis(2);

  /** Reads the entries of a table, and leaves it unchanged. */
  void read(Table table) {
    AsyncKeyspace keyspace = kv.keyspace(table.name).async();
    int[] keys =
        IntStream.range(0, table.size)
            .filter(key -> Table.length(table.get(key)) > table.maxValueBytes / 2)
            .limit(callsFor(table.maxValueBytes * 3 / 4))
            .toArray();
    IntFunction<Scan> only = key -> Scan.range(table.range(new Span(key, key + 1)));
    burst(
        "get",
        keys,
        key -> keyspace.get(table.key(key)),
        (key, found) -> table.check(key, table.get(key), entryValue(found)));
    burst(
        "getAll",
        keys,
        key -> keyspace.getAll(List.of(table.key(key))).thenApply(Map::values),
        (key, found) -> checkOnly(table, key, List.copyOf(found)));
    burst(
        "scan",
        keys,
        key -> keyspace.scan(only.apply(key)),
        (key, page) -> checkOnly(table, key, page.entries()));
    burst(
        "page",
        keys,
        key -> keyspace.page(only.apply(key), 1, null),
        (key, page) -> checkOnly(table, key, page.entries()));
  }

  private static void checkOnly(Table table, int key, List<Entry> found) {
    assertThat(found.size()).as("entries at key %s", key).isEqualTo(1);
    table.check(key, table.get(key), found.get(0).value());
  }

  /** Replaces and then removes the entries of a keyspace of its own, which ends up empty. */
  void write() {
    Table table = new Table("burst", callsFor(SWAPPED_BYTES), 8, SWAPPED_BYTES, false);
    Keyspace blocking = kv.keyspace(table.name);
    AsyncKeyspace keyspace = blocking.async();
    int[] keys = IntStream.range(0, table.size).toArray();

    // Small results first, so that the large ones come as a surprise.
    burst(
        "getAndPut of absent keys",
        keys,
        key -> keyspace.getAndPut(table.key(key), Bytes.EMPTY, Expiry.NEVER),
        (key, found) -> table.check(key, Table.ABSENT, entryValue(found)));
    for (int from = 0; from < table.size; from += VALUES_PER_BATCH) {
      Batch.Builder batch = Batch.builder();
      for (int key = from; key < Math.min(table.size, from + VALUES_PER_BATCH); key++) {
        table.set(key, SWAPPED_BYTES - key);
        batch.put(table.key(key), Table.bytes(table.get(key)));
      }
      blocking.batch(batch.build());
    }
    Bytes replacement = Table.bytes(SWAPPED_BYTES + 1);
    burst(
        "getAndPut",
        keys,
        key -> keyspace.getAndPut(table.key(key), replacement, Expiry.NEVER),
        (key, found) -> table.check(key, table.get(key), entryValue(found)));
    burst(
        "getAndDelete",
        keys,
        key -> keyspace.getAndDelete(table.key(key)),
        (key, found) -> table.check(key, SWAPPED_BYTES + 1, entryValue(found)));
    assertThat(blocking.count(table.range(new Span(0, table.size)))).isZero();
  }

  private int callsFor(int resultBytes) {
    return (int) (world.heapBytes() * 5 / 4 / resultBytes);
  }

  private <T> void burst(
      String name,
      int[] keys,
      IntFunction<CompletableFuture<T>> call,
      BiConsumer<Integer, T> check) {
    journal.round("burst of %s calls: %s".formatted(keys.length, name));
    assertThat(keys).isNotEmpty();
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    for (int key : keys) {
      calls.add(
          call.apply(key)
              .thenAccept(result -> {
                LockSupport.parkNanos(CONTINUATION.toNanos());
                check.accept(key, result);
              }));
    }
    calls.forEach(CompletableFuture::join);
  }
}
