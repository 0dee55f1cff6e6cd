package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ValueHeader;
import org.jspecify.annotations.Nullable;

/** The decoded header and value of an entry. */
public record StoredEntry(ValueHeader header, Bytes value) {
  /** Splits a stored value that {@link ValueHeader#decode} has verified. */
  public static StoredEntry of(ValueHeader header, Bytes stored) {
    return new StoredEntry(header, stored.slice(header.bytes(), stored.length()));
  }

  /** Verifies and splits a stored value, as {@link ValueHeader#decode} does. */
  public static StoredEntry decode(String keyspace, Bytes key, Bytes stored) {
    return of(ValueHeader.decode(keyspace, key, stored), stored);
  }

  static @Nullable Version version(@Nullable StoredEntry entry) {
    return entry == null ? null : entry.header.version();
  }

  static @Nullable ValueHeader headerOf(@Nullable StoredEntry entry) {
    return entry == null ? null : entry.header;
  }
}
