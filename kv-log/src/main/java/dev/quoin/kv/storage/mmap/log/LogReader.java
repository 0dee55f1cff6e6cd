package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.event.StorageListener;
import org.jspecify.annotations.Nullable;

/**
 * Reads records without locking. A file may be dropped and reused during a read. The copied frame
 * then fails its checksum or position check, and the file's dropped flag distinguishes this from
 * corruption.
 */
final class LogReader {
  private final LiveFiles live;
  private final Appender appender;
  private final StorageListener listener;

  LogReader(LiveFiles live, Appender appender, StorageListener listener) {
    this.live = live;
    this.appender = appender;
    this.listener = listener;
  }

  Bytes read(long position) {
    if (position <= 0 || position % Frame.ALIGNMENT != 0 || position >= appender.readableEnd()) {
      throw noRecord(position);
    }
    LogFile file = live.holding(position);
    if (file == null) {
      throw dropped(position);
    }
    if (position < file.start() || position >= file.end()) {
      throw noRecord(position);
    }
    Frame frame = file.read(position);
    if (frame == null) {
      throw diagnose(file, position);
    }
    if (frame.kind() != Frame.Kind.RECORD) {
      throw noRecord(position);
    }
    return UnsafeBytes.wrap(frame.payload().bytes);
  }

  /** Returns the first record at or after the frame boundary {@code from}, or {@code null}. */
  @Nullable Frame next(long from) {
    long position = from;
    long end = appender.readableEnd();
    while (position < end) {
      LogFile file = live.holding(position);
      if (file == null) {
        throw dropped(position);
      }
      if (position >= file.end()) {
        LogFile following = live.after(file);
        if (following == null) {
          throw dropped(position);
        }
        position = following.start();
        continue;
      }
      Frame frame = file.read(position);
      if (frame == null) {
        throw file.isDropped() ? dropped(position) : damaged(file, position);
      }
      if (frame.kind() == Frame.Kind.RECORD) {
        return frame;
      }
      position = frame.end();
    }
    return null;
  }

  /** Returns the position at which to start scanning for records at or after {@code from}. */
  long seek(long from) {
    long first = live.all().get(0).start();
    if (from <= first) {
      return first;
    }
    long end = appender.readableEnd();
    LogFile file = from >= end ? null : live.holding(from);
    if (file == null) {
      return from >= end ? end : first;
    }
    if (from >= file.end() || file.read(from) != null) {
      return from;
    }
    long position = file.start();
    while (position < from) {
      Frame frame = file.read(position);
      if (frame == null) {
        return position;
      }
      position = frame.end();
    }
    return position;
  }

  /** Returns the position of the oldest record, or the end of the log if it is empty. */
  long firstPosition() {
    while (true) {
      long end = appender.readableEnd();
      LogFile first = live.all().get(0);
      try {
        Frame frame = next(first.start());
        return frame == null ? Math.max(end, appender.readableEnd()) : frame.position();
      } catch (KvException e) {
        if (!first.isDropped()) {
          throw e;
        }
      }
    }
  }

  /** Scans the file to distinguish a corrupt record from an invalid position. */
  private KvException diagnose(LogFile file, long wanted) {
    long position = file.start();
    while (position < wanted) {
      Frame frame = file.read(position);
      if (frame == null) {
        break;
      }
      position = frame.end();
    }
    if (file.isDropped()) {
      return dropped(wanted);
    }
    return position > wanted ? noRecord(wanted) : damaged(file, position);
  }

  private KvException damaged(LogFile file, long position) {
    listener.damaged(file.path() + " at position " + position);
    return LogErrors.damaged(file.path(), position, "an appended record is missing or corrupt");
  }

  private static KvException dropped(long position) {
    return KvException.notApplied(
        ErrorCode.NOT_FOUND, "the record at position " + position + " was dropped");
  }

  private KvException noRecord(long position) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "position: %s (expected: the start of a record, below %s)"
            .formatted(position, appender.readableEnd()));
  }
}
