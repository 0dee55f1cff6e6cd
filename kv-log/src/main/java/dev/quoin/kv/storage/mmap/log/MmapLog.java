package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FailStopFiles;
import dev.quoin.kv.spi.runtime.GroupSync;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.RemovalCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@link PhysicalLog} stored in preallocated, reusable files, which are written through file
 * channels and read through memory mappings.
 *
 * <p>A position is an offset in one unbounded virtual file, of which each log file holds a range.
 * Positions are never reused, even if their records were lost in a crash. Each record stores its
 * position, which distinguishes it from stale data in a reused file, and the synced position at the
 * time of its append, which distinguishes a torn tail from corruption. {@code
 * docs/internals/log.md} describes the format and its rationale.
 *
 * <p>Instances are thread-safe. Reads are lock-free, appends are serialized, and concurrent syncs
 * share one group commit. The log starts no threads; it preallocates the next file on the
 * platform's scheduler.
 */
public final class MmapLog implements PhysicalLog {
  static final int MAX_RECORD_BYTES = 32 << 20;

  private static final String KIND = "log";
  private static final int FORMAT = 1;

  /** Delay before preallocation is retried on a full disk. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final MmapLogOptions options;
  private final EngineDirectory directoryLock;
  private final CloseGate gate;
  private final LogErrors failures;
  private final LogDirectory directory;
  private final LiveFiles live;
  private final GroupSync syncs;
  private final Appender appender;
  private final LogReader reader;
  private final AtomicBoolean preparing = new AtomicBoolean();
  private final Object dropLock = new Object();

  private MmapLog(
      MmapLogOptions options,
      EngineDirectory directoryLock,
      LogDirectory directory,
      FailStopFiles files,
      Recovery.Recovered recovered) {
    this.options = options;
    this.directoryLock = directoryLock;
    this.directory = directory;
    this.gate = new CloseGate("log at " + options.directory());
    this.failures = new LogErrors(options.directory());
    files.onFailure(failures::latchSync);
    this.live = new LiveFiles(recovered.files());
    Watermark watermark = new Watermark(recovered.end());
    this.appender =
        new Appender(directory, live, failures, options, recovered, watermark::position);
    LiveFilesSync device = new LiveFilesSync(live, failures, appender, watermark, options);
    this.syncs = new GroupSync(appender::end, device, recovered.end());
    this.reader = new LogReader(live, appender, options.listener());
  }

  /**
   * Opens the log in {@link MmapLogOptions#directory}, creating it if it does not exist. Reads all
   * records to find the end of the log. The caller must close the log.
   *
   * @throws KvException with outcome NOT_APPLIED and code IN_USE if the directory is already open,
   *     WRONG_ENGINE if it holds something other than a log, FORMAT_TOO_NEW if a newer version
   *     wrote it, DAMAGED (naming the file and position), NO_SPACE or IO_ERROR
   */
  public static MmapLog open(MmapLogOptions options) {
    FailStopFiles files = new FailStopFiles(options.platform().files());
    return open(options.withPlatform(options.platform().withFiles(files)), files);
  }

  private static MmapLog open(MmapLogOptions options, FailStopFiles files) {
    EngineDirectory directoryLock = EngineDirectory.open(files, options.directory(), KIND, FORMAT);
    boolean opened = false;
    try {
      LogDirectory directory = new LogDirectory(options);
      if (directoryLock.isFresh()) {
        directory.initialize();
        EngineDirectory.mark(files, options.directory(), KIND, FORMAT);
      }
      Recovery.Recovered recovered = Recovery.recover(directory, options.listener());
      MmapLog log = new MmapLog(options, directoryLock, directory, files, recovered);
      opened = true;
      return log;
    } catch (IOException e) {
      throw LogErrors.translate(
          e, Outcome.NOT_APPLIED, "cannot open the log at " + options.directory());
    } catch (InternalError e) {
      throw MapFaults.unreadable("log " + options.directory(), Outcome.NOT_APPLIED, e);
    } finally {
      if (!opened) {
        directoryLock.close();
      }
    }
  }

  @Override
  public long append(ByteBuffer record) {
    return append(record, false);
  }

  @Override
  public long appendBuffered(ByteBuffer record) {
    return append(record, true);
  }

  private long append(ByteBuffer record, boolean mayBuffer) {
    int ticket = gate.enter();
    try {
      if (record.remaining() > MAX_RECORD_BYTES) {
        throw KvException.notApplied(
            ErrorCode.TOO_LARGE,
            "record: %s bytes (expected: <= %s)".formatted(record.remaining(), MAX_RECORD_BYTES));
      }
      long position = appender.append(record, mayBuffer);
      if (appender.needsNext() && preparing.compareAndSet(false, true)) {
        options.platform().scheduler().execute(this::prepareNext);
      }
      return position;
    } finally {
      gate.leave(ticket);
    }
  }

  /** Preallocates the next file. If that fails, the append that needs the file tries again. */
  private void prepareNext() {
    int ticket;
    try {
      ticket = gate.enter();
    } catch (KvException closed) {
      return;
    }
    try {
      appender.prepareNext();
      preparing.set(false);
    } catch (DiskFullException e) {
      // No need to report this: an append that runs out of space fails with NO_SPACE.
      options.platform().scheduler().schedule(this::prepareNext, RETRY_DELAY);
    } catch (IOException e) {
      options.listener().backgroundFailed(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void sync() {
    int ticket = gate.enter();
    try {
      failures.check(Outcome.IN_DOUBT);
      syncs.syncTo(appender.end());
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public Bytes read(long position) {
    int ticket = gate.enter();
    try {
      return reader.read(position);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public LogCursor cursor(long from) {
    int ticket = gate.enter();
    try {
      return new MmapLogCursor(reader, gate, from);
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public long firstPosition() {
    int ticket = gate.enter();
    try {
      return reader.firstPosition();
    } catch (InternalError e) {
      throw unreadable(e);
    } finally {
      gate.leave(ticket);
    }
  }

  private KvException unreadable(InternalError e) {
    return MapFaults.unreadable("log " + options.directory(), Outcome.NOT_APPLIED, e);
  }

  @Override
  public long endPosition() {
    gate.checkOpen();
    return appender.end();
  }

  @Override
  public long syncedPosition() {
    gate.checkOpen();
    return syncs.synced();
  }

  @Override
  public void dropBefore(long position) {
    int ticket = gate.enter();
    try {
      synchronized (dropLock) {
        drop(position);
      }
    } finally {
      gate.leave(ticket);
    }
  }

  private void drop(long position) {
    if (countBelow(position, Long.MAX_VALUE) > countBelow(position, syncs.synced())
        && !failures.isLatched()) {
      syncs.syncTo(appender.end());
    }
    // No sync in progress uses a file below the watermark, so it can be closed.
    int count = countBelow(position, syncs.synced());
    if (count == 0) {
      return;
    }
    List<LogFile> now = live.all();
    boolean isMarked = false;
    try {
      directory.markFirst(now.get(count));
      isMarked = true;
      live.removeFirst(count);
      directory.retire(now.subList(0, count));
    } catch (IOException e) {
      // Another program may take every block that the reserve frees. The log is then unchanged.
      boolean isUnchanged = !isMarked && e instanceof DiskFullException;
      throw LogErrors.translate(
          e,
          isUnchanged ? Outcome.NOT_APPLIED : Outcome.IN_DOUBT,
          "cannot drop the log records before position " + position);
    }
  }

  /** Returns how many of the oldest files end at or before {@code position} and are synced. */
  private int countBelow(long position, long synced) {
    int count = 0;
    for (LogFile file : live.all()) {
      if (!file.isSealed() || file.end() > position || file.header.limit() > synced) {
        break;
      }
      count++;
    }
    return count;
  }

  @Override
  public int maxRecordBytes() {
    gate.checkOpen();
    return MAX_RECORD_BYTES;
  }

  @Override
  public long roomBytes() {
    gate.checkOpen();
    return appender.roomBytes();
  }

  @Override
  public long diskBytes() {
    int ticket = gate.enter();
    try {
      return directory.bytes();
    } catch (IOException e) {
      throw LogErrors.translate(
          e, Outcome.NOT_APPLIED, "cannot compute the disk usage of " + options.directory());
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void close() {
    if (!gate.close()) {
      return;
    }
    try (directoryLock) {
      try {
        if (!failures.isLatched()) {
          syncs.syncTo(appender.end());
          appender.markClosed();
        }
      } finally {
        appender.close();
        for (LogFile file : live.all()) {
          file.close();
        }
      }
    } catch (IOException e) {
      throw LogErrors.translate(
          e, Outcome.IN_DOUBT, "cannot close the log at " + options.directory());
    }
  }

  /** Syncs every file that has been appended to since the previous sync. */
  private static final class LiveFilesSync implements GroupSync.Device {
    private final LiveFiles live;
    private final LogErrors failures;
    private final Appender appender;
    private final Watermark watermark;
    private final StorageListener listener;
    private final Clock clock;
    private final RemovalCheck removal;

    LiveFilesSync(
        LiveFiles live,
        LogErrors failures,
        Appender appender,
        Watermark watermark,
        MmapLogOptions options) {
      this.live = live;
      this.failures = failures;
      this.appender = appender;
      this.watermark = watermark;
      this.listener = options.listener();
      this.clock = options.platform().clock();
      this.removal = new RemovalCheck(options.platform(), options.directory());
    }

    @Override
    public long sync(int waiting) {
      failures.check(Outcome.IN_DOUBT);
      long from = watermark.position();
      long reached = appender.flush();
      long began = clock.nanos();
      try {
        for (LogFile file : live.all()) {
          // Use the file's limit, not its last record: its seal must be durable before later data.
          if (file.header.limit() > from && file.header.base() < reached) {
            file.file.sync();
          }
        }
        removal.run();
      } catch (IOException e) {
        throw failures.latch(e, Outcome.IN_DOUBT, "cannot sync the log up to position " + reached);
      }
      watermark.advance(reached);
      listener.synced(clock.nanos() - began, waiting);
      return reached;
    }
  }
}
