package dev.quoin.kv.tck.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** A forwarding engine for tests to override. {@link #beforeWrite} runs before every write. */
public class EngineDecorator extends ForwardingStorageEngine {
  public EngineDecorator(StorageEngine delegate) {
    super(delegate);
  }

  /** Called with the table of a single write, or with null for a batch. */
  protected void beforeWrite(@Nullable Table table) {}

  /** Blocks an engine call until the latch opens or the thread is interrupted. */
  protected static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    beforeWrite(null);
    super.write(batch, durability);
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    beforeWrite(table);
    super.put(table, key, head, body, durability);
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    beforeWrite(table);
    super.delete(table, key, durability);
  }
}
