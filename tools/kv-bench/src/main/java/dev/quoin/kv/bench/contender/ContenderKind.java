package dev.quoin.kv.bench.contender;

import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Describes a store that the engine benchmark can run.
 *
 * @param name the name used with {@code --contenders}
 * @param ordered whether scans return entries in key order
 * @param durabilities how the store provides each durability. An unsupported durability is absent
 *     and is shown as "—"; a weaker one is never substituted.
 * @param settings a description of how the store is configured and called
 */
public record ContenderKind(
    String name,
    Role role,
    boolean ordered,
    Map<Durability, String> durabilities,
    String settings,
    Opener opener) {
  public ContenderKind {
    durabilities = Map.copyOf(durabilities);
  }

  /** The role of a contender in the comparison. */
  public enum Role {
    /** A storage engine of Quoin or of a user. */
    ENGINE,
    /** The library underneath a Quoin engine, accessed through its native API. */
    RAW,
    /** A third-party store. */
    PEER
  }

  /**
   * The parameters for opening a store.
   *
   * @param directory an existing directory for the store's files
   * @param entries the number of entries that will be written
   * @param uniform whether all keys and values have exactly the given sizes, which are means
   */
  public record Setup(
      Path directory,
      Durability durability,
      long entries,
      int keyBytes,
      int valueBytes,
      int maxValueBytes,
      boolean uniform) {
    /** Returns the total size of all keys and values. */
    public long dataBytes() {
      return entries * (keyBytes + valueBytes);
    }
  }

  @FunctionalInterface
  public interface Opener {
    /** Opens the store, creating it if necessary. */
    Contender open(Setup setup) throws IOException;
  }

  /** Returns how this differs from an engine behind {@code Kv} with default settings, if at all. */
  public String caveat() {
    if (role != Role.ENGINE) {
      return "called without Kv, and tuned as --settings shows";
    }
    return settings.equals(Contenders.DEFAULTS) ? "" : settings;
  }

  public boolean supports(Durability durability) {
    return durabilities.containsKey(durability);
  }
}
