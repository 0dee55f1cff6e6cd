package dev.quoin.kv.internal.call;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Keyspace;

/** A keyspace on which Quoin's own background work does not queue behind the application's. */
public interface BackgroundCalls {
  /**
   * Returns a view whose calls are admitted like blocking ones, and whose futures do not wait for
   * the application's continuations. Its own continuations must not block.
   */
  AsyncKeyspace background();

  /**
   * Returns the background view of a keyspace, or its ordinary asynchronous view if it has none.
   */
  static AsyncKeyspace of(Keyspace keyspace) {
    return keyspace instanceof BackgroundCalls own ? own.background() : keyspace.async();
  }
}
