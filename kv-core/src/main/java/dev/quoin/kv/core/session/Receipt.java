package dev.quoin.kv.core.session;

import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.Map;

/**
 * What is to be written together with the effect of one write, so that after a crash both are there
 * or neither. For the one thread that carries the write out.
 */
public final class Receipt {
  private final SessionTable table;
  private final Session session;
  private final long sequence;
  private Map<Long, Result> earlier = Map.of();
  private boolean added;

  Receipt(SessionTable table, Session session, long sequence) {
    this.table = table;
    this.session = session;
    this.sequence = sequence;
  }

  /**
   * Adds the record of the write to the batch that holds its effect, together with those of earlier
   * writes for which there was no room; called exactly once.
   */
  public void addTo(WriteBatch batch, Result result) {
    added = true;
    earlier = session.unwritten();
    earlier.forEach((its, became) -> table.record(batch, session, its, became));
    table.record(batch, session, sequence, result);
  }

  /**
   * Says that the disk had no room for the record, but the effect is there, as removals need none.
   * Further attempts are answered from memory; the record is written with the next one.
   */
  public void keep(Result result) {
    added = true;
    earlier = Map.of();
    session.keep(sequence, result);
  }

  boolean isAdded() {
    return added;
  }

  /** Says that the batch is written. */
  void written() {
    if (!earlier.isEmpty()) {
      session.written(earlier.keySet());
    }
  }
}
