package dev.quoin.kv.internal.engine;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.StorageEngine;

/**
 * A listener that learns which of Quoin's engines a factory has opened. A node thereby reaches the
 * engine under a decorator that does not forward the default methods of {@link StorageEngine}.
 */
public interface OpenedEngines extends StorageListener {
  void opened(StorageEngine engine);

  /** Reports an engine if the listener wants that, and returns the engine. */
  static StorageEngine opened(StorageListener listener, StorageEngine engine) {
    if (listener instanceof OpenedEngines observer) {
      observer.opened(engine);
    }
    return engine;
  }
}
