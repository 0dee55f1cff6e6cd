package dev.quoin.kv.bench.contender;

import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Describes a store that the engine benchmark can run.
 *
 * @param name the name used with {@code --contenders}
 * @param role the store's role in the comparison
 * @param ordered whether scans return entries in key order
 * @param durabilities how the store provides each durability. An unsupported durability is absent
 *     and is shown as "—"; a weaker one is never substituted.
 * @param settings a description of the non-default settings
 * @param opener opens the store
 */
public record ContenderKind(
    String name,
    Role role,
    boolean ordered,
    Map<Durability, String> durabilities,
    String settings,
    Opener opener) {
  /** Copies the durabilities. */
  public ContenderKind {
    durabilities = Map.copyOf(durabilities);
  }

  /** The role of a contender in the comparison. */
  public enum Role {
    /** A Quoin engine, accessed through the storage SPI. */
    ENGINE,
    /** The library underneath a Quoin engine, accessed through its native API. */
    RAW,
    /** A third-party store. */
    PEER,
    /** A baseline that measures the machine itself. */
    FLOOR
  }

  /**
   * The parameters for opening a store.
   *
   * @param directory an existing directory for the store's files
   * @param durability the durability of a write when it returns
   * @param entries the number of entries that will be written
   * @param keyBytes the size of every key
   * @param valueBytes the size of every value
   * @param heapBytes the maximum heap size of the process
   */
  public record Setup(
      Path directory,
      Durability durability,
      long entries,
      int keyBytes,
      int valueBytes,
      long heapBytes) {
    /** Returns the total size of all keys and values. */
    public long dataBytes() {
      return entries * (keyBytes + valueBytes);
    }
  }

  /** Opens a store. */
  @FunctionalInterface
  public interface Opener {
    /** Opens the store, creating it if necessary. */
    Contender open(Setup setup) throws IOException;
  }

  /** Returns whether the store supports the durability. */
  public boolean supports(Durability durability) {
    return durabilities.containsKey(durability);
  }
}
