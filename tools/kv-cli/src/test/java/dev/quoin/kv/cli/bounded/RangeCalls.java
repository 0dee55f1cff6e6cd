package dev.quoin.kv.cli.bounded;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Change;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.core.entry.ValueHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Fills a keyspace beyond the heap of its store, and checks the API's calls over all of it. */
final class RangeCalls {
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  private final Kv kv;
  private final Shape shape;
  private final long bytes;

  /** Fills keyspaces with {@code bytes} as stored, or until the engine's index is full. */
  RangeCalls(Kv kv, Shape shape, long bytes) {
    this.kv = kv;
    this.shape = shape;
    this.bytes = bytes;
  }

  private Keyspace keyspace(String name) {
    return kv.keyspace(name).withTimeout(TIMEOUT);
  }

  /** Returns the number of entries written. */
  int fill(String name, Expiry expiry) {
    Keyspace keyspace = keyspace(name);
    int count = 0;
    for (long written = 0; written < bytes; count += shape.batchEntries) {
      Batch.Builder batch = Batch.builder();
      for (int i = count; i < count + shape.batchEntries; i++) {
        Bytes key = shape.key(i);
        Bytes value = shape.value(i);
        batch.put(key, value, expiry);
        written += key.length() + value.length() + ValueHeader.MAX_BYTES - Long.BYTES;
      }
      try {
        keyspace.batch(batch.build());
      } catch (KvException e) {
        // The index of the mmap engine is on the heap, so it limits the number of tiny entries.
        if (e.code() != ErrorCode.NO_SPACE || count < 50_000) {
          throw e;
        }
        break;
      }
    }
    System.out.printf("%s: %s entries%n", name, count);
    return count;
  }

  void read(String name, int count) {
    Keyspace keyspace = keyspace(name);
    assertThat(keyspace.count(KeyRange.all())).isEqualTo(count);
    scan(keyspace, Scan.all(), count);
    scan(keyspace, Scan.all().keysOnly(), count);
    scan(keyspace, Scan.all().keysOnly().reversed().pageBytes(2 << 20), count);
  }

  private void scan(Keyspace keyspace, Scan scan, int count) {
    int seen = 0;
    for (ScanIterator entries = new ScanIterator(keyspace, scan); entries.hasNext(); seen++) {
      Entry entry = entries.next();
      int number = scan.isReverse() ? count - 1 - seen : seen;
      Bytes value = scan.isKeysOnly() ? Bytes.EMPTY : shape.value(number);
      if (!entry.key().equals(shape.key(number)) || !entry.value().equals(value)) {
        throw new AssertionError("entry %s of %s is %s".formatted(seen, scan, entry));
      }
    }
    assertThat(seen).isEqualTo(count);
  }

  /** Deletes all entries while the store records their previous values for a watch. */
  void deleteWatched(String name, int count) {
    Keyspace keyspace = keyspace(name);
    try (Watch watch = watch(keyspace, KeyRange.all())) {
      assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(count);
      for (int seen = 0; seen < count; seen++) {
        assertThat(watch.next(TIMEOUT).orElseThrow().value()).isEmpty();
      }
    } catch (KvException e) {
      rethrowUnlessLagging(e);
    }
    assertThat(keyspace.count(KeyRange.all())).isZero();
  }

  /**
   * Lets all entries expire at once, and waits until the store has removed them.
   *
   * @param at a time after the keyspace is filled
   * @param reach brings the store's clock to a time
   */
  void expire(String name, Instant at, Consumer<Instant> reach) {
    Keyspace keyspace = keyspace(name);
    int count = fill(name, Expiry.at(at));
    assertThat(keyspace.count(KeyRange.all())).as("before they expire").isEqualTo(count);
    watch(keyspace, KeyRange.all()).close();
    reach.accept(at);
    assertThat(keyspace.scan(Scan.all()).entries()).isEmpty();
    assertThat(keyspace.deleteRange(KeyRange.atLeast(shape.key(count / 2)))).isZero();
    await("the expired entries to be removed", () -> laterEntriesExpire(keyspace));
  }

  /** Each shard removes its entries in the order in which they expired. */
  private static boolean laterEntriesExpire(Keyspace keyspace) {
    int probes = 16;
    try (Watch watch = watch(keyspace, KeyRange.atLeast(utf8("a")))) {
      for (int i = 0; i < probes; i++) {
        Bytes key = utf8((char) ('a' + i) + "-probe");
        keyspace.put(key, key, PutOptions.ALWAYS.expiresAfter(Duration.ofMillis(1)));
      }
      for (int expired = 0; expired < probes; ) {
        Change change = watch.next(TIMEOUT).orElseThrow();
        expired += change.isExpiry() ? 1 : 0;
      }
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        rethrowUnlessLagging(e);
      }
      return false;
    }
  }

  void evict(String name) {
    Keyspace keyspace = keyspace(name);
    watch(keyspace, KeyRange.all()).close();
    kv.setCapacity(name, Capacity.ofEntries(32));
    await("the eviction", () -> keyspace.count(KeyRange.all()) <= 32);
    assertThat(keyspace.count(KeyRange.all())).isPositive();
  }

  private static Watch watch(Keyspace keyspace, KeyRange range) {
    return keyspace.watch(range, WatchOptions.DEFAULT.withPrevious());
  }

  /** No history holds four times the heap, so a watch may fall behind. */
  private static void rethrowUnlessLagging(KvException failure) {
    if (failure.code() != ErrorCode.HISTORY_GONE) {
      throw failure;
    }
  }

  /** Polls slowly, because the conditions are costly. */
  static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - end).as("waiting for %s", what).isNegative();
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
  }
}
