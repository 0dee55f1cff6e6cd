package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.ErrorCode.TOO_LARGE;
import static dev.quoin.kv.testkit.limits.Calls.MAX_KEY_BYTES;
import static dev.quoin.kv.testkit.limits.Calls.MIB;
import static dev.quoin.kv.testkit.limits.Calls.TIMEOUT;
import static dev.quoin.kv.testkit.limits.Calls.assertRefused;
import static dev.quoin.kv.testkit.limits.Calls.concurrently;
import static dev.quoin.kv.testkit.limits.Calls.key;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.testkit.limits.BatchShape.Write;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("campaign")
final class BatchLimitsTest {
  /** Some stores accept batches of tens of millions of writes, which exceed the heap of a test. */
  private static final int MAX_WRITES = 1_200_000;

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource(Setup.SOURCE + "all")
  @Covers({
    "Batch in an embedded store or on a standalone node",
    "Any request to a node, including a batch",
    "Write to a Raft pool, as encoded",
    "Write to any pool, as stored"
  })
  void largestBatchesOfTheLongestKeysAreApplied(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory)) {
      writeLargestBatches(setup, store, MAX_KEY_BYTES);

      // A store may combine concurrent batches, whose sum exceeds the limit of one.
      BatchShape shape = new BatchShape(Write.EXPIRING_PUT, MAX_KEY_BYTES);
      int most = Math.min(shape.mostAccepted(setup), 40_000);
      Keyspace shared = store.create("shared");
      concurrently(
          9,
          caller -> {
            Batch batch = shape.batch(caller * most, caller == 0 ? most : most / 16);
            store.via(caller).keyspace(shared.name()).batch(batch);
            batch.writes().forEach(write -> store.expect(shared, write.key(), Bytes.EMPTY));
          });
      store.assertSurvivesRestartAndRestore();
    }
  }

  /**
   * A setup takes up to a minute, so only the engine with the smallest batches runs, on one node,
   * unless the system property {@code quoin.limits.all} is true.
   */
  static Stream<Setup> forMostEntries() {
    return Setup.INCLUDES_SLOW
        ? Setup.all()
        : Setup.unreplicated().filter(setup -> setup.engine().name().equals("mmap"));
  }

  @ParameterizedTest
  @MethodSource("forMostEntries")
  @Covers({
    "Write to any pool, as stored",
    "Records that one write changes in a Raft shard",
    "Write to an eventual pool, as encoded",
    "Changes of one batch"
  })
  void batchesWithTheMostEntriesAreApplied(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory)) {
      writeLargestBatches(setup, store, 3);
      store.assertSurvivesRestartAndRestore();
    }
  }

  private static void writeLargestBatches(Setup setup, Store store, int keyBytes) {
    Keyspace keyspace = store.create("batches");
    int written = 0;
    int node = 0;
    for (Write write : Write.values()) {
      BatchShape shape = new BatchShape(write, keyBytes);
      int count = Math.min(shape.mostAccepted(setup), MAX_WRITES);
      // The deletes spare some plain puts, for the restart and the restore.
      int first = write == Write.DELETE ? 1_000 : written;
      Keyspace target = store.via(node++).keyspace(keyspace.name());
      try (Watch watch = setup.isOrdered() ? keyspace.watch(KeyRange.all()) : null) {
        if (count < MAX_WRITES) {
          int refused = shape.fewestRefused(setup);
          if (setup.isCluster()) {
            // This batch also exceeds any margin that a limit leaves.
            assertRefused(
                TOO_LARGE, () -> target.batch(shape.batch(first, refused + refused / 100)));
          }
          assertRefused(TOO_LARGE, () -> target.batch(shape.batch(first, refused)));
        }
        target.batch(shape.batch(first, count));
        int changes = write == Write.DELETE ? Math.min(count, written - first) : count;
        for (int i = first; i < first + changes; i++) {
          if (write == Write.DELETE) {
            store.expectDeleted(keyspace, key(i, keyBytes), Bytes.EMPTY);
          } else {
            store.expect(keyspace, key(i, keyBytes), Bytes.EMPTY);
          }
        }
        written += count;
        if (watch != null) {
          assertDelivered(watch, shape, first, changes);
        }
      } catch (KvException | AssertionError e) {
        throw new AssertionError(shape + " with a limit of " + count + " writes", e);
      }
    }
  }

  private static void assertDelivered(Watch watch, BatchShape shape, int first, int count) {
    try {
      for (int i = 0; i < count; i++) {
        Optional<Change> change = watch.next(TIMEOUT);
        if (change.isEmpty()
            || !change.get().key().equals(key(first + i, shape.keyBytes()))
            || change.get().value().isEmpty() != (shape.write() == Write.DELETE)) {
          throw new AssertionError("change %s of %s is %s".formatted(i, count, change));
        }
      }
    } catch (KvException e) {
      long historyBytes = Math.min(256 * MIB, Runtime.getRuntime().maxMemory() / 16);
      boolean exceedsHistory = count * (shape.keyBytes() + 40L) > historyBytes;
      if (e.code() != ErrorCode.HISTORY_GONE || !exceedsHistory) {
        throw e;
      }
    }
  }
}
