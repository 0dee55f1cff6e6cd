package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.CloseGate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The snapshots and batches that callers have not yet closed. Each is freed exactly once, by the
 * thread that removes it from the set: either its own {@code close} method inside the engine's
 * gate, or the engine after the gate has drained.
 */
final class OpenResources {
  private final CloseGate gate;
  private final Set<Releasable> open = ConcurrentHashMap.newKeySet();

  OpenResources(CloseGate gate) {
    this.gate = gate;
  }

  /** An object that holds native memory. */
  interface Releasable {
    /** Drops the owner's reference; the memory is freed once no call is using it. */
    void release();

    /** Frees the memory immediately. No other thread may be using it. */
    void free();
  }

  /** Registers a resource. The caller must be inside the gate. */
  <T extends Releasable> T add(T resource) {
    open.add(resource);
    return resource;
  }

  /** Releases a resource, unless the engine is closing and frees the resource itself. */
  void release(Releasable resource) {
    int ticket;
    try {
      ticket = gate.enter();
    } catch (KvException e) {
      return;
    }
    try {
      if (open.remove(resource)) {
        resource.release();
      }
    } finally {
      gate.leave(ticket);
    }
  }

  /** Frees all remaining resources. The gate must be closed and drained. */
  void freeAll() {
    open.forEach(Releasable::free);
    open.clear();
  }
}
