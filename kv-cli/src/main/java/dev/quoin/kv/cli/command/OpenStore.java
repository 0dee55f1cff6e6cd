package dev.quoin.kv.cli.command;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import org.jspecify.annotations.Nullable;

/**
 * An open store, either embedded or remote.
 *
 * @param embedded the same object as {@code kv} if the store is embedded, otherwise null
 * @param isShared whether {@link #close} leaves the store open
 */
public record OpenStore(Kv kv, @Nullable EmbeddedKv embedded, boolean isShared)
    implements AutoCloseable {
  OpenStore(Kv kv, @Nullable EmbeddedKv embedded) {
    this(kv, embedded, false);
  }

  /** Returns a view of this store whose {@link #close} does nothing. */
  OpenStore shared() {
    return new OpenStore(kv, embedded, true);
  }

  @Override
  public void close() {
    if (!isShared) {
      kv.close();
    }
  }
}
