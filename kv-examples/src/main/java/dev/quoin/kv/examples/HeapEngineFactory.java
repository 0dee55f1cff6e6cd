package dev.quoin.kv.examples;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Opens a {@link HeapEngine} in a directory, which it locks and marks as every engine must. */
public final class HeapEngineFactory implements StorageEngineFactory {
  private static final int FORMAT = 1;

  @Override
  public String name() {
    return HeapEngine.NAME;
  }

  @Override
  public boolean holdsLongKeys() {
    return true;
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    if (!settings.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "unknown settings: " + settings.keySet());
    }
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    checkSettings(settings);
    EngineDirectory locked = EngineDirectory.open(platform.files(), directory, name(), FORMAT);
    try {
      if (locked.isFresh()) {
        // A persistent engine creates its files first.
        EngineDirectory.mark(platform.files(), directory, name(), FORMAT);
      }
    } catch (IOException e) {
      locked.close();
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot mark " + directory + ": " + e, e);
    }
    return new HeapEngine(locked::close);
  }
}
