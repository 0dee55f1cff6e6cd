package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.internal.engine.IndexFullException;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.NeighbourReader;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An engine that ends the clients' snapshots, which keep old data, before it rejects a write for
 * lack of disk space. The memory budget counts the same with or without snapshots, so they stay if
 * that is what rejects a write.
 */
class SnapshotsGiveWay extends ForwardingStorageEngine {
  private final HeldSnapshots snapshots;

  private SnapshotsGiveWay(StorageEngine engine, HeldSnapshots snapshots) {
    super(engine);
    this.snapshots = snapshots;
  }

  /** Decorates an engine. The result is a {@link NeighbourReader} if the engine is one. */
  static StorageEngine decorate(StorageEngine engine, HeldSnapshots snapshots) {
    return engine instanceof NeighbourReader
        ? new WithNeighbours(engine, snapshots)
        : new SnapshotsGiveWay(engine, snapshots);
  }

  @Override
  public <T> T readConsistently(Function<StorageReader, T> reads) {
    return delegate().readConsistently(reads);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    try {
      delegate().write(batch, durability);
    } catch (KvException e) {
      makeRoomOrThrow(e);
      delegate().write(batch, durability);
    }
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    try {
      delegate().put(table, key, head, body, durability);
    } catch (KvException e) {
      makeRoomOrThrow(e);
      delegate().put(table, key, head, body, durability);
    }
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    try {
      delegate().delete(table, key, durability);
    } catch (KvException e) {
      makeRoomOrThrow(e);
      delegate().delete(table, key, durability);
    }
  }

  private void makeRoomOrThrow(KvException failure) {
    if (failure.code() != ErrorCode.NO_SPACE || failure.outcome() != Outcome.NOT_APPLIED) {
      throw failure;
    }
    if (failure.getCause() instanceof IndexFullException || !snapshots.giveWay()) {
      throw failure;
    }
  }

  private static final class WithNeighbours extends SnapshotsGiveWay implements NeighbourReader {
    WithNeighbours(StorageEngine engine, HeldSnapshots snapshots) {
      super(engine, snapshots);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key, BiConsumer<Bytes, Bytes> neighbours) {
      return ((NeighbourReader) delegate()).get(table, key, neighbours);
    }
  }
}
