package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.DiskFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans a log to find its end, which is the first position without a valid frame. If the watermark
 * of any frame, earlier or later, shows that this position had been synced, the log is damaged.
 * Otherwise everything after it was never reported as durable and is discarded. Valid frames among
 * the discarded data must never reappear, so in that case the log continues in a new file whose
 * header records where the previous file ends.
 *
 * <p>Recovered records are synced before they become visible.
 */
final class Recovery {
  /**
   * The result of recovery.
   *
   * @param files the files that make up the log
   * @param end the position of the next append
   * @param next an empty, preallocated successor of the last file, if there is one
   */
  record Recovered(List<LogFile> files, long end, @Nullable LogFile next) {}

  private final LogDirectory directory;
  private final StorageListener listener;
  private final List<LogFile> chain;
  private long watermark;

  private Recovery(LogDirectory directory, StorageListener listener, List<LogFile> chain) {
    this.directory = directory;
    this.listener = listener;
    this.chain = chain;
  }

  static Recovered recover(LogDirectory directory, StorageListener listener) throws IOException {
    List<LogFile> chain = directory.load();
    boolean recovered = false;
    try {
      Recovered result = new Recovery(directory, listener, chain).run();
      recovered = true;
      return result;
    } finally {
      if (!recovered) {
        for (LogFile file : chain) {
          file.close();
        }
      }
    }
  }

  private Recovered run() throws IOException {
    for (int i = 0; i < chain.size(); i++) {
      LogFile file = chain.get(i);
      long end = scanFile(file, i);
      if (!file.isSealed()) {
        return endAt(i, end);
      }
    }
    LogFile last = chain.getLast();
    throw damaged(last, last.end(), "the next log file is missing");
  }

  /** Returns the end of a file's valid frames, and marks the file as sealed if it is complete. */
  private long scanFile(LogFile file, int index) {
    long cut = index + 1 < chain.size() ? chain.get(index + 1).header.previousEnd() : 0;
    long position = file.start();
    while (position != cut) {
      Frame frame = file.read(position);
      if (frame == null) {
        if (cut != 0) {
          throw damaged(
              file,
              position,
              "a record is missing or corrupt; records should continue up to position " + cut);
        }
        return position;
      }
      watermark = Math.max(watermark, frame.watermark());
      if (frame.kind() == Frame.Kind.SEAL) {
        break;
      }
      position = frame.end();
    }
    file.endAt(position);
    return position;
  }

  private Recovered endAt(int index, long end) throws IOException {
    LogFile last = chain.get(index);
    Frame beyond = null;
    for (LogFile file : chain.subList(index, chain.size())) {
      Frame found = file.findBeyond(file == last ? end : file.start());
      if (found != null) {
        beyond = beyond == null ? found : beyond;
        watermark = Math.max(watermark, found.watermark());
      }
    }
    if (watermark > end) {
      throw damaged(
          last,
          end,
          "a record is missing or corrupt, although the log was synced up to position "
              + watermark);
    }
    long torn = beyond == null ? last.tornBytes(end) : beyond.end() - end;
    if (torn > 0) {
      listener.tailCut(last.path().toString(), torn);
    }
    for (LogFile file : chain.subList(0, index + 1)) {
      if (file.header.limit() > watermark) {
        // Rewrite first: after a failed sync, pages may be marked clean but not be on disk.
        file.rewrite(
            Math.max(watermark, file.header.base()), file == last ? end : file.header.limit());
        file.file.sync();
      }
    }
    List<LogFile> kept = new ArrayList<>(chain.subList(0, index + 1));
    if (beyond == null) {
      return new Recovered(kept, end, index + 1 < chain.size() ? chain.get(index + 1) : null);
    }
    List<LogFile> discarded = chain.subList(index + 1, chain.size());
    LogFile fresh;
    try {
      fresh = directory.create(last.header.sequence(), end, 0);
    } catch (DiskFullException e) {
      // Erase the tail in place. If a crash interrupts this, the next open finds the same end.
      directory.retire(discarded);
      last.zeroFrom(end);
      return new Recovered(kept, end, null);
    }
    directory.retire(discarded);
    last.endAt(end);
    kept.add(fresh);
    return new Recovered(kept, fresh.start(), null);
  }

  private RuntimeException damaged(LogFile file, long position, String why) {
    listener.damaged(file.path() + " at position " + position);
    return LogErrors.damaged(file.path(), position, why);
  }
}
