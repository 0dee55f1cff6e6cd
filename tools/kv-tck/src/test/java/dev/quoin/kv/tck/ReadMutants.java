package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Engines with defects in gets, scans and snapshots. */
final class ReadMutants {
  private ReadMutants() {}

  static List<Mutant> all() {
    Class<?> values = StorageEngineTck.Values.class;
    Class<?> cursors = StorageEngineTck.Cursors.class;
    Class<?> snapshots = StorageEngineTck.Snapshots.class;
    String bounds = "scanIncludesTheLowerBoundAndExcludesTheUpperBound";
    return List.of(
        Mutant.of(
            "keys are ordered as signed bytes",
            values,
            "theOrderOfKeysSurvivesAReopen",
            engine -> new ChangedScans(engine, ReadMutants::signedOrder)),
        Mutant.of(
            "the upper bound is inclusive",
            cursors,
            bounds,
            engine -> new ChangedRanges(engine, range -> endIncluded(range, true))),
        Mutant.of(
            "the upper bound is inclusive in reverse scans",
            cursors,
            bounds,
            engine -> new ChangedRanges(engine, range -> endIncluded(range, range.reverse()))),
        Mutant.of(
            "the lower bound is exclusive",
            cursors,
            bounds,
            engine -> new ChangedRanges(engine, ReadMutants::startExcluded)),
        Mutant.of(
            "reverse scans run forward",
            cursors,
            bounds,
            engine -> new ChangedRanges(engine, range -> ScanRange.forward(range.keys()))),
        Mutant.of(
            "bounds are truncated to the key length limit",
            cursors,
            "scanAcceptsRangeBoundsLongerThanTheMaximumKeyLength",
            engine ->
                new ChangedRanges(engine, range -> truncate(range, engine.limits().keyBytes()))),
        Mutant.of(
            "an empty or inverted range scans all keys",
            cursors,
            "scanOfAnEmptyOrInvertedRangeReturnsNoEntries",
            engine ->
                new ChangedRanges(
                    engine, range -> range.keys().isEmpty() ? ScanRange.all() : range)),
        Mutant.of(
            "a keys-only scan returns values",
            cursors,
            "aKeysOnlyScanReturnsEmptyValues",
            engine ->
                new ChangedRanges(
                    engine, range -> new ScanRange(range.keys(), range.reverse(), false))),
        Mutant.of(
            "a scan stops after its first chunk",
            cursors,
            "longScansReturnEveryEntryOnceInOrder",
            engine ->
                new ChangedScans(engine, pairs -> pairs.subList(0, Math.min(1024, pairs.size())))),
        Mutant.of(
            "an entry is repeated at a chunk boundary",
            cursors,
            "longScansReturnEveryEntryOnceInOrder",
            engine -> new ChangedScans(engine, ReadMutants::withDuplicate)),
        Mutant.of(
            "a cursor sees later writes",
            cursors,
            "aCursorDoesNotSeeLaterWrites",
            LiveCursors::new),
        Mutant.of(
            "a cursor has a key before its first entry",
            cursors,
            "cursorKeyAndValueThrowBeforeTheFirstEntry",
            EagerCursors::new),
        Mutant.of(
            "a closed cursor still advances",
            cursors,
            "advancingAClosedTableCursorFailsWithAClosedError",
            UnclosableCursors::new),
        Mutant.of(
            "a snapshot sees later writes",
            snapshots,
            "aSnapshotDoesNotSeeLaterWrites",
            engine -> new ChangedSnapshots(engine, () -> new LiveSnapshot(engine))),
        Mutant.of(
            "a snapshot is taken when it is first read",
            snapshots,
            "aSnapshotIsConsistentAcrossTables",
            engine -> new ChangedSnapshots(engine, () -> new LateSnapshot(engine))),
        Mutant.of(
            "returned values share a reused buffer",
            values,
            "valuesReturnedByReadsStayUnchangedAfterOverwritesAndEngineClose",
            ReusedBuffer::new),
        Mutant.of(
            "an empty value reads as absent",
            values,
            "engineStoresAnEmptyValueAndReturnsItAfterAReopen",
            EmptyIsAbsent::new),
        Mutant.of(
            "each thread caches its reads",
            StorageEngineTck.Concurrency.class,
            "aCompletedWriteIsVisibleToOtherThreads",
            StaleReads::new),
        Mutant.of(
            "long keys with a common prefix collide",
            StorageEngineTck.Model.class,
            "randomOperationsMatchASortedMapModel",
            engine ->
                new WriteMutants.ChangedKeys(
                    engine, key -> key.slice(0, Math.min(400, key.length())))));
  }

  private static List<Samples.Pair> signedOrder(List<Samples.Pair> pairs) {
    List<Samples.Pair> sorted = new ArrayList<>(pairs);
    sorted.sort((a, b) -> Arrays.compare(a.key().toByteArray(), b.key().toByteArray()));
    return sorted;
  }

  private static List<Samples.Pair> withDuplicate(List<Samples.Pair> pairs) {
    List<Samples.Pair> more = new ArrayList<>(pairs);
    if (more.size() > 256) {
      more.add(256, more.get(255));
    }
    return more;
  }

  private static ScanRange endIncluded(ScanRange range, boolean wanted) {
    Bytes to = range.keys().to();
    return to == null || !wanted
        ? range
        : new ScanRange(
            new KeyRange(range.keys().from(), KeyRange.after(to)),
            range.reverse(),
            range.keysOnly());
  }

  private static ScanRange startExcluded(ScanRange range) {
    Bytes from = range.keys().from();
    return from == null
        ? range
        : new ScanRange(
            new KeyRange(KeyRange.after(from), range.keys().to()),
            range.reverse(),
            range.keysOnly());
  }

  private static ScanRange truncate(ScanRange range, int length) {
    return new ScanRange(
        new KeyRange(truncate(range.keys().from(), length), truncate(range.keys().to(), length)),
        range.reverse(),
        range.keysOnly());
  }

  private static @Nullable Bytes truncate(@Nullable Bytes bound, int length) {
    return bound == null || bound.length() <= length ? bound : bound.slice(0, length);
  }

  private static final class ChangedRanges extends ForwardingEngine {
    private final UnaryOperator<ScanRange> change;

    ChangedRanges(StorageEngine engine, UnaryOperator<ScanRange> change) {
      super(engine);
      this.change = change;
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return engine.scan(table, change.apply(range));
    }
  }

  private static final class ChangedScans extends ForwardingEngine {
    private final UnaryOperator<List<Samples.Pair>> change;

    ChangedScans(StorageEngine engine, UnaryOperator<List<Samples.Pair>> change) {
      super(engine);
      this.change = change;
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return new ListCursor(change.apply(Samples.pairs(engine, table, range)));
    }
  }

  private static final class LiveCursors extends ForwardingEngine {
    LiveCursors(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return new ListCursor(Samples.pairs(engine, table, range)) {
        @Override
        public Bytes value() {
          Bytes now = engine.get(table, key());
          return now == null ? Bytes.EMPTY : now;
        }
      };
    }
  }

  private static final class EagerCursors extends ForwardingEngine {
    EagerCursors(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      Cursor cursor = engine.scan(table, range);
      boolean hasFirst = cursor.next();
      return new ListCursor(List.of()) {
        private boolean begun;

        @Override
        public boolean next() {
          boolean more = begun ? cursor.next() : hasFirst;
          begun = true;
          return more;
        }

        @Override
        public Bytes key() {
          return cursor.key();
        }

        @Override
        public Bytes value() {
          return cursor.value();
        }
      };
    }
  }

  private static final class UnclosableCursors extends ForwardingEngine {
    UnclosableCursors(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return new ListCursor(Samples.pairs(engine, table, range)) {
        @Override
        public void close() {}
      };
    }
  }

  private static final class ChangedSnapshots extends ForwardingEngine {
    private final Supplier<Snapshot> snapshots;

    ChangedSnapshots(StorageEngine engine, Supplier<Snapshot> snapshots) {
      super(engine);
      this.snapshots = snapshots;
    }

    @Override
    public Snapshot snapshot() {
      return snapshots.get();
    }
  }

  private record LiveSnapshot(StorageEngine engine) implements Snapshot {
    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return engine.get(table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return engine.scan(table, range);
    }

    @Override
    public void close() {}
  }

  private static final class LateSnapshot implements Snapshot {
    private final StorageEngine engine;
    private @Nullable Snapshot taken;

    LateSnapshot(StorageEngine engine) {
      this.engine = engine;
    }

    private Snapshot taken() {
      if (taken == null) {
        taken = engine.snapshot();
      }
      return taken;
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return taken().get(table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return taken().scan(table, range);
    }

    @Override
    public void close() {}
  }

  private static final class ReusedBuffer extends ForwardingEngine {
    private final byte[] buffer = new byte[1 << 20];

    ReusedBuffer(StorageEngine engine) {
      super(engine);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      Bytes value = engine.get(table, key);
      if (value == null) {
        return null;
      }
      value.copyTo(buffer, 0);
      return UnsafeBytes.wrap(buffer, 0, value.length());
    }
  }

  private static final class EmptyIsAbsent extends ForwardingEngine {
    EmptyIsAbsent(StorageEngine engine) {
      super(engine);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      Bytes value = engine.get(table, key);
      return value == null || value.isEmpty() ? null : value;
    }
  }

  private static final class StaleReads extends ForwardingEngine {
    private final ThreadLocal<Map<Bytes, Bytes>> read = ThreadLocal.withInitial(HashMap::new);

    StaleReads(StorageEngine engine) {
      super(engine);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return read.get().computeIfAbsent(key, unread -> engine.get(table, key));
    }
  }
}
