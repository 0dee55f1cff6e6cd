package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes any number of rows: in one draft of a transaction, or else in atomic batches, of which it
 * holds one at a time. An instance serves one call.
 *
 * <p>A batch that insisted on all its rows would never commit on a busy table. So it is halved
 * after a few conflicts, and grows again while writes commit at once.
 */
final class BulkWrite<V> {
  private static final int MAX_ROWS = 512;
  private static final long MAX_BYTES = 1 << 20;

  /** How many attempts of a batch may conflict before it is halved. */
  private static final int MAX_CONFLICTS = 3;

  enum Kind {
    STORE("stored"),
    DELETE("deleted");

    /** Says in a failure's message what was done to the earlier rows. */
    private final String participle;

    Kind(String participle) {
      this.participle = participle;
    }
  }

  /** Ends the attempts of a batch, none of which was applied. */
  private static final class Contended extends RuntimeException {
    private static final long serialVersionUID = 1;

    Contended() {
      super(null, null, false, false);
    }
  }

  interface Step<V> {
    /** Adds the changes of some rows, and returns how many rows they affect. */
    int apply(RowChanges<V> changes, List<StoredRow<V>> rows);
  }

  private final TableLayout<?, V> layout;
  private final @Nullable Transaction tx;
  private final Kind kind;
  private final Step<V> step;
  private final EntrySearch search;
  private Iterator<StoredRow<V>> rows = Collections.emptyIterator();
  private long done;

  /** The most rows in one write, which follows the conflicts. */
  private int size = Integer.MAX_VALUE;

  /** Whether a batch was halved, after which the call is no longer atomic. */
  private boolean isSplit;

  /** Whether the call has turned out to store a single batch, which is then atomic. */
  private boolean isAtomic;

  BulkWrite(TableLayout<?, V> layout, @Nullable Transaction tx, Kind kind, Step<V> step) {
    this.layout = layout;
    this.tx = tx;
    this.kind = kind;
    this.step = step;
    this.search = new EntrySearch(layout);
  }

  boolean isInTransaction() {
    return tx != null;
  }

  /** Writes rows, and returns how many this and the earlier runs have affected. */
  long run(Iterator<StoredRow<V>> next) {
    rows = next;
    try {
      while (rows.hasNext()) {
        write(nextBatch());
      }
      return done;
    } catch (KvException e) {
      throw tx == null ? withProgress(e) : e;
    } catch (RuntimeException e) {
      if (done > 0) {
        e.addSuppressed(
            new KvException(ErrorCode.CANCELLED, Outcome.PARTIAL, layout + ": " + progress()));
      }
      throw e;
    }
  }

  private List<StoredRow<V>> nextBatch() {
    List<StoredRow<V>> batch = new ArrayList<>();
    long bytes = 0;
    while ((tx != null || (batch.size() < MAX_ROWS && bytes < MAX_BYTES)) && rows.hasNext()) {
      StoredRow<V> row = rows.next();
      batch.add(row);
      bytes += requireNonNull(row.bytes).length();
    }
    return batch;
  }

  private void write(List<StoredRow<V>> batch) {
    for (int from = 0; from < batch.size(); ) {
      int count = Math.min(size, batch.size() - from);
      try {
        writeUnlessContended(batch.subList(from, from + count));
        from += count;
      } catch (Contended e) {
        if (isSplit || kind == Kind.DELETE || done > 0 || rows.hasNext()) {
          isSplit = true;
          size = count / 2;
        } else {
          isAtomic = true;
        }
      }
    }
  }

  /**
   * Halves a batch that the store rejects as too large, until it fits or one row is to blame. A
   * failed check already names its row, and so fails the whole batch.
   */
  private void writeUnlessContended(List<StoredRow<V>> batch) {
    AtomicInteger attempts = new AtomicInteger();
    try {
      done +=
          new RowWrite<>(layout, tx, search)
              .run(
                  batch.get(0).id,
                  changes -> {
                    if (attempts.get() >= MAX_CONFLICTS
                        && tx == null
                        && !isAtomic
                        && batch.size() > 1) {
                      throw new Contended();
                    }
                    int affected = step.apply(changes, batch);
                    // An attempt that has failed a check does not count.
                    attempts.incrementAndGet();
                    return affected;
                  });
      if (attempts.get() == 1 && size < MAX_ROWS) {
        size *= 2;
      }
    } catch (KvException e) {
      boolean isTooLarge = e.code() == ErrorCode.TOO_LARGE && e.outcome() == Outcome.NOT_APPLIED;
      if (!isTooLarge || attempts.get() == 0 || batch.size() == 1 || tx != null) {
        throw e.outcome() == Outcome.NOT_APPLIED ? e : inDoubt(e, batch);
      }
      isSplit = true;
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
                layout.describe(null, batch.get(0).id),
                batch.size(),
                kind.participle,
                failure.getMessage()),
        failure);
  }

  private KvException withProgress(KvException failure) {
    Outcome outcome =
        done > 0 && failure.outcome() == Outcome.NOT_APPLIED ? Outcome.PARTIAL : failure.outcome();
    String message = failure.getMessage() + "; " + progress();
    if (isAtomic && failure.code() == ErrorCode.CONFLICT) {
      message += ". So few rows are written all or none; pass fewer rows at a time";
    }
    return failure instanceof DuplicateException duplicate
        ? new DuplicateException(duplicate.index().orElse(null), outcome, message)
        : new KvException(failure.code(), outcome, message, failure);
  }

  private String progress() {
    return done == 0
        ? "no earlier row was " + kind.participle
        : "the first %s rows were %s".formatted(done, kind.participle);
  }
}
