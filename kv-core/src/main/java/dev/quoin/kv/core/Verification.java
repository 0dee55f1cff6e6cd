package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.LenientCursor;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import java.util.Set;

/** One run of {@link EmbeddedKv#verify}. */
final class Verification {
  /** The number of entries between two progress reports. */
  static final int PROGRESS_INTERVAL = 4096;

  private final EmbeddedStore store;
  private final VerifyListener listener;
  private long entries;
  private long bytes;
  private long damaged;

  Verification(EmbeddedStore store, VerifyListener listener) {
    this.store = store;
    this.listener = listener;
  }

  VerifyReport run() {
    Set<String> names = store.directory.names();
    for (String name : names) {
      KeyspaceTable keyspace = store.directory.find(name);
      if (keyspace != null) {
        verify(keyspace);
      }
    }
    store.engine.verify();
    return new VerifyReport(names.size(), entries, bytes, damaged);
  }

  private void verify(KeyspaceTable keyspace) {
    String name = keyspace.route().name();
    try (LenientCursor cursor =
        new LenientCursor(store.engine, keyspace.table(), ScanRange.all())) {
      while (cursor.next()) {
        verify(name, cursor);
      }
    }
    listener.progress(name, entries, bytes);
  }

  private void verify(String name, LenientCursor entry) {
    Bytes key = entry.key();
    try {
      bytes += key.length() + ValueHeader.read(name, key, stored(name, entry)).value().length();
    } catch (KvException e) {
      bytes += key.length() + entry.storedBytes();
      damaged++;
      listener.damaged(name, key, e);
    }
    if (++entries % PROGRESS_INTERVAL == 0) {
      listener.progress(name, entries, bytes);
    }
  }

  /** Adds the keyspace and the key to the engine's message, which names only a file. */
  private static Bytes stored(String name, Cursor entry) {
    try {
      return entry.value();
    } catch (KvException e) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "keyspace " + name + ", key " + entry.key() + ": " + e.getMessage(),
          e);
    }
  }
}
