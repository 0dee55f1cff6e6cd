package dev.quoin.kv.core.session;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.Map;

/**
 * Adds the session record of a write to the batch that holds its effect, so that a crash keeps both
 * or neither. Used only by the thread that executes the write.
 */
public final class Receipt {
  private final SessionTable table;
  private final Session session;
  private final long sequence;
  private final Slot slot;
  private Map<Long, Result> earlier = Map.of();
  private boolean added;

  Receipt(SessionTable table, Session session, long sequence, Slot slot) {
    this.table = table;
    this.slot = slot;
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
    earlier.forEach(
        (earlierSequence, earlierResult) ->
            table.record(batch, session, earlierSequence, earlierResult));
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

  boolean isAdded() {
    return added;
  }

  /** Called after the batch was written. */
  void written() {
    if (!earlier.isEmpty()) {
      session.written(earlier.keySet());
    }
  }

  void end(Result result, long nowNanos) {
    session.end(sequence, slot, result, nowNanos);
  }

  /** Ends the write with a failure, which its retries receive too. */
  public void fail(KvException failure, long nowNanos) {
    session.fail(sequence, slot, failure, nowNanos);
  }
}
