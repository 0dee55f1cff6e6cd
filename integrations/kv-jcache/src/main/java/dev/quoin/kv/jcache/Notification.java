package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import java.util.List;

/**
 * The calls of listeners that one event causes.
 *
 * @param id the key in the store
 * @param bytes the size of the event's key and values
 */
record Notification(
    Bytes id, long bytes, List<ListenerCall> synchronous, List<Runnable> asynchronous) {
  Notification withoutSynchronous() {
    return new Notification(id, bytes, List.of(), asynchronous);
  }

  Notification withoutAsynchronous() {
    return new Notification(id, bytes, synchronous, List.of());
  }

  boolean isEmpty() {
    return synchronous.isEmpty() && asynchronous.isEmpty();
  }
}
