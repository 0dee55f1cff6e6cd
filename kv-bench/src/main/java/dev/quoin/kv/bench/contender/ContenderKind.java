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
 * @param settings a description of the non-default settings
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
   * @param entries the number of entries that will be written, all with keys and values of the
   *     given sizes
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

  @FunctionalInterface
  public interface Opener {
    /** Opens the store, creating it if necessary. */
    Contender open(Setup setup) throws IOException;
  }

  public boolean supports(Durability durability) {
    return durabilities.containsKey(durability);
  }
}
