package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@linkplain IndexPass passes} on the calling thread until lookups in an index work. A caller
 * that may not write waits for another process instead. An instance serves one call.
 */
final class IndexWait {
  private static final Logger LOG = System.getLogger(Table.class.getName());

  private static final Duration READER_PAUSE = Duration.ofMillis(250);

  /** Leaves room for the notes that arrive before the background work takes over. */
  private static final int MAX_BACKLOG = IndexSearch.MAX_NOTES / 2;

  private final Indexer<?> indexer;
  private final StoreContext context;
  private IndexPass<?> pass;
  private boolean mayWrite = true;
  private boolean hasCompletedPass;
  private boolean isOver;

  IndexWait(Indexer<?> indexer) {
    this.indexer = indexer;
    this.context = indexer.layout.context;
    this.pass = new IndexPass<>(indexer);
  }

  /** Completes one pass, or fails. */
  void build(Duration timeout) {
    run(timeout);
  }

  /**
   * Indexes the rows that were written during {@link #build}, if they are too many for lookups, and
   * describes the rows that cannot be indexed. Running out of time is no failure.
   */
  Optional<String> catchUp(Duration timeout) {
    if (!isOver) {
      pass = new IndexPass<>(indexer);
      run(timeout);
    }
    return pass.problems();
  }

  private void run(Duration timeout) {
    try {
      await(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.CANCELLED, "interrupted while waiting for " + indexer, e);
    }
    if (isOver) {
      if (mayWrite && !pass.isFinal()) {
        MaintenanceLoop.add(indexer);
      }
      MaintenanceLoop.find(indexer).ifPresent(work -> work.sweeps.passEnded(pass.stuck()));
    }
  }

  private void await(Duration timeout) throws InterruptedException {
    long beganNanos = context.nanos();
    while (true) {
      KvException failure = null;
      try {
        if (mayWrite ? work() : poll()) {
          return;
        }
      } catch (KvException e) {
        if (e.code() == ErrorCode.FORBIDDEN && mayWrite) {
          mayWrite = false;
          continue;
        } else if (!e.code().isRetryable() && e.code() != ErrorCode.SESSION_EXPIRED) {
          throw e;
        }
        failure = e;
        context.sleep(IndexMaintenance.MIN_PAUSE);
      }
      if (Duration.ofNanos(context.nanos() - beganNanos).compareTo(timeout) > 0) {
        timeOut(failure);
        return;
      }
    }
  }

  /**
   * Does one step, and returns whether this phase is over. It also ends if the passes fall behind,
   * because only a finished deployment stops the writers that cause this.
   */
  private boolean work() throws InterruptedException {
    if (pass.step()) {
      return false;
    }
    pass.markReady();
    isOver =
        pass.isFinal()
            || pass.problems().isPresent()
            || IndexSearch.isAvailable(indexer, MAX_BACKLOG);
    if (!isOver && pass.lag().isPresent()) {
      LOG.log(Level.WARNING, pass.lag().get());
      isOver = true;
    }
    if (isOver || !hasCompletedPass) {
      hasCompletedPass = true;
      return true;
    }
    pass = pass.next();
    return false;
  }

  private boolean poll() throws InterruptedException {
    if (IndexSearch.isAvailable(indexer, IndexSearch.MAX_NOTES)) {
      isOver = true;
      return true;
    }
    context.sleep(READER_PAUSE);
    return false;
  }

  /** Fails, unless only rows that were written during the wait are missing. */
  private void timeOut(@Nullable KvException failure) {
    if (hasCompletedPass) {
      LOG.log(
          Level.WARNING,
          indexer
              + " is built, but has not caught up with the processes that do not declare it. Lookups may fail until it has.",
          failure);
      isOver = true;
      return;
    }
    String why = " is not complete yet; wait again, or use a longer timeout";
    if (failure != null) {
      why = " could not be completed in time: " + failure.getMessage();
    } else if (!mayWrite) {
      why =
          " is not complete yet, and this process may not write; start one that declares the index and may";
    }
    if (mayWrite) {
      indexer.layout.indexers.values().forEach(MaintenanceLoop::add);
    }
    throw new KvException(ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED, indexer + why, failure);
  }
}
