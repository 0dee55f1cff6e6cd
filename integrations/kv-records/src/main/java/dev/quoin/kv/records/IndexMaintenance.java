package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Runs {@linkplain IndexPass passes} over an index until it is ready. A call that finds an index
 * incomplete starts this work, and it ends by itself or with the store, so a table needs no
 * closing.
 */
final class IndexMaintenance {
  private static final Logger LOG = System.getLogger(Table.class.getName());

  static final Duration MIN_PAUSE = Duration.ofMillis(50);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /**
   * Each change of the list of indexes makes concurrent writers retry. So an index is marked ready
   * only when the pause between passes has grown to this, that is, when notes have stopped
   * arriving.
   */
  private static final Duration QUIET_PAUSE = Duration.ofSeconds(1);

  /** Shared by all objects for this table in the process. Thread-safe. */
  final NoteSweeps<?> sweeps;

  /** Takes the place of {@link #sweeps} during the build. */
  final NoteSweeps<?> rowSweeps;

  private final Indexer<?> indexer;
  private IndexPass<?> pass;
  private Duration pause = MIN_PAUSE;
  private long dueNanos;
  private boolean hasLoggedProblems;
  private boolean hasLoggedLag;
  private boolean isFailing;
  private boolean isOver;

  IndexMaintenance(Indexer<?> indexer) {
    this.indexer = indexer;
    this.sweeps = new NoteSweeps<>(indexer, indexer.notes, IndexSearch.MAX_NOTES);
    this.rowSweeps = new NoteSweeps<>(indexer, indexer.layout.rows, IndexSearch.MAX_UNINDEXED_ROWS);
    this.pass = new IndexPass<>(indexer);
    this.dueNanos = indexer.layout.context.nanos();
  }

  boolean isDue() {
    return indexer.layout.context.nanos() - dueNanos >= 0;
  }

  boolean isOver() {
    return isOver;
  }

  /**
   * Does one step for the {@link MaintenanceLoop}. After a pass or a failure, the next is due
   * later.
   */
  void step() throws InterruptedException {
    boolean hasPassEnded = false;
    try {
      if (pass.step()) {
        isFailing = false;
        return;
      }
      hasPassEnded = true;
      sweeps.passEnded(pass.stuck());
      if (pass.hasResolvedNotes()) {
        pause = MIN_PAUSE;
      } else if (pause.compareTo(QUIET_PAUSE) >= 0) {
        pass.markReady();
      }
      isOver = pass.isFinal();
    } catch (KvException e) {
      isOver = e.code() == ErrorCode.CLOSED;
      if (!isOver && !isFailing) {
        isFailing = true;
        LOG.log(Level.WARNING, "Updating " + indexer + " failed, and will be retried.", e);
      }
    }
    if (!hasLoggedProblems && pass.problems().isPresent()) {
      hasLoggedProblems = true;
      LOG.log(Level.WARNING, pass.problems().get());
    }
    if (!hasLoggedLag && pass.lag().isPresent()) {
      hasLoggedLag = true;
      LOG.log(Level.WARNING, pass.lag().get());
    }
    // After a failure the pass continues. A new one would move its end to the rows appended since.
    pass = hasPassEnded ? pass.next() : pass;
    dueNanos = indexer.layout.context.nanos() + pause.toNanos();
    pause = Collections.min(List.of(pause.multipliedBy(2), MAX_PAUSE));
  }
}
