package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Watch;
import org.jspecify.annotations.Nullable;

/** A watch that reveals whether its changes come from the store or from its own buffer. */
public interface FetchingWatch extends Watch {
  /** Returns the store's last response, or null if there was none. Any thread may call this. */
  @Nullable WatchAnswer lastAnswer();

  /**
   * Begins to check that all shards respond, which may cost requests. Only the consumer may call
   * this.
   */
  HeardShards followShards();

  /** Returns whether changes are fetched but undelivered. Only the consumer may call this. */
  boolean hasBuffered();
}
