package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A finding of an engine that was opened with {@link StorageEngineFactory#openDamaged}.
 *
 * @param effect what the damage means for the data
 * @param table the affected table, or null if it is unknown or there is none
 * @param key the affected key, or null if it is unknown or there is none
 * @param description where the damage is and what is wrong, for a person to read
 */
public record Damage(
    Effect effect, @Nullable String table, @Nullable Bytes key, String description) {

  /**
   * The prefix of the name that an engine gives to a table whose real name is lost. Such names must
   * sort in the order in which the tables were created.
   */
  public static final String UNNAMED_TABLE = "unnamed-";

  /** What damage means for the data that the engine returns. */
  public enum Effect {
    /** No current entry is affected: the damaged bytes were obsolete or could be reconstructed. */
    HARMLESS,

    /**
     * The entry is unreadable, and the engine omits it. Without a key, an unknown number of writes
     * is lost, so entries may be missing, outdated, or back after a delete.
     */
    LOST,

    /** The engine returns a value for the key, but a lost write may have replaced or deleted it. */
    STALE,

    /**
     * The log ends in an incomplete write, which the engine omits. A crash leaves this behind, so
     * it does not count as damage.
     */
    TORN
  }

  /** Returns a finding that affects no current entry. */
  public static Damage harmless(String description) {
    return new Damage(Effect.HARMLESS, null, null, description);
  }

  /** Returns a finding of lost data. The table and the key are null if they are unknown. */
  public static Damage lost(@Nullable String table, @Nullable Bytes key, String description) {
    return new Damage(Effect.LOST, table, key, description);
  }

  /** Returns a finding of an entry whose value may be outdated. */
  public static Damage stale(String table, Bytes key, String description) {
    return new Damage(Effect.STALE, table, key, description);
  }
}
