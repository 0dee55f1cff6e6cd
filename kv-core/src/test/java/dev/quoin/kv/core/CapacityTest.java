package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests keyspaces with a capacity. By default, background work runs only as a test advances time.
 */
class CapacityTest {
  private static final Bytes VALUE = utf8("value");

  @TempDir Path directory;
  private VirtualTime time = new VirtualTime(1);
  private StorageEngine engine;
  private EmbeddedKv kv;
  private Keyspace cache;

  @BeforeEach
  void openEngine() {
    engine = Stores.engine(directory);
    open();
  }

  @AfterEach
  void closeEngine() {
    kv.close();
    engine.close();
  }

  /** Opens a store. If the last one was not closed, it is abandoned like a killed process. */
  private void open() {
    time = new VirtualTime(1);
    // These tests write tens of thousands of single entries, and none cuts the power.
    EmbeddedOptions options = EmbeddedOptions.defaults().durability(Durability.BUFFERED);
    kv = EmbeddedKv.open(engine, options.keepEngineOpen().platform(platform()));
    cache = kv.keyspace("k");
  }

  private Platform platform() {
    return Platform.system().withClock(time).withScheduler(time);
  }

  private void rest() {
    time.advance(Duration.ofSeconds(3));
  }

  private static Bytes key(int number) {
    return utf8(Integer.toString(number));
  }

  private void put(int from, int to) {
    IntStream.range(from, to).forEach(i -> cache.put(key(i), VALUE));
  }

  private long count() {
    return cache.count(KeyRange.all());
  }

  private List<String> keys() {
    return cache.scan(Scan.all()).entries().stream().map(entry -> entry.key().toUtf8()).toList();
  }

  @Test
  void keyspaceAboveItsCapacityLosesTheEntriesWrittenLongestAgo() {
    Keyspace ordinary = kv.keyspace("ordinary");
    ordinary.put(key(0), VALUE);
    kv.setCapacity("k", Capacity.ofEntries(3));
    for (int i : new int[] {5, 4, 3, 5, 2, 1}) {
      cache.put(key(i), VALUE);
    }
    rest();
    assertThat(keys()).containsExactly("1", "2", "5");
    assertThat(ordinary.get(key(0))).isPresent();
    assertThat(kv.capacity("ordinary")).isEqualTo(Capacity.UNLIMITED);
  }

  @Test
  void overwritesAndDeletesInAFullKeyspaceEvictNothing() {
    kv.setCapacity("k", Capacity.ofEntries(100));
    put(0, 100);
    for (int i = 0; i < 500; i++) {
      cache.delete(key(99));
      put(98, 100);
    }
    rest();
    assertThat(count()).isEqualTo(100);
  }

  @Test
  void capacityInBytesEvictsAnEntryThatCanNeverFitBeforeOlderOnes() {
    kv.setCapacity("k", Capacity.ofBytes(20));
    put(0, 5);
    rest();
    assertThat(keys()).containsExactly("2", "3", "4");
    cache.put(key(9), utf8("x".repeat(20)));
    rest();
    assertThat(keys()).containsExactly("2", "3", "4");
  }

  @Test
  void everyKindOfWriteEvictsWhenTheBackgroundDoesNotRun() {
    kv.setCapacity("k", Capacity.ofEntries(100));
    PutOptions hour = PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1));
    try (StoreService service =
        StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE)) {
      RequestContext context = RequestContext.until(time.nanos() + Duration.ofSeconds(9).toNanos());
      List<IntConsumer> writes =
          List.of(
              i -> cache.put(key(i), VALUE),
              i -> cache.put(key(i), VALUE, hour),
              i -> cache.increment(key(i), 1),
              i -> cache.batch(Batch.builder().put(key(i), VALUE).put(key(-i), VALUE).build()),
              i ->
                  service.execute(
                      context,
                      new Request.Many(
                          List.of(ServedStore.put("a" + i, ""), ServedStore.put("b" + i, "")))),
              i ->
                  kv.transact(tx -> {
                    tx.put("first", key(0), VALUE);
                    tx.put("k", key(i), VALUE);
                    return true;
                  }));
      int next = 1;
      for (IntConsumer write : writes) {
        for (int i = 0; i < 400; i++) {
          write.accept(next++);
          assertThat(count()).isLessThanOrEqualTo(130);
        }
        assertThat(count()).isGreaterThanOrEqualTo(100);
      }
    }
  }

  @Test
  void capacitySetOnALargeKeyspaceKeepsItsNewestEntries() {
    put(0, 20_000);
    kv.setCapacity("k", Capacity.ofEntries(9_000));
    rest();
    assertThat(count()).isEqualTo(9_000);
    assertThat(IntStream.range(11_010, 20_000)).allMatch(i -> cache.get(key(i)).isPresent());
  }

  @Test
  void entriesOfALeaseAreNeitherCountedNorEvicted() {
    kv.setCapacity("k", Capacity.ofEntries(2));
    try (Lease lease = kv.lease(Duration.ofHours(1))) {
      lease.put("k", key(0), VALUE);
      put(1, 6);
      rest();
      assertThat(keys()).containsExactly("0", "4", "5");
    }
  }

  @Test
  void keyspacesOfLocksAndUsersRefuseACapacity() {
    for (String name : List.of("locks", Identity.ACCOUNTS)) {
      assertFails(ErrorCode.INVALID_ARGUMENT, () -> kv.setCapacity(name, Capacity.ofEntries(1)));
    }
  }

  @Test
  void watchReportsAnEvictionAsADeletion() {
    kv.close();
    kv = EmbeddedKv.open(engine, EmbeddedOptions.defaults().keepEngineOpen());
    cache = kv.keyspace("k");
    put(0, 2);
    try (Watch watch = cache.watch(KeyRange.all())) {
      kv.setCapacity("k", Capacity.ofEntries(1));
      Change eviction = watch.next(Duration.ofSeconds(20)).orElseThrow();
      assertThat(eviction.key()).isEqualTo(key(0));
      assertThat(eviction.value()).isEmpty();
      assertThat(eviction.isExpiry()).isFalse();
    }
  }

  @Test
  void shortRunsKeepTheCapacityAndStayNearIt() {
    kv.setCapacity("k", Capacity.ofEntries(50));
    for (int run = 0; run < 40; run++) {
      put(3 * run, 3 * run + 3);
      kv.close();
      open();
      assertThat(count()).isEqualTo(Math.min(50, 3 * run + 3));
    }
    assertThat(kv.capacity("k")).isEqualTo(Capacity.ofEntries(50));
  }

  @Test
  void shortRunsOnALargeKeyspaceShareTheCostOfEvicting() {
    put(0, 20_000);
    kv.setCapacity("k", Capacity.ofEntries(20_000));
    kv.close();
    long[] counts = new long[3];
    for (int run = 0; run < counts.length; run++) {
      open();
      put(20_000 + 900 * run, 20_900 + 900 * run);
      kv.close();
      counts[run] = Stores.countRecords(engine, "d1");
    }
    assertThat(counts).containsExactly(20_900, 21_800, 20_000);
  }

  @Test
  void storeThatCrashedMeasuresItsKeyspaceAgain() {
    kv.setCapacity("k", Capacity.ofEntries(100));
    kv.close();
    open();
    put(0, 115);
    open();
    assertThat(count()).isEqualTo(115);
    rest();
    assertThat(count()).isEqualTo(100);
  }

  @Test
  void removingTheCapacityOrDroppingTheKeyspaceEndsEviction() {
    for (Runnable end :
        List.<Runnable>of(
            () -> kv.setCapacity("k", Capacity.UNLIMITED), () -> kv.dropKeyspace("k"))) {
      kv.setCapacity("k", Capacity.ofEntries(1));
      end.run();
      put(0, 10);
      kv.close();
      open();
      rest();
      assertThat(count()).isEqualTo(10);
      assertThat(kv.capacity("k")).isEqualTo(Capacity.UNLIMITED);
    }
    kv.setCapacity("absent", Capacity.UNLIMITED);
    assertThat(kv.keyspaces()).containsExactly("k");
  }

  @Test
  void zipfReadsHitAlmostAsOftenAsInAnExactLruCache() {
    int room = 500;
    double[] cumulative = new double[10 * room];
    Arrays.setAll(cumulative, rank -> Math.pow(rank + 1, -0.99));
    Arrays.parallelPrefix(cumulative, Double::sum);
    kv.setCapacity("k", Capacity.ofEntries(room));
    Random random = new Random(1);
    Set<Integer> lru = new LinkedHashSet<>();
    int lruHits = 0;
    int hits = 0;
    for (int i = 0; i < 30_000; i++) {
      int rank =
          ~Arrays.binarySearch(cumulative, random.nextDouble() * cumulative[cumulative.length - 1]);
      lruHits += lru.remove(rank) ? 1 : 0;
      lru.add(rank);
      if (lru.size() > room) {
        lru.remove(lru.iterator().next());
      }
      if (cache.get(key(rank)).isPresent()) {
        hits++;
      } else {
        cache.put(key(rank), VALUE);
      }
      time.advance(Duration.ofMillis(1));
    }
    assertThat(count()).isLessThanOrEqualTo(room * 11 / 10 + 1);
    assertThat(hits).isGreaterThan(lruHits * 9 / 10);
  }
}
