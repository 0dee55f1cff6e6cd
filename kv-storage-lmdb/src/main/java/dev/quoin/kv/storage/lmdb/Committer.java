package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FailureLatch;
import dev.quoin.kv.spi.storage.RemovalCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import jnr.constants.platform.Errno;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/**
 * Commits each group of writes as one transaction. Only the current leader of the {@link
 * WriteQueue} may commit.
 *
 * <p>If the map is full, it is doubled and the group is retried. A request that fails validation
 * does not affect the others. If LMDB fails partway through a group, each request is retried in a
 * separate transaction, so that only the faulty one fails. After a device error all later writes
 * fail, because the operating system may have dropped dirty pages.
 *
 * <p>Commits do not skip the flush by pinning the last synced state with a reader. That reader
 * would prevent the reuse of all pages freed since then, so the file would grow faster than a disk
 * can flush.
 */
final class Committer {
  /** An invalid table name. */
  private static final Bytes NO_TABLE = Bytes.utf8("?");

  private final Environment environment;
  private final ReadAhead readAhead;
  private final DiskSpaceGuard space;
  private final Clock clock;
  private final StorageListener listener;
  private final NativeBytes key = new NativeBytes(Limits.KEY_BYTES);
  private final AtomicLong commits = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();
  private final FailureLatch latch;
  private final RemovalCheck removal;
  private final BackgroundTask backgroundSync;
  private final Runnable onFull;

  /** Whether a write has been committed since {@link #releaseFreedPages}. */
  private boolean freedPages = true;

  Committer(
      Environment environment,
      ReadAhead readAhead,
      LmdbOptions options,
      DiskSpaceGuard space,
      Runnable onFull) {
    this.onFull = onFull;
    Path directory = options.directory;
    this.environment = environment;
    this.readAhead = readAhead;
    this.space = space;
    this.clock = options.platform.clock();
    this.listener = options.listener;
    this.removal = new RemovalCheck(options.platform, directory);
    this.latch = new FailureLatch("engine lmdb at " + directory);
    latch.onFailure(failure -> listener.deviceFailed(directory, failure));
    this.backgroundSync =
        new BackgroundTask(
            options.platform.scheduler(),
            options.syncInterval,
            this::syncInBackground,
            listener::backgroundFailed);
    if (options.syncInterval.isZero() || options.crashSafety == CrashSafety.PROCESS_END) {
      backgroundSync.close();
    }
  }

  void disableBackgroundSync() {
    backgroundSync.close();
  }

  private void syncInBackground() {
    if (!isBroken()) {
      sync(0);
    }
  }

  /** Returns the number of committed transactions. */
  long commits() {
    return commits.get();
  }

  /** Returns the number of committed write requests. */
  long writes() {
    return writes.get();
  }

  /** Executes a group of requests, storing each expected failure in the affected requests. */
  void execute(List<WriteRequest> group) {
    Runnable exclusive = group.get(0).exclusive();
    if (exclusive != null) {
      runExclusive(group.get(0), exclusive);
      return;
    }
    try {
      commit(group);
    } catch (KvException e) {
      if (e.code() == ErrorCode.NO_SPACE) {
        onFull.run();
      }
      if (group.size() == 1 || e.outcome() != Outcome.NOT_APPLIED || environment.isClosed()) {
        failAll(group, e);
      } else {
        commitEach(group);
      }
    }
  }

  /** Makes all committed transactions durable. */
  void sync(long waiting) {
    checkHealthy();
    int ticket = environment.enter();
    try {
      syncInGate(waiting);
    } finally {
      environment.leave(ticket);
    }
  }

  /** Like {@link #sync}, for a caller that is already inside the gate or has exclusive access. */
  void syncInGate(long waiting) {
    long begin = clock.nanos();
    try {
      environment.env().sync(true);
    } catch (RuntimeException e) {
      // After any failed sync, even on a full disk, the state of the file is unknown.
      KvException failure = LmdbErrors.of("sync", Outcome.IN_DOUBT, e);
      throw disableWrites(
          KvException.inDoubt(ErrorCode.IO_ERROR, String.valueOf(failure.getMessage()), e));
    }
    listener.synced(clock.nanos() - begin, waiting);
  }

  Optional<KvException> deviceFailure() {
    return Optional.ofNullable(latch.failure());
  }

  boolean isBroken() {
    return latch.failure() != null;
  }

  /** Throws if an earlier device error has disabled writes. */
  void checkHealthy() {
    latch.check(Outcome.NOT_APPLIED);
  }

  /** Runs for each commit, not each sync, because the engine may be set never to sync. */
  private void checkDirectory() {
    try {
      removal.run();
    } catch (IOException e) {
      throw disableWrites(
          KvException.notApplied(ErrorCode.IO_ERROR, "cannot commit: " + e.getMessage(), e));
    }
  }

  private void runExclusive(WriteRequest request, Runnable work) {
    try {
      checkHealthy();
      work.run();
    } catch (KvException e) {
      request.fail(e);
    } catch (RuntimeException e) {
      request.fail(LmdbErrors.of("write", Outcome.IN_DOUBT, e));
    }
  }

  private void commitEach(List<WriteRequest> group) {
    for (WriteRequest request : group) {
      request.retry();
      try {
        commit(List.of(request));
      } catch (KvException e) {
        request.fail(e);
      }
    }
  }

  private static void failAll(List<WriteRequest> group, KvException failure) {
    for (WriteRequest request : group) {
      if (!request.hasFailed()) {
        request.fail(failure);
      }
    }
  }

  /** Commits a group in one transaction. The caller must be the writer and outside the gate. */
  void commit(List<WriteRequest> group) {
    checkHealthy();
    checkDirectory();
    space.check(group);
    boolean essential = true;
    for (WriteRequest request : group) {
      essential &= !request.change().addsData();
    }
    makeRoomFor(() -> growMapFor(() -> commitOnce(group)), essential);
  }

  /**
   * Runs a transaction, and retries it for as long as space can be found on a full disk.
   *
   * @param essential whether the transaction may use the reserve
   */
  void makeRoomFor(Runnable transaction, boolean essential) {
    while (!fits(transaction)) {
      if (freedPages && fits(() -> growMapFor(this::releaseFreedPages))) {
        freedPages = false;
      } else if (!essential || !space.releaseReserve()) {
        throw KvException.notApplied(
            ErrorCode.NO_SPACE,
            "cannot commit because the disk is full; free disk space, or close old snapshots and delete entries in small batches");
      }
    }
    freedPages = true;
  }

  private boolean fits(Runnable transaction) {
    try {
      transaction.run();
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE || environment.isClosed()) {
        throw e;
      }
      return false;
    }
  }

  /** Commits a transaction without effect, as LMDB never reuses what the latest commit freed. */
  private void releaseFreedPages() {
    int ticket = environment.enter();
    try (Txn<NativeBytes> open = environment.env().txnWrite()) {
      Dbi<NativeBytes> tableNames =
          environment.env().dbiBuilder().unnamed().nativeComparator().txn(open).open();
      tableNames.reserve(open, key.fill(NO_TABLE, NO_TABLE.length()), 0);
      tableNames.delete(open, key);
      commitTransaction(open);
    } catch (Env.MapFullException e) {
      throw e;
    } catch (RuntimeException e) {
      throw LmdbErrors.of("write", Outcome.NOT_APPLIED, e);
    } finally {
      environment.leave(ticket);
    }
  }

  private void growMapFor(Runnable transaction) {
    while (true) {
      try {
        transaction.run();
        return;
      } catch (Env.MapFullException e) {
        long begin = clock.nanos();
        environment.grow();
        listener.stalled(clock.nanos() - begin);
      }
    }
  }

  private void commitOnce(List<WriteRequest> group) {
    int ticket = environment.enter();
    try {
      int synced = 0;
      int written = 0;
      try (Txn<NativeBytes> open = environment.env().txnWrite()) {
        readAhead.review(open);
        Transaction transaction = new Transaction(open, key, readAhead);
        for (WriteRequest request : group) {
          if (apply(request, transaction)) {
            written++;
            synced += request.wantsSync() ? 1 : 0;
          }
        }
        if (written == 0) {
          return;
        }
        commitTransaction(open);
      } catch (Env.MapFullException | KvException e) {
        throw e;
      } catch (RuntimeException e) {
        throw LmdbErrors.of("write", Outcome.NOT_APPLIED, e);
      }
      commits.setPlain(commits.getPlain() + 1);
      writes.setPlain(writes.getPlain() + written);
      if (synced > 0) {
        syncFor(group, synced);
      } else {
        backgroundSync.request();
      }
    } finally {
      environment.leave(ticket);
    }
  }

  /** Applies a request. If it fails validation, stores the failure in it and returns false. */
  private static boolean apply(WriteRequest request, Transaction transaction) {
    try {
      request.change().check();
    } catch (KvException e) {
      request.fail(e);
      return false;
    }
    request.change().apply(transaction);
    return true;
  }

  /** Commits the transaction. The previous state stays valid until LMDB writes the meta page. */
  void commitTransaction(Txn<NativeBytes> open) {
    try {
      open.commit();
    } catch (Env.MapFullException e) {
      throw e;
    } catch (RuntimeException e) {
      // LMDB reports a short write on a full disk as EIO.
      if (LmdbErrors.isErrno(e, Errno.EIO) && space.isNearlyFull()) {
        throw KvException.notApplied(
            ErrorCode.NO_SPACE, "cannot commit because the disk is full", e);
      }
      KvException failure = LmdbErrors.of("commit", Outcome.NOT_APPLIED, e);
      if (failure.code() == ErrorCode.IO_ERROR) {
        throw disableWrites(
            KvException.inDoubt(ErrorCode.IO_ERROR, String.valueOf(failure.getMessage()), e));
      }
      throw failure;
    }
  }

  /** Syncs after a commit. If the sync fails, only the requests that asked for SYNC fail. */
  private void syncFor(List<WriteRequest> group, int waiting) {
    try {
      syncInGate(waiting);
    } catch (KvException e) {
      for (WriteRequest request : group) {
        if (request.wantsSync() && !request.hasFailed()) {
          request.fail(e);
        }
      }
    }
  }

  private KvException disableWrites(KvException failure) {
    latch.set(failure);
    listener.backgroundFailed(failure);
    return failure;
  }
}
