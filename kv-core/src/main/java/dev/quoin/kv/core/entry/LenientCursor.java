package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * An ascending cursor that continues after a value that the engine rejects. For such an entry,
 * {@link #value} throws DAMAGED instead of {@link #next}, which fails only if the key is unreadable
 * too. The entries after a damaged one are read at a later point in time.
 */
public final class LenientCursor implements Cursor {
  private final StorageReader engine;
  private final Table table;
  private final ScanRange range;

  /** Null at the start and after damage. */
  private @Nullable Cursor cursor;

  private @Nullable Bytes key;
  private Bytes value = Bytes.EMPTY;
  private @Nullable KvException damage;

  public LenientCursor(StorageReader engine, Table table, ScanRange range) {
    if (range.reverse()) {
      throw new IllegalArgumentException("the scan must be ascending");
    }
    this.engine = engine;
    this.table = table;
    this.range = range;
  }

  @Override
  public boolean next() {
    damage = null;
    try {
      if (cursor == null) {
        cursor = engine.scan(table, new ScanRange(rest(), false, range.keysOnly()));
      }
      if (!cursor.next()) {
        return false;
      }
      key = cursor.key();
      value = cursor.value();
      return true;
    } catch (KvException e) {
      rethrowUnlessDamage(e);
      close();
      return nextAfterDamage();
    }
  }

  private KeyRange rest() {
    return key == null ? range.keys() : new KeyRange(KeyRange.after(key), range.keys().to());
  }

  /** Looks the next key up, because the engine may have failed on a later entry. */
  private boolean nextAfterDamage() {
    try (Cursor keys = engine.scan(table, ScanRange.forward(rest()).withoutValues())) {
      while (keys.next()) {
        key = keys.key();
        if (lookUp(key)) {
          return true;
        }
      }
      return false;
    }
  }

  private boolean lookUp(Bytes next) {
    value = Bytes.EMPTY;
    try {
      Bytes stored = range.keysOnly() ? Bytes.EMPTY : engine.get(table, next);
      if (stored == null) {
        return false;
      }
      value = stored;
    } catch (KvException e) {
      rethrowUnlessDamage(e);
      damage = e;
    }
    return true;
  }

  @Override
  public Bytes key() {
    if (key == null) {
      throw new IllegalStateException("the cursor has no current entry; call next() first");
    }
    return key;
  }

  @Override
  public Bytes value() {
    if (damage != null) {
      throw damage;
    }
    return value;
  }

  /** Returns the length of the stored value, or 0 if it was not read. */
  public int storedBytes() {
    return value.length();
  }

  /** Returns the entry's header, or null if the engine or the header's checksum finds damage. */
  public @Nullable ValueHeader intactHeader() {
    try {
      return ValueHeader.decode(table.name(), key(), value());
    } catch (KvException e) {
      rethrowUnlessDamage(e);
      return null;
    }
  }

  private static void rethrowUnlessDamage(KvException failure) {
    if (failure.code() != ErrorCode.DAMAGED) {
      throw failure;
    }
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
