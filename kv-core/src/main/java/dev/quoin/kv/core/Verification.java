package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
    KeyRange rest = KeyRange.all();
    while (rest != null) {
      rest = verify(keyspace, rest);
    }
    listener.progress(keyspace.route().name(), entries, bytes);
  }

  /** Reads up to the first entry that the engine rejects. Returns the range after it, if any. */
  private @Nullable KeyRange verify(KeyspaceTable keyspace, KeyRange range) {
    String name = keyspace.route().name();
    Bytes last = null;
    try (Cursor cursor = store.engine.scan(keyspace.table(), ScanRange.forward(range))) {
      while (cursor.next()) {
        last = cursor.key();
        verify(name, last, cursor.value());
      }
      return null;
    } catch (KvException e) {
      // A keys-only scan gets past a damaged value, and fails if the key is unreadable too.
      Bytes key =
          e.code() == ErrorCode.DAMAGED
              ? keyspace.reader().first(last == null ? range : after(last))
              : null;
      if (key == null) {
        throw e;
      }
      entries++;
      damaged++;
      listener.damaged(
          name,
          key,
          KvException.notApplied(
              ErrorCode.DAMAGED, "keyspace " + name + ", key " + key + ": " + e.getMessage(), e));
      return after(key);
    }
  }

  private void verify(String name, Bytes key, Bytes stored) {
    try {
      bytes += key.length() + ValueHeader.read(name, key, stored).value().length();
    } catch (KvException e) {
      bytes += key.length() + stored.length();
      damaged++;
      listener.damaged(name, key, e);
    }
    if (++entries % PROGRESS_INTERVAL == 0) {
      listener.progress(name, entries, bytes);
    }
  }

  private static KeyRange after(Bytes key) {
    return new KeyRange(key.concat(Bytes.copyOf(new byte[1])), null);
  }
}
