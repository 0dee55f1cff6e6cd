package dev.quoin.kv.idle;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** An engine whose syncs can be paused. A synced write then reaches the engine before it waits. */
final class StallingEngine extends ForwardingStorageEngine {
  /** The number of syncs that have begun. */
  final AtomicInteger syncs = new AtomicInteger();

  private volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);

  StallingEngine(StorageEngine engine) {
    super(engine);
  }

  void stall() {
    disk = new CompletableFuture<>();
  }

  void resume() {
    disk.complete(true);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    super.write(batch, Durability.BUFFERED);
    syncIf(durability);
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    super.put(table, key, head, body, Durability.BUFFERED);
    syncIf(durability);
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    super.delete(table, key, Durability.BUFFERED);
    syncIf(durability);
  }

  private void syncIf(Durability durability) {
    if (durability == Durability.SYNC) {
      sync();
    }
  }

  @Override
  public void sync() {
    syncs.incrementAndGet();
    disk.join();
    super.sync();
  }
}
