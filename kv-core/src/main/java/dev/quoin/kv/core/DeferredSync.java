package dev.quoin.kv.core;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;

/**
 * The sync that ends a bulk call, whose writes have not waited for the disk. Used by one thread.
 *
 * <p>Watches see a write, and all later ones, only once it is durable. While the store has a change
 * history, syncs therefore follow the writes in the background, however slow the caller is.
 */
final class DeferredSync implements AutoCloseable {
  /** The writes that wait for the history are in memory, so a caller cannot be further ahead. */
  private static final long MAX_UNPUBLISHED_BYTES = 1 << 20;

  private static final long MIN_BYTES_PER_WRITE = 4 << 10;

  private final EmbeddedStore store;
  private long ticket = PendingSyncs.NONE;
  private long unpublishedBytes;

  DeferredSync(EmbeddedStore store) {
    this.store = store;
  }

  /** Records a write, or a refusal that may depend on an unsynced write. */
  void add(Request write) {
    long added = store.syncs.last();
    ticket = added;
    if (!store.feed.isEnabled()) {
      return;
    }
    long bytes = write instanceof Request.Put put ? put.value().length() : 0;
    unpublishedBytes += Math.max(MIN_BYTES_PER_WRITE, bytes);
    if (unpublishedBytes >= MAX_UNPUBLISHED_BYTES) {
      unpublishedBytes = 0;
      store.syncs.await(added);
    } else {
      store.asyncSyncs.add(() -> syncBehind(added));
    }
  }

  private void syncBehind(long added) {
    try {
      store.syncs.await(added);
    } catch (KvException e) {
      // Every later sync of the engine fails as well, so the last one reports this to the caller.
    }
  }

  /** Blocks until all writes are durable. */
  @Override
  public void close() {
    store.syncs.await(ticket);
  }
}
