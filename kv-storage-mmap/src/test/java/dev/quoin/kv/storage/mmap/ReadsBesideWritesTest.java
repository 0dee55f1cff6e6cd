package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of several keys and short scans see one moment without merging the queued writes. */
@Tag("extended")
class ReadsBesideWritesTest {
  private static final int KEYS = 40_000;

  @TempDir Path directory;

  private final VirtualTime time = new VirtualTime(1);
  private final NavigableMap<Bytes, Bytes> model = new TreeMap<>();
  private MmapEngine engine;
  private Table table;

  /** Opens an engine with the even keys in its tree. */
  private void open(Platform platform, IntFunction<Bytes> keys) {
    engine =
        MmapEngine.open(
            MmapOptions.builder(directory).segmentBytes(256 << 10).platform(platform).build());
    table = engine.table("t");
    for (int i = 0; i < KEYS; i += 2) {
      put(keys.apply(i), utf8("first"));
    }
    engine.snapshot().close();
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void put(Bytes key, Bytes value) {
    engine.put(table, key, value, Durability.BUFFERED);
    model.put(key, value);
  }

  private void delete(Bytes key) {
    engine.delete(table, key, Durability.BUFFERED);
    model.remove(key);
  }

  private long queued() {
    return engine.statistics().details().get("deltaEntries");
  }

  private List<Map.Entry<Bytes, Bytes>> scan(
      StorageReader reader, KeyRange range, boolean reverse, int limit) {
    List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
    try (Cursor cursor = reader.scan(table, new ScanRange(range, reverse, false))) {
      while (found.size() < limit && cursor.next()) {
        found.add(Map.entry(cursor.key(), cursor.value()));
      }
    }
    return found;
  }

  /** Sets the first and the last key to a value in one batch, or deletes both. */
  private void writeBoth(@Nullable Bytes value) {
    try (WriteBatch batch = engine.newBatch()) {
      for (Bytes key : List.of(key(0), key(KEYS))) {
        if (value == null) {
          batch.delete(table, key);
        } else {
          batch.put(table, key, value);
        }
      }
      engine.write(batch, Durability.BUFFERED);
    }
  }

  private @Nullable Bytes read(StorageReader reader, int number, boolean scans) {
    return scans
        ? contents(reader, table, ScanRange.forward(KeyRange.single(key(number)))).get(key(number))
        : reader.get(table, key(number));
  }

  @Test
  void readsLeaveWritesElsewhereToTheBackground() {
    open(time.platform(), EngineFixture::key);
    IntStream.range(0, 50).forEach(i -> put(key(100 + 501 * i), utf8("second")));

    Bytes found = engine.readConsistently(state -> state.get(table, key(100)));
    assertThat(found).isEqualTo(utf8("second"));
    assertThat(scan(engine, KeyRange.all(), false, 2)).hasSize(2);
    assertThat(queued()).isEqualTo(50);
    time.advance(Duration.ofSeconds(2));
    assertThat(queued()).isZero();
  }

  @Test
  void deletesAtTheHeadOfAQueueDoNotPileUp() {
    open(time.platform(), EngineFixture::key);
    for (int i = 0; i < 1000; i += 2) {
      assertThat(scan(engine, KeyRange.all(), false, 1).get(0).getKey()).isEqualTo(key(i));
      delete(key(i));
      assertThat(queued()).isLessThan(10);
    }
  }

  @ParameterizedTest
  @CsvSource({"old,new,false", "old,,false", ",new,false", "old,new,true"})
  void batchBetweenTwoReadsStartsThemOver(
      @Nullable String before, @Nullable String after, boolean scans) {
    open(time.platform(), EngineFixture::key);
    writeBoth(before == null ? null : utf8(before));
    Bytes value = after == null ? null : utf8(after);
    AtomicInteger runs = new AtomicInteger();

    List<@Nullable Bytes> both =
        engine.readConsistently(state -> {
          Bytes first = state.get(table, key(0));
          writeBoth(runs.incrementAndGet() == 1 ? value : utf8("too late"));
          engine.compact();
          return Arrays.asList(first, read(state, KEYS, scans));
        });

    assertThat(both).containsExactly(value, value);
    assertThat(runs).hasValue(2);
  }

  @Test
  void otherKeysAndCompactionStartNothingOver() {
    open(time.platform(), EngineFixture::key);
    AtomicInteger runs = new AtomicInteger();

    Bytes found =
        engine.readConsistently(state -> {
          writeBoth(key(runs.incrementAndGet()));
          engine.compact();
          return state.get(table, key(2));
        });

    assertThat(found).isEqualTo(utf8("first"));
    assertThat(runs).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"%05d%.0s", "%2$s/with/a/long/common/part/%1$d"})
  void scansAndGetsMatchAModel(String format) {
    IntFunction<Bytes> keys = i -> utf8(format.formatted(i, i / 16));
    open(time.platform(), keys);
    Random random = new Random(Seeds.next("the calls"));
    int overlaid = 0;
    for (int round = 0; round < 3000; round++) {
      int near = List.of(0, KEYS - 30, random.nextInt(KEYS)).get(random.nextInt(3));
      for (int i = random.nextInt(40); i > 0; i--) {
        Bytes key = keys.apply(i % 4 == 0 ? near + random.nextInt(60) : random.nextInt(KEYS));
        if (random.nextBoolean()) {
          put(key, key(round));
        } else {
          delete(key);
        }
      }
      if (round % 500 == 499) {
        engine.compact();
      }
      Bytes bound = keys.apply(near + random.nextInt(60));
      boolean below = random.nextBoolean();
      boolean reverse = random.nextBoolean();
      int limit = random.nextInt(round % 20 == 0 ? 2000 : 20);
      NavigableMap<Bytes, Bytes> part =
          below ? model.headMap(bound, false) : model.tailMap(bound, true);

      List<Map.Entry<Bytes, Bytes>> found =
          engine.readConsistently(state -> {
            var entries =
                scan(
                    state,
                    below ? KeyRange.lessThan(bound) : KeyRange.atLeast(bound),
                    reverse,
                    limit);
            assertThat(state.get(table, bound)).isEqualTo(model.get(bound));
            return entries;
          });

      assertThat(found)
          .isEqualTo(
              (reverse ? part.descendingMap() : part).entrySet().stream().limit(limit).toList());
      overlaid += queued() > 0 ? 1 : 0;
    }
    assertThat(overlaid).isGreaterThan(2000);
  }

  @Test
  @Tag("integration")
  void readersNeverSeeHalfABatchBesideMergesAndCompaction() throws Exception {
    open(Platform.system(), EngineFixture::key);
    writeBoth(null);
    Executor threads = task -> new Thread(task).start();
    CompletableFuture<?> writing =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 200_000; i++) {
                writeBoth(i % 3 == 0 ? null : key(i));
                put(key(1 + i * 17 % (KEYS - 1)), Bytes.EMPTY);
              }
            },
            threads);
    List<Runnable> steps = new ArrayList<>(List.<Runnable>of(engine::compact));
    for (boolean scans : List.of(false, true)) {
      steps.add(() -> {
        List<@Nullable Bytes> both =
            engine.readConsistently(
                state -> Arrays.asList(read(state, 0, scans), read(state, KEYS, scans)));
        assertThat(both.get(1)).isEqualTo(both.get(0));
      });
    }

    CompletableFuture.allOf(
            steps.stream()
                .map(step ->
                    CompletableFuture.runAsync(
                        () -> {
                          do {
                            step.run();
                          } while (!writing.isDone());
                        },
                        threads))
                .toArray(CompletableFuture<?>[]::new))
        .get();

    writing.get();
    writeBoth(null);
    model.remove(key(0));
    assertThat(contents(engine, table)).isEqualTo(model);
  }
}
