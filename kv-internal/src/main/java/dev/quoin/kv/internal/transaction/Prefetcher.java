package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;

/** A transaction that can fetch a key in case it is needed. */
public interface Prefetcher {
  /**
   * Reads {@code key} like a get. If that takes a request, the request also fetches {@code extra},
   * which counts as read only once the function asks for it.
   */
  void readWith(String keyspace, Bytes key, Bytes extra);
}
