package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs {@linkplain IndexPass passes} over an index until it is ready. A call that finds an index
 * incomplete starts this work, and it ends by itself or with the store, so a table needs no
 * closing.
 */
final class IndexMaintenance {
  private static final Logger LOG = System.getLogger(Table.class.getName());

  private static final Duration MIN_PAUSE = Duration.ofMillis(50);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /**
   * Each change of the list of indexes makes concurrent writers retry. So an index is marked ready
   * only when the pause between passes has grown to this, that is, when notes have stopped
   * arriving.
   */
  private static final Duration QUIET_PAUSE = Duration.ofSeconds(1);

  private record Target(Kv kv, String keyspace, Bytes entries) {}

  /** An application may create many objects for one table, which must not each start a build. */
  private static final Set<Target> RUNNING = ConcurrentHashMap.newKeySet();

  private final Indexer<?> indexer;
  private final Target target;
  private Duration pause = MIN_PAUSE;
  private boolean hasLoggedProblems;
  private boolean isFailing;

  private IndexMaintenance(Indexer<?> indexer, Target target) {
    this.indexer = indexer;
    this.target = target;
  }

  /** Starts the work in the background, unless it is running. */
  static void start(Indexer<?> indexer) {
    Storage storage = indexer.schema.storage;
    Target target = new Target(storage.kv(), storage.keyspace().name(), indexer.entries);
    if (RUNNING.add(target)) {
      try {
        storage.platform().scheduler().executeBlocking(new IndexMaintenance(indexer, target)::run);
      } catch (RuntimeException | Error e) {
        RUNNING.remove(target);
        throw e;
      }
    }
  }

  /** Runs one pass on the calling thread, and describes the rows that it cannot index. */
  static Optional<String> await(Indexer<?> indexer, Duration timeout) {
    Storage storage = indexer.schema.storage;
    long beganNanos = storage.nanos();
    IndexPass<?> pass = new IndexPass<>(indexer);
    try {
      while (true) {
        KvException failure = null;
        try {
          if (!pass.step()) {
            pass.markReady();
            break;
          }
        } catch (KvException e) {
          if (!e.code().isRetryable() && e.code() != ErrorCode.SESSION_EXPIRED) {
            throw e;
          }
          failure = e;
          storage.sleep(MIN_PAUSE);
        }
        if (Duration.ofNanos(storage.nanos() - beganNanos).compareTo(timeout) > 0) {
          start(indexer);
          throw new KvException(
              ErrorCode.DEADLINE_EXCEEDED,
              Outcome.NOT_APPLIED,
              indexer + " is not complete yet; wait again, or use a longer timeout",
              failure);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.CANCELLED, "interrupted while waiting for " + indexer, e);
    }
    if (!pass.isFinal()) {
      start(indexer);
    }
    return pass.problems();
  }

  private void run() {
    try {
      while (runPass()) {
        indexer.schema.storage.sleep(pause);
        pause = Collections.min(List.of(pause.multipliedBy(2), MAX_PAUSE));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      RUNNING.remove(target);
    }
  }

  /** Returns whether another pass is needed. */
  private boolean runPass() throws InterruptedException {
    IndexPass<?> pass = new IndexPass<>(indexer);
    try {
      while (pass.step()) {
        isFailing = false;
      }
      if (pass.hasResolvedNotes()) {
        pause = MIN_PAUSE;
      } else if (pause.compareTo(QUIET_PAUSE) >= 0) {
        pass.markReady();
      }
    } catch (KvException e) {
      if (e.code() == ErrorCode.CLOSED) {
        return false;
      } else if (!isFailing) {
        isFailing = true;
        LOG.log(Level.WARNING, "Updating " + indexer + " failed, and will be retried.", e);
      }
    }
    if (!hasLoggedProblems && pass.problems().isPresent()) {
      hasLoggedProblems = true;
      LOG.log(Level.WARNING, pass.problems().get());
    }
    return !pass.isFinal();
  }
}
