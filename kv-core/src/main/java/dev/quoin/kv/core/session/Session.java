package dev.quoin.kv.core.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One session on a standalone node: its writes in flight, and its unacknowledged results.
 *
 * <p>A write is admitted only if all earlier writes that map to the same record are finished and
 * acknowledged, so that it can overwrite that record.
 */
final class Session {
  /** The approximate memory of a session without writes. */
  private static final int FIXED_BYTES = 512;

  /** The approximate memory of a record in the index of an engine. */
  private static final int RECORD_BYTES = 50;

  private final long number;
  private final String client;
  private final ReentrantLock lock = new ReentrantLock();
  private final SessionWindow<Slot> window = new SessionWindow<>(slot -> !slot.isInFlight());

  /** The results whose records could not be written because the disk was full. */
  private final TreeMap<Long, Result> unwritten = new TreeMap<>();

  /** The approximate memory usage of all sessions, of which this one has added countedBytes. */
  private final AtomicLong allBytes;

  private long countedBytes;
  private int records;
  private long lastUsedNanos;
  private boolean registered;
  private boolean ended;

  /** Creates an unregistered session. The owning {@code client} is empty if unknown. */
  Session(long number, String client, AtomicLong allBytes) {
    this.allBytes = allBytes;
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
   * Runs {@code save} to persist the session, unless it is already registered.
   *
   * @return false if the session has ended, in which case the caller registers a new one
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
        recount();
      }
      lastUsedNanos = nowNanos;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Ends the session if it was never registered. Returns whether it has ended. */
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
   * Records the client's acknowledgement, and begins a write in {@code slot}.
   *
   * @return null, or the slot of an earlier attempt, in which case nothing has begun
   * @throws KvException if the session has ended, the write was acknowledged, or the window is full
   */
  @Nullable Slot begin(long sequence, Slot slot, long clientAcknowledged, long nowNanos) {
    lock.lock();
    try {
      if (ended || !registered) {
        throw Result.Refused.expired(number).toException();
      }
      lastUsedNanos = nowNanos;
      window.acknowledge(clientAcknowledged);
      if (!unwritten.isEmpty()) {
        unwritten.headMap(clientAcknowledged, true).clear();
      }
      Result.Refused refusal = window.refusal(sequence);
      if (refusal != null) {
        throw refusal.toException();
      }
      Slot earlier = window.get(sequence);
      if (earlier != null) {
        return earlier;
      }
      checkWindow(sequence);
      window.put(sequence, slot);
      return null;
    } finally {
      lock.unlock();
    }
  }

  private void checkWindow(long sequence) {
    long free = window.settled();
    if (sequence - free > SessionWindow.SIZE) {
      throw KvException.notApplied(
          ErrorCode.OVERLOADED,
          "cannot accept sequence %s: the session has acknowledged only up to %s, and may have at most %s unacknowledged writes"
              .formatted(sequence, free, SessionWindow.SIZE));
    }
  }

  /** Keeps a result in memory until the disk has room for its record. */
  void keep(long sequence, Result result) {
    lock.lock();
    try {
      unwritten.put(sequence, result);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the results whose records are not yet written, by sequence number. */
  Map<Long, Result> unwritten() {
    lock.lock();
    try {
      return unwritten.isEmpty() ? Map.of() : Map.copyOf(unwritten);
    } finally {
      lock.unlock();
    }
  }

  /** Marks the records of the given sequence numbers as written. */
  void written(Set<Long> sequences) {
    lock.lock();
    try {
      for (long sequence : sequences) {
        Result result = unwritten.remove(sequence);
        Slot slot = window.get(sequence);
        if (result != null && slot != null && !slot.isInFlight() && !SessionWindow.keeps(result)) {
          window.put(sequence, Slot.IN_RECORD);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Completes a write with its result. */
  void end(long sequence, Slot slot, Result result, long nowNanos) {
    lock.lock();
    try {
      lastUsedNanos = nowNanos;
      slot.ended(result);
      boolean isKept = SessionWindow.keeps(result) || unwritten.containsKey(sequence);
      window.put(sequence, isKept ? slot : Slot.IN_RECORD);
      records = Math.min(SessionWindow.SIZE, records + 1);
      recount();
    } finally {
      lock.unlock();
    }
  }

  private void recount() {
    long bytes = 0;
    if (!ended) {
      bytes = FIXED_BYTES + window.bytes() + (long) records * RECORD_BYTES;
      if (!unwritten.isEmpty()) {
        bytes += unwritten.values().stream().mapToLong(Result::valueBytes).sum();
      }
    }
    if (bytes != countedBytes) {
      allBytes.addAndGet(bytes - countedBytes);
      countedBytes = bytes;
    }
  }

  /**
   * Fails a write and its waiting retries. A NOT_APPLIED write may be executed again. Any other
   * keeps failing until the store is reopened and reads the write's record, if there is one.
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

  /** Ends the session and runs {@code removal}, if it has been idle for {@code idleNanos}. */
  boolean endIdle(long nowNanos, long idleNanos, Runnable removal) {
    lock.lock();
    try {
      boolean busy = window.hasInFlight();
      if (ended || busy || nowNanos - lastUsedNanos < idleNanos) {
        return false;
      }
      removal.run();
      ended = true;
      recount();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Restores the time of last use, when the store is opened. */
  void restoreUse(long usedNanos) {
    lastUsedNanos = registered ? Math.max(lastUsedNanos, usedNanos) : usedNanos;
    registered = true;
    recount();
  }

  /** Restores a write from its record, when the store is opened. */
  void restore(SessionRecords.Write write) {
    Result result = write.result();
    window.put(write.sequence(), SessionWindow.keeps(result) ? new Slot(result) : Slot.IN_RECORD);
    records++;
    window.acknowledge(write.acknowledged());
  }
}
