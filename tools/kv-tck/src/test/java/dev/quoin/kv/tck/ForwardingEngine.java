package dev.quoin.kv.tck;

import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;

/** An engine that forwards every call to another engine. Mutants override selected methods. */
class ForwardingEngine extends ForwardingStorageEngine {
  final StorageEngine engine;

  ForwardingEngine(StorageEngine engine) {
    super(engine);
    this.engine = engine;
  }
}
