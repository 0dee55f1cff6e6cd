package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Damage;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Damage that {@link Salvage} found in a store.
 *
 * @param effect what the damage means for the data
 * @param keyspace the affected keyspace, or null if it is unknown or there is none
 * @param key the affected key, or null if it is unknown or there is none
 * @param description where the damage is and what is wrong, for a person to read
 */
public record Finding(
    Damage.Effect effect, @Nullable String keyspace, @Nullable Bytes key, String description) {
  /** Returns a line for a log, such as {@code lost: keyspace users, key ada: ...}. */
  @Override
  public String toString() {
    String place =
        keyspace == null ? "" : "keyspace " + keyspace + (key == null ? "" : ", key " + key) + ": ";
    return effect.name().toLowerCase(Locale.ROOT) + ": " + place + description;
  }
}
