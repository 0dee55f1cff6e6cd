package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes any number of rows: in one draft of a transaction, or else in atomic batches, of which it
 * holds one at a time. An instance serves one call.
 */
final class BulkWrite<V> {
  private static final int MAX_ROWS = 512;
  private static final long MAX_BYTES = 1 << 20;

  interface Step<V> {
    /** Adds the changes of some rows, and returns how many rows they affect. */
    int apply(RowChanges<V> changes, List<StoredRow<V>> rows);
  }

  private final TableLayout<?, V> schema;
  private final @Nullable Transaction tx;
  private final String participle;
  private final Step<V> step;
  private long done;

  /** {@code participle} says in a failure's message what was done to the earlier rows. */
  BulkWrite(TableLayout<?, V> schema, @Nullable Transaction tx, String participle, Step<V> step) {
    this.schema = schema;
    this.tx = tx;
    this.participle = participle;
    this.step = step;
  }

  /** Returns the number of affected rows. */
  long run(Iterator<StoredRow<V>> rows) {
    try {
      while (rows.hasNext()) {
        write(nextBatch(rows));
      }
      return done;
    } catch (KvException e) {
      throw tx == null ? withProgress(e) : e;
    } catch (RuntimeException e) {
      if (done > 0) {
        e.addSuppressed(
            new KvException(ErrorCode.CANCELLED, Outcome.PARTIAL, schema + ": " + progress()));
      }
      throw e;
    }
  }

  private List<StoredRow<V>> nextBatch(Iterator<StoredRow<V>> rows) {
    List<StoredRow<V>> batch = new ArrayList<>();
    long bytes = 0;
    while ((tx != null || (batch.size() < MAX_ROWS && bytes < MAX_BYTES)) && rows.hasNext()) {
      StoredRow<V> row = rows.next();
      batch.add(row);
      bytes += requireNonNull(row.bytes).length();
    }
    return batch;
  }

  /** Halves a batch that is too large, until it fits or one row is to blame. */
  private void write(List<StoredRow<V>> batch) {
    try {
      done +=
          schema.storage.write(
              tx,
              () -> schema.describe(null, batch.get(0).id),
              draft -> step.apply(new RowChanges<>(schema, draft, tx), batch));
    } catch (KvException e) {
      boolean isTooLarge = e.code() == ErrorCode.TOO_LARGE && e.outcome() == Outcome.NOT_APPLIED;
      if (!isTooLarge || batch.size() == 1 || tx != null) {
        throw e.outcome() == Outcome.NOT_APPLIED ? e : inDoubt(e, batch);
      }
      write(batch.subList(0, batch.size() / 2));
      write(batch.subList(batch.size() / 2, batch.size()));
    }
  }

  private KvException inDoubt(KvException failure, List<StoredRow<V>> batch) {
    return new KvException(
        failure.code(),
        failure.outcome(),
        "%s: the batch of %s rows that begins here was %s whole or not at all: %s"
            .formatted(
                schema.describe(null, batch.get(0).id),
                batch.size(),
                participle,
                failure.getMessage()),
        failure);
  }

  private KvException withProgress(KvException failure) {
    Outcome outcome =
        done > 0 && failure.outcome() == Outcome.NOT_APPLIED ? Outcome.PARTIAL : failure.outcome();
    String message = failure.getMessage() + "; " + progress();
    return failure instanceof DuplicateException duplicate
        ? new DuplicateException(duplicate.index().orElse(null), outcome, message)
        : new KvException(failure.code(), outcome, message, failure);
  }

  private String progress() {
    return done == 0
        ? "no earlier row was " + participle
        : "the first %s rows were %s".formatted(done, participle);
  }
}
