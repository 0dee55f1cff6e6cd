package dev.quoin.kv.cli.command;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.storage.StorageEngine;
import org.jspecify.annotations.Nullable;

/**
 * An open store, either embedded or remote.
 *
 * @param embedded the same object as {@code kv} if the store is embedded, otherwise null
 * @param engine the engine that an embedded store owns, otherwise null
 * @param isShared whether {@link #close} leaves the store open
 */
public record OpenStore(
    Kv kv, @Nullable EmbeddedKv embedded, @Nullable StorageEngine engine, boolean isShared)
    implements AutoCloseable {
  static OpenStore of(KvClient client) {
    return new OpenStore(client, null, null, false);
  }

  static OpenStore of(StoreOpener.Embedded local) {
    return new OpenStore(local.kv(), local.kv(), local.engine(), false);
  }

  /** Returns a view of this store whose {@link #close} does nothing. */
  OpenStore shared() {
    return new OpenStore(kv, embedded, engine, true);
  }

  @Override
  public void close() {
    if (!isShared) {
      kv.close();
    }
  }
}
