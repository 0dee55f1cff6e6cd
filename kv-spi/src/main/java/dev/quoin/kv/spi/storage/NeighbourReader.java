package dev.quoin.kv.spi.storage;

import dev.quoin.kv.Bytes;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An optional shortcut for an engine without {@link Capability#CHECKSUMS}, and for its snapshots.
 * Before a store reports a key of such an engine as absent, it verifies the two adjacent entries,
 * for which it otherwise opens two cursors.
 */
public interface NeighbourReader {
  /**
   * Reads one value like {@link StorageReader#get}. If the key is absent, first passes the keys and
   * values of the entries before and after it, where they exist, to {@code neighbours}.
   *
   * @param neighbours runs in the calling thread, and must not call the engine. Its arguments are
   *     valid only until it returns, because the engine may reuse their memory
   */
  @Nullable Bytes get(Table table, Bytes key, BiConsumer<Bytes, Bytes> neighbours);
}
