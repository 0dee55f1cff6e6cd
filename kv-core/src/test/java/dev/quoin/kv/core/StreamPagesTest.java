package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Spliterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How much a stream reads ahead, which the writes made after its first entry reveal. */
class StreamPagesTest {
  private static final int ENTRIES = 6_000;
  private static final String VALUE = "x".repeat(508);

  private Kv kv;
  private TypedKeyspace<String, String> jobs;

  @BeforeEach
  void fill(@TempDir Path directory) {
    kv = EmbeddedKv.open(Stores.engine(directory));
    jobs = kv.keyspace("jobs").typed(Codec.utf8(), Codec.utf8());
    Batch.Builder batch = Batch.builder();
    IntStream.range(0, ENTRIES).forEach(i -> batch.put(utf8("%04d".formatted(i)), utf8(VALUE)));
    kv.keyspace("jobs").batch(batch.build());
  }

  @AfterEach
  void close() {
    kv.close();
  }

  /** Returns how many entries a stream has fetched once it has returned {@code taken}. */
  private int fetched(Scan scan, int taken) {
    Iterator<?> entries = jobs.stream(scan).iterator();
    int count = 0;
    while (entries.hasNext()) {
      entries.next();
      if (++count == taken) {
        kv.keyspace("jobs").deleteRange(KeyRange.all());
      }
    }
    return count;
  }

  @ParameterizedTest
  @CsvSource({"1, 8", "9, 72", "73, 584", "585, 2632", "2633, 4680", "6000, 6000"})
  void pagesGrowToTheDefaultSize(int taken, int fetched) {
    assertThat(fetched(Scan.all().reversed(), taken)).isEqualTo(fetched);
  }

  @Test
  void explicitPageSizeHoldsEvenIfItIsTheDefault() {
    assertThat(fetched(Scan.all().pageBytes(Scan.DEFAULT_PAGE_BYTES), 1)).isEqualTo(2_048);
  }

  @Test
  void streamThatTakesEveryEntryBeginsWithAFullPage() {
    var deleted =
        jobs.stream(Scan.all()).map(entry -> kv.keyspace("jobs").delete(utf8("1000"))).toList();

    assertThat(deleted).hasSize(ENTRIES);
  }

  @Test
  void limitedScanTakesOneRequest() {
    assertThat(fetched(Scan.all().limit(100), 1)).isEqualTo(100);
  }

  @Test
  void findFirstInATransactionDoesNotConflictWithALaterKey() {
    AtomicInteger attempts = new AtomicInteger();

    kv.transact(tx -> {
      Bytes first = tx.stream("jobs", Scan.all()).findFirst().orElseThrow().key();
      if (attempts.incrementAndGet() == 1) {
        CompletableFuture.runAsync(() -> jobs.put("0050", "changed")).join();
      }
      tx.delete("jobs", first);
      return first;
    });

    assertThat(attempts).hasValue(1);
  }

  @Test
  void loopsOverAMapViewBeginWithAFullPage() {
    Map<String, String> map = jobs.asMap();
    List<Consumer<Consumer<Object>>> loops =
        List.of(
            action -> map.forEach((key, value) -> action.accept(key)),
            map.keySet()::forEach,
            map.values()::forEach,
            action -> map.values().stream().forEach(action),
            action -> map.entrySet().stream().forEach(action));
    for (Consumer<Consumer<Object>> loop : loops) {
      jobs.put("2000", VALUE);
      AtomicInteger seen = new AtomicInteger();
      loop.accept(element -> {
        if (seen.incrementAndGet() == 1) {
          jobs.delete("2000");
        }
      });
      assertThat(seen).hasValue(ENTRIES);
    }
  }

  @Test
  void mapViewSplitsForParallelStreamsLikeAConcurrentMap() {
    Spliterator<String> keys = jobs.asMap().keySet().spliterator();

    assertThat(keys.characteristics())
        .isEqualTo(Spliterator.DISTINCT | Spliterator.NONNULL | Spliterator.CONCURRENT);
    assertThat(keys.trySplit()).isNotNull();
    assertThat(jobs.asMap().values().spliterator().trySplit()).isNotNull();
    assertThat(jobs.asMap().entrySet().parallelStream().distinct().count()).isEqualTo(ENTRIES);
  }

  @Test
  void streamOfAMapViewThatMayEndEarlyBeginsWithASmallPage() {
    boolean found =
        jobs.asMap().values().stream()
            .limit(100)
            .anyMatch(value -> {
              jobs.put("0050", "changed");
              return value.equals("changed");
            });

    assertThat(found).isTrue();
  }

  @Test
  void takingOneElementOfAMapViewFetchesASmallPage() {
    Iterator<String> values = jobs.asMap().values().iterator();
    assertThat(values.next()).isEqualTo(VALUE);
    kv.keyspace("jobs").deleteRange(KeyRange.all());
    assertThat(values).toIterable().hasSize(7);
  }
}
