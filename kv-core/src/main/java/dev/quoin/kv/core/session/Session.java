package dev.quoin.kv.core.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One client's window of writes: those under way, and the results of those whose answer the client
 * is not known to have seen.
 *
 * <p>A write is let in only if every write that had its place before is acknowledged and not under
 * way any more: the record of the one may then be overwritten by that of the other.
 */
final class Session {
  private final long number;
  private final String client;
  private final ReentrantLock lock = new ReentrantLock();
  private final SessionWindow<Slot> window = new SessionWindow<>(slot -> !slot.isInFlight());

  /** What became of writes for whose records there was no room. */
  private final TreeMap<Long, Result> unwritten = new TreeMap<>();

  private long lastUsedNanos;
  private boolean registered;
  private boolean ended;

  /**
   * What a write finds.
   *
   * @param slot its place in the window
   * @param first whether nobody has carried it out before, and the caller is to do so
   */
  record Begun(Slot slot, boolean first) {}

  /**
   * Makes a session that is not registered yet.
   *
   * @param client whose it is, or empty if that is not known
   */
  Session(long number, String client) {
    this.number = number;
    this.client = client;
  }

  String client() {
    return client;
  }

  long lastUsedNanos() {
    lock.lock();
    try {
      return lastUsedNanos;
    } finally {
      lock.unlock();
    }
  }

  long number() {
    return number;
  }

  long acknowledged() {
    lock.lock();
    try {
      return window.acknowledged();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Has {@code save} make the session known to the engine unless it is.
   *
   * @return false if the session has ended; a new one is then to be registered
   */
  boolean register(long nowNanos, Runnable save) {
    lock.lock();
    try {
      if (ended) {
        return false;
      }
      if (!registered) {
        save.run();
        registered = true;
      }
      lastUsedNanos = nowNanos;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Ends the session if it could not be registered; returns whether it has ended. */
  boolean endUnregistered() {
    lock.lock();
    try {
      ended |= !registered;
      return ended;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes note of what the client has seen, and finds the slot of a write.
   *
   * @throws KvException if it is not to be carried out and no result is known
   */
  Begun begin(long sequence, long seen, long nowNanos) {
    lock.lock();
    try {
      if (ended || !registered) {
        throw Result.Refused.expired(number).toException();
      }
      lastUsedNanos = nowNanos;
      window.acknowledge(seen);
      if (!unwritten.isEmpty()) {
        unwritten.headMap(seen, true).clear();
      }
      Result.Refused refusal = window.refusal(sequence);
      if (refusal != null) {
        throw refusal.toException();
      }
      Slot earlier = window.get(sequence);
      if (earlier != null) {
        return new Begun(earlier, false);
      }
      checkRoom(sequence);
      Slot slot = new Slot();
      window.put(sequence, slot);
      return new Begun(slot, true);
    } finally {
      lock.unlock();
    }
  }

  private void checkRoom(long sequence) {
    long free = window.settled();
    if (sequence - free > SessionWindow.SIZE) {
      throw KvException.notApplied(
          ErrorCode.OVERLOADED,
          "sequence %s: the answers of the session are acknowledged up to %s (expected: within %s)"
              .formatted(sequence, free, SessionWindow.SIZE));
    }
  }

  /** Remembers what became of a write until there is room for a record of it. */
  void keep(long sequence, Result result) {
    lock.lock();
    try {
      unwritten.put(sequence, result);
    } finally {
      lock.unlock();
    }
  }

  /** Returns of which writes there are no records yet, and what became of them. */
  Map<Long, Result> unwritten() {
    lock.lock();
    try {
      return unwritten.isEmpty() ? Map.of() : Map.copyOf(unwritten);
    } finally {
      lock.unlock();
    }
  }

  /** Takes note that there are records of some writes now. */
  void written(Set<Long> sequences) {
    lock.lock();
    try {
      unwritten.keySet().removeAll(sequences);
    } finally {
      lock.unlock();
    }
  }

  /** Remembers what became of a write. */
  void end(long sequence, Slot slot, Result result, long nowNanos) {
    lock.lock();
    try {
      lastUsedNanos = nowNanos;
      slot.ended(result);
      window.put(sequence, slot);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Tells those who wait that a write failed. If nothing can have happened it may be sent again;
   * else only the engine knows, which is asked when it is opened the next time.
   */
  void fail(long sequence, Slot slot, KvException failure, long nowNanos) {
    lock.lock();
    try {
      lastUsedNanos = nowNanos;
      slot.failed(failure);
      if (failure.outcome() == Outcome.NOT_APPLIED || sequence <= window.acknowledged()) {
        window.remove(sequence);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Has {@code removal} remove the session's records if it has been idle for so long. */
  boolean endIdle(long nowNanos, long idleNanos, Runnable removal) {
    lock.lock();
    try {
      boolean busy = window.hasInFlight();
      if (ended || busy || nowNanos - lastUsedNanos < idleNanos) {
        return false;
      }
      removal.run();
      ended = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Takes in that the session was used so long ago, on opening. */
  void restoreUse(long usedNanos) {
    lastUsedNanos = registered ? Math.max(lastUsedNanos, usedNanos) : usedNanos;
    registered = true;
  }

  /** Takes in a record of a write, on opening. */
  void restore(SessionRecords.Write write) {
    window.put(write.sequence(), new Slot(write.result()));
    window.acknowledge(write.acknowledged());
  }
}
