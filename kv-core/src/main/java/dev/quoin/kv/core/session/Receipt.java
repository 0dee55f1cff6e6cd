package dev.quoin.kv.core.session;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adds the session record of a write to the batch that holds its effect, so that a crash keeps both
 * or neither. Used only by the thread that executes the write.
 */
@Internal
public final class Receipt {
  private final SessionTable table;
  private final Session session;
  private final long sequence;
  private final Slot slot = new Slot();
  private Map<Long, Result> earlier = Map.of();
  private boolean added;

  Receipt(SessionTable table, Session session, long sequence) {
    this.table = table;
    this.session = session;
    this.sequence = sequence;
  }

  /**
   * Adds the record of this write to a batch, along with earlier records that a full disk kept from
   * being written. Must be called again if that batch is discarded.
   */
  public void addTo(WriteBatch batch, Result result) {
    added = true;
    earlier = session.unwritten();
    if (!earlier.isEmpty()) {
      earlier.forEach((number, kept) -> table.record(batch, session, number, kept));
    }
    table.record(batch, session, sequence, result);
  }

  /**
   * Keeps the result in memory, after a deletion succeeded on a disk too full for its record.
   * Retries are served from memory, and the session's next write stores the record.
   */
  public void keep(Result result) {
    added = true;
    earlier = Map.of();
    session.keep(sequence, result);
  }

  /** Begins the write and returns null, or returns the slot of its earlier attempt. */
  @Nullable Slot begin(long acknowledged, long nowNanos) {
    return session.begin(sequence, slot, acknowledged, nowNanos);
  }

  /**
   * Fails the write as IN_DOUBT unless it has ended, so that it cannot block its session. Needs
   * neither memory nor a lock.
   */
  public void abandon(Throwable defect) {
    slot.failed(defect);
  }

  boolean isAdded() {
    return added;
  }

  /** Called after the batch was written. */
  void written() {
    if (!earlier.isEmpty()) {
      session.written(earlier.keySet());
    }
  }

  void end(Result result) {
    try {
      session.end(sequence, slot, result, table.nanos());
    } finally {
      // Even waiting for the session's lock can run out of memory.
      slot.ended(result);
    }
  }

  /** Ends the write with a failure, which its retries receive too. */
  void fail(KvException failure) {
    try {
      session.fail(sequence, slot, failure, table.nanos());
    } finally {
      slot.failed(failure);
    }
  }
}
