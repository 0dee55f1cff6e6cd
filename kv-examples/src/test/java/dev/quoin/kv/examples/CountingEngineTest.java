package dev.quoin.kv.examples;

import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.EngineDecoratorTck;
import java.util.concurrent.atomic.LongAdder;

class CountingEngineTest extends EngineDecoratorTck {
  @Override
  protected StorageEngine decorate(StorageEngine engine) {
    return new CountingEngine(engine, new LongAdder());
  }
}
