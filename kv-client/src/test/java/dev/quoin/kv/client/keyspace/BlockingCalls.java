package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Keyspace;

/** Gives the tests of other packages the futures behind a keyspace's blocking calls. */
public final class BlockingCalls {
  private BlockingCalls() {}

  /** Returns the view whose futures complete directly, without the callback executor. */
  public static AsyncKeyspace of(Keyspace keyspace) {
    return ((ClientKeyspace) keyspace).awaited;
  }
}
