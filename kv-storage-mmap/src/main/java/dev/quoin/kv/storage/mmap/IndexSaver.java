package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.index.IndexSnapshot;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves the indexes in the background, so that recovery replays only the recent writes.
 *
 * <p>It measures the <em>backlog</em>, the work that a recovery would do, in bytes. A save is due
 * when the backlog reaches a fixed fraction of the work for all live keys. Saving therefore costs a
 * constant amount per write, whatever the size of the store. That amount would slow down writers
 * that use the whole machine, so a burst postpones the save, for a time proportional to its size.
 * Thread-safe.
 */
final class IndexSaver {
  /** Replaying a record takes about as long as reading this many more bytes. */
  private static final int RECORD_COST = 512;

  /** A save is due after one write for this many keys. */
  private static final int KEYS_PER_WRITE = 12;

  /** A smaller backlog, in segments, is quick to replay. */
  private static final int MIN_BACKLOG_SEGMENTS = 4;

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** More work than this between two checks is a burst: about 100,000 small writes. */
  private static final long BURST_WORK = 64 << 20;

  /** A burst postpones a save by one check for this many keys, which take 10 to 25 ms to save. */
  private static final int KEYS_PER_POSTPONEMENT = 250_000;

  private final MmapOptions options;
  private final CompactionContext context;
  private final FileStore files;
  private final Path directory;
  private final BackgroundTask checking;
  private final BackgroundTask writing;

  /** Held while the file is being written. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The work that neither the log nor the delta counts. */
  private final AtomicLong otherWork;

  private volatile Consumer<Runnable> betweenRounds = ignored -> {};
  private volatile @Nullable IndexSnapshot snapshot;
  private volatile long savedWork;

  /** The work at which writers request the next check. */
  private volatile long checkAt;

  /** Whether to take a snapshot as soon as no compaction round is in progress. */
  private volatile boolean wanted;

  private volatile boolean closed;

  // Used only by the checks, which never overlap.
  private long checkedWork;
  private int postponements;

  /** Creates a saver for a store with {@code unsavedBytes} of records that no index file covers. */
  IndexSaver(
      MmapOptions options,
      CompactionContext context,
      FileStore files,
      Path directory,
      long unsavedBytes) {
    this.options = options;
    this.context = context;
    this.files = files;
    this.directory = directory;
    this.otherWork = new AtomicLong(unsavedBytes);
    this.checkAt = minBacklog();
    Scheduler scheduler = options.platform().scheduler();
    Consumer<Throwable> failures = options.listener()::backgroundFailed;
    this.checking = new BackgroundTask(scheduler, CHECK_INTERVAL, this::check, failures);
    this.writing = new BackgroundTask(scheduler, Duration.ZERO, this::write, failures);
  }

  /** Starts saving. Snapshots are taken between rounds, because a round's copies are not final. */
  void start(Compactor compactor) {
    betweenRounds = compactor::runIfBetweenRounds;
    compactor.onRoundEnded(copiedBytes -> {
      otherWork.addAndGet(copiedBytes);
      beginIfWanted();
      wake();
    });
    wake();
  }

  /** Has the indexes saved if that is due. Never throws. */
  void wake() {
    if (work() >= checkAt) {
      checking.request();
    }
  }

  /** Counts the keys of a dropped table, which the file holds until it is replaced. */
  void tableDropped(long keys) {
    otherWork.addAndGet(keys * RECORD_COST);
    checkAt = savedWork + minBacklog();
    wake();
  }

  private long work() {
    return context.log().appended() + context.delta().published() * RECORD_COST + otherWork.get();
  }

  private long minBacklog() {
    return (long) MIN_BACKLOG_SEGMENTS * context.segmentBytes();
  }

  private long fileBytes() {
    return IndexFile.estimateBytes(context.tables());
  }

  private void check() {
    long work = work();
    long keys = context.tables().entries();
    long backlog = Math.max(keys * RECORD_COST / KEYS_PER_WRITE, fileBytes());
    long dueAt = savedWork + Math.max(minBacklog(), backlog);
    boolean mayBeBurst = postponements == 0 || work - checkedWork > BURST_WORK;
    checkedWork = work;
    if (work < dueAt) {
      postponements = 0;
      checkAt = Math.min(dueAt, work + minBacklog()); // deletes bring the save closer
      wake();
    } else if (!wanted && mayBeBurst && postponements < keys / KEYS_PER_POSTPONEMENT) {
      postponements++;
      checking.request();
    } else {
      postponements = 0;
      wanted = true;
      betweenRounds.accept(this::beginIfWanted);
    }
  }

  /** Takes the snapshot. Compaction must be paused between two rounds. */
  private void beginIfWanted() {
    if (!wanted || closed || snapshot != null || context.log().failure() != null) {
      return;
    }
    wanted = false;

    context.overwrites().trySettle(); // reads most of the records without the lock
    context.writeLock().lock();
    try {
      savedWork = work(); // a failed save also waits for the next turn
      checkAt = savedWork + minBacklog();
      snapshot = takeSnapshot(context.log().endOfWrites());
    } finally {
      context.writeLock().unlock();
    }
    writing.request();
  }

  private IndexSnapshot takeSnapshot(int end) {
    context.overwrites().settle();
    return new IndexSnapshot(
        context.writeLock(),
        context.log(),
        end,
        context.segments(),
        context.tables(),
        context.delta(),
        context.seed());
  }

  private void write() throws IOException {
    lock.lock();
    try {
      IndexSnapshot taken = snapshot;
      if (taken != null) {
        write(taken);
      }
    } finally {
      lock.unlock();
    }
  }

  private void write(IndexSnapshot taken) throws IOException {
    try {
      long generation = IndexFile.whileOpen(context.manifest().current());
      if (!closed
          && hasRoom(options, context.segments(), fileBytes())
          && IndexFile.prepare(
              files, directory, generation, taken, context.merger(), () -> closed)) {
        syncLog();
        IndexFile.commit(files, directory);
      }
    } catch (IOException | KvException e) {
      reportFailure(e);
    } finally {
      taken.release();
      snapshot = null;
      wake();
      IndexFile.abandon(files, directory);
    }
  }

  /** Makes everything durable that the file reflects, so that it is never ahead of the log. */
  private void syncLog() {
    context.log().checkWritable();
    context.syncer().syncForBackgroundWork();
  }

  /** Returns whether the disk has room for an index file, besides what the data may need. */
  static boolean hasRoom(MmapOptions options, SegmentSet segments, long fileBytes)
      throws IOException {
    Headroom headroom = Headroom.measure(options, segments);
    return headroom.usableBytes() - 2 * fileBytes > 2 * headroom.bytesToLeave(false);
  }

  private void reportFailure(Exception e) {
    options.listener().hint("Cannot write the index file, so the next open may be slow: " + e);
  }

  /** Ends background work without waiting for it. */
  void stop() {
    closed = true;
    checking.close();
    writing.close();
  }

  /** Ends background work and waits for it. Compaction must have been closed. */
  void close() {
    stop();
    lock.lock();
    try {
      IndexSnapshot unwritten = snapshot;
      snapshot = null;
      if (unwritten != null) {
        unwritten.release();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Saves the indexes of a closing engine, whose log is durable. A failure to write is not fatal,
   * because the next open can recover.
   */
  void saveOnClose(Manifest manifest) {
    IndexSnapshot last;
    context.writeLock().lock();
    try {
      last = takeSnapshot(context.log().end());
    } finally {
      context.writeLock().unlock();
    }
    try {
      if (!hasRoom(options, context.segments(), fileBytes())) {
        IndexFile.delete(files, directory);
      }
      if (IndexFile.prepare(
          files, directory, manifest.generation(), last, context.merger(), () -> false)) {
        IndexFile.commit(files, directory);
      }
    } catch (IOException e) {
      reportFailure(e);
    } finally {
      try {
        IndexFile.abandon(files, directory);
      } catch (IOException e) {
        options.listener().backgroundFailed(e); // the partial file only wastes space
      }
    }
  }
}
