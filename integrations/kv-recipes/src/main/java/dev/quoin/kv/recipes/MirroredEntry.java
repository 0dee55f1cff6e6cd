package dev.quoin.kv.recipes;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entry, and either its decoded form or the reason that it has none.
 *
 * @param expiresAtMillis by the store's clock, or 0 if the entry stays until the watch removes it
 */
record MirroredEntry<K, V>(
    Entry raw,
    long expiresAtMillis,
    @Nullable TypedEntry<K, V> decoded,
    @Nullable RuntimeException failure) {
  static <K, V> MirroredEntry<K, V> of(
      TypedKeyspace<K, V> keyspace, Entry entry, long expiresAtMillis) {
    // The entry may be a view of a whole response, which it would keep in memory.
    Entry copy =
        new Entry(
            Bytes.copyOf(entry.key().asByteBuffer()),
            Bytes.copyOf(entry.value().asByteBuffer()),
            entry.version());
    try {
      return new MirroredEntry<>(copy, expiresAtMillis, keyspace.decode(copy), null);
    } catch (RuntimeException e) {
      return new MirroredEntry<>(copy, expiresAtMillis, null, e);
    }
  }

  /** Throws as a read of the keyspace would, so that a bad entry does not look absent. */
  TypedEntry<K, V> entry() {
    if (failure != null) {
      throw failure;
    }
    return Objects.requireNonNull(decoded);
  }
}
