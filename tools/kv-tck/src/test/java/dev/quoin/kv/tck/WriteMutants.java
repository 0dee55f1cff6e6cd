package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Engines with defects in puts, deletes, batches, durability and limits. */
final class WriteMutants {
  private WriteMutants() {}

  static List<Mutant> all() {
    Class<?> values = StorageEngineTck.Values.class;
    Class<?> batches = StorageEngineTck.Batches.class;
    Class<?> limits = StorageEngineTck.Limits.class;
    Class<?> durabilities = StorageEngineTck.Durabilities.class;
    String cleanCloseTest = "bufferedAndSyncedWritesSurviveACleanClose";
    return List.of(
        Mutant.of(
            "the head of a two-part value is lost",
            values,
            "putOfAValuePassedInTwoPartsStoresTheirConcatenation",
            LostHead::new),
        Mutant.of(
            "the offset of an array slice is ignored",
            values,
            "putStoresTheExactBytesOfKeysAndValuesPassedAsArraySlices",
            IgnoredOffset::new),
        Mutant.of("a delete is lost", values, "aDeleteSurvivesAReopen", LostDelete::new),
        Mutant.of(
            "a deleted key reappears after a reopen",
            values,
            "aDeleteSurvivesAReopen",
            UndoesDeletesOnClose::new),
        Mutant.of(
            "every tenth delete is lost",
            StorageEngineTck.Model.class,
            "randomOperationsMatchASortedMapModel",
            RarelyLostDelete::new),
        Mutant.of(
            "an empty key is stored as a zero byte",
            values,
            "putGetAndDeleteRefuseAnEmptyKey",
            engine -> new ChangedKeys(engine, key -> key.isEmpty() ? Samples.bytes(0) : key)),
        Mutant.of(
            "a batch is applied write by write",
            StorageEngineTck.Concurrency.class,
            "concurrentBatchesSurviveAReopen",
            SplitBatches::new),
        Mutant.of(
            "the first write of a key in a batch wins",
            batches,
            "theLastWriteOfAKeyInABatchWinsAfterAReopen",
            engine -> new ChangedBatches(engine, Collections::reverse)),
        Mutant.of(
            "the last write of a batch is lost",
            batches,
            "aBatchForSeveralTablesSurvivesAReopen",
            engine ->
                new ChangedBatches(
                    engine, writes -> writes.subList(writes.size() - 1, writes.size()).clear())),
        Mutant.of(
            "writing a batch clears it",
            batches,
            "writingTheSameBatchTwiceAppliesItsOperationsAgain",
            ClearedBatches::new),
        Mutant.of(
            "another engine's batch is accepted",
            batches,
            "theBatchOfAnotherEngineIsRefused",
            ForeignBatches::new),
        Mutant.of(
            "BUFFERED writes are lost on close",
            durabilities,
            cleanCloseTest,
            engine -> new LosesPutsOnClose(engine, Durability.BUFFERED::equals)),
        Mutant.of(
            "SYNC writes are lost on close",
            durabilities,
            cleanCloseTest,
            engine -> new LosesPutsOnClose(engine, Durability.SYNC::equals)),
        Mutant.of(
            "NONE writes are lost despite a sync",
            durabilities,
            "syncPersistsEarlierWritesThatRequestedNoDurability",
            engine -> new LosesPutsOnClose(engine, Durability.NONE::equals)),
        Mutant.of(
            "synced writes are not group-committed",
            durabilities,
            "engineNeedsFewerDiskSyncsThanWritesWhenSyncedWritesAreConcurrent",
            NoGroupCommit::new),
        Mutant.of(
            "an oversized key is truncated",
            limits,
            "aKeyOverTheLengthLimitIsRefused",
            engine ->
                new ChangedKeys(
                    engine,
                    key -> key.slice(0, Math.min(key.length(), engine.limits().keyBytes())))),
        Mutant.of(
            "an oversized batch is applied before it is rejected",
            limits,
            "aBatchAtTheSizeLimitIsWrittenAndALargerOneIsRefusedEntirely",
            LateLimitCheck::new));
  }

  private static final class LostHead extends ForwardingEngine {
    LostHead(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      engine.put(table, key, body, durability);
    }
  }

  private static final class IgnoredOffset extends ForwardingEngine {
    IgnoredOffset(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      Bytes wrong = UnsafeBytes.wrap(UnsafeBytes.array(body), 0, body.length());
      engine.put(table, key, head, wrong, durability);
    }
  }

  private static final class LostDelete extends ForwardingEngine {
    LostDelete(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void delete(Table table, Bytes key, Durability durability) {}
  }

  private static final class UndoesDeletesOnClose extends ForwardingEngine {
    private final List<Runnable> undo = Collections.synchronizedList(new ArrayList<>());

    UndoesDeletesOnClose(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void delete(Table table, Bytes key, Durability durability) {
      Bytes before = engine.get(table, key);
      engine.delete(table, key, durability);
      if (before != null) {
        undo.add(() -> engine.put(table, key, before, durability));
      }
    }

    @Override
    public void close() {
      undo.forEach(Runnable::run);
      undo.clear();
      engine.close();
    }
  }

  private static final class RarelyLostDelete extends ForwardingEngine {
    private final AtomicInteger deletes = new AtomicInteger();

    RarelyLostDelete(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void delete(Table table, Bytes key, Durability durability) {
      if (deletes.incrementAndGet() % 10 != 0) {
        engine.delete(table, key, durability);
      }
    }
  }

  /** Changes the key of each put. */
  static final class ChangedKeys extends ForwardingEngine {
    private final UnaryOperator<Bytes> change;

    ChangedKeys(StorageEngine engine, UnaryOperator<Bytes> change) {
      super(engine);
      this.change = change;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      engine.put(table, change.apply(key), head, body, durability);
    }
  }

  /** The base class of mutants that record their batches and change how they are written. */
  private abstract static class RecordingEngine extends ForwardingEngine {
    RecordingEngine(StorageEngine engine) {
      super(engine);
    }

    @Override
    public WriteBatch newBatch() {
      return new RecordedBatch(engine.newBatch());
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      write((RecordedBatch) batch, durability);
    }

    abstract void write(RecordedBatch batch, Durability durability);

    final void apply(List<Consumer<WriteBatch>> writes, Durability durability) {
      try (WriteBatch fresh = engine.newBatch()) {
        writes.forEach(write -> write.accept(fresh));
        engine.write(fresh, durability);
      }
    }
  }

  private static final class SplitBatches extends RecordingEngine {
    SplitBatches(StorageEngine engine) {
      super(engine);
    }

    @Override
    void write(RecordedBatch batch, Durability durability) {
      batch.writes.forEach(write -> apply(List.of(write), durability));
    }
  }

  private static final class ChangedBatches extends RecordingEngine {
    private final Consumer<List<Consumer<WriteBatch>>> change;

    ChangedBatches(StorageEngine engine, Consumer<List<Consumer<WriteBatch>>> change) {
      super(engine);
      this.change = change;
    }

    @Override
    void write(RecordedBatch batch, Durability durability) {
      List<Consumer<WriteBatch>> writes = new ArrayList<>(batch.writes);
      change.accept(writes);
      apply(writes, durability);
    }
  }

  private static final class ClearedBatches extends RecordingEngine {
    ClearedBatches(StorageEngine engine) {
      super(engine);
    }

    @Override
    void write(RecordedBatch batch, Durability durability) {
      engine.write(batch.batch, durability);
      batch.clear();
    }
  }

  private static final class ForeignBatches extends RecordingEngine {
    ForeignBatches(StorageEngine engine) {
      super(engine);
    }

    @Override
    void write(RecordedBatch batch, Durability durability) {
      engine.sync();
    }
  }

  /** Undoes, on close, the puts that had a matching durability. */
  private static final class LosesPutsOnClose extends ForwardingEngine {
    private final Predicate<Durability> lost;
    private final List<Runnable> undo = Collections.synchronizedList(new ArrayList<>());

    LosesPutsOnClose(StorageEngine engine, Predicate<Durability> lost) {
      super(engine);
      this.lost = lost;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      engine.put(table, key, head, body, durability);
      if (lost.test(durability)) {
        undo.add(() -> engine.delete(table, key, durability));
      }
    }

    @Override
    public void close() {
      undo.forEach(Runnable::run);
      undo.clear();
      engine.close();
    }
  }

  private static final class NoGroupCommit extends ForwardingEngine {
    NoGroupCommit(StorageEngine engine) {
      super(engine);
    }

    @Override
    public synchronized void put(
        Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      engine.put(table, key, head, body, durability);
    }
  }

  private static final class LateLimitCheck extends ForwardingEngine {
    LateLimitCheck(StorageEngine engine) {
      super(engine);
    }

    @Override
    public WriteBatch newBatch() {
      return new MultipartBatch(engine.newBatch());
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      MultipartBatch multipart = (MultipartBatch) batch;
      multipart.parts.add(multipart.current);
      for (WriteBatch part : multipart.parts) {
        engine.write(part, durability);
      }
      if (multipart.parts.size() > 1) {
        throw KvException.notApplied(ErrorCode.TOO_LARGE, "batch: too large");
      }
      multipart.parts.clear();
    }

    /** A batch that starts a new part whenever it reaches the size limit. */
    private final class MultipartBatch implements WriteBatch {
      private final List<WriteBatch> parts = new ArrayList<>();
      private WriteBatch current;

      MultipartBatch(WriteBatch first) {
        this.current = first;
      }

      @Override
      public void put(Table table, Bytes key, Bytes head, Bytes body) {
        if (current.bytes() + key.length() + head.length() + body.length()
            > limits().batchBytes()) {
          parts.add(current);
          current = engine.newBatch();
        }
        current.put(table, key, head, body);
      }

      @Override
      public void delete(Table table, Bytes key) {
        current.delete(table, key);
      }

      @Override
      public int count() {
        return current.count();
      }

      @Override
      public long bytes() {
        return current.bytes();
      }

      @Override
      public void clear() {
        parts.clear();
        current.clear();
      }

      @Override
      public void close() {
        current.close();
      }
    }
  }
}
