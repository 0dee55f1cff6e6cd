package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ValueHeader;
import org.jspecify.annotations.Nullable;

/**
 * An entry as a command meets it.
 *
 * @param header which write it is of, and when it expires
 * @param value its value
 */
public record StoredEntry(ValueHeader header, Bytes value) {
  /** Takes apart what {@link ValueHeader#decode} has found to be whole. */
  public static StoredEntry of(ValueHeader header, Bytes stored) {
    return new StoredEntry(header, stored.slice(header.bytes(), stored.length()));
  }

  static @Nullable Version version(@Nullable StoredEntry entry) {
    return entry == null ? null : entry.header.version();
  }
}
