package dev.quoin.kv.examples;

import com.google.inject.Module;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.concurrent.atomic.LongAdder;

/**
 * A decorator that counts the writes to any engine. Its {@link #module} is the same for an embedded
 * store, a node and a member.
 */
public final class CountingEngine extends ForwardingStorageEngine {
  private final LongAdder writes;

  /** Decorates an engine. */
  public CountingEngine(StorageEngine engine, LongAdder writes) {
    super(engine);
    this.writes = writes;
  }

  /**
   * Returns a Guice module that chooses the engines of {@code factory}, and counts their writes.
   */
  public static Module module(StorageEngineFactory factory, LongAdder writes) {
    StorageEngineFactory counted = factory.decorate(engine -> new CountingEngine(engine, writes));
    return binder -> binder.bind(StorageEngineFactory.class).toInstance(counted);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    super.write(batch, durability);
    writes.increment();
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    super.put(table, key, head, body, durability);
    writes.increment();
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    super.delete(table, key, durability);
    writes.increment();
  }
}
