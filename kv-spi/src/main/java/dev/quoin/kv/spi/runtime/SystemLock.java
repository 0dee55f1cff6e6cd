package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A lock on a file that excludes other processes, and other class loaders of this process.
 *
 * <p>POSIX releases a process's lock when the process closes any descriptor of the file. Two
 * measures make up for that. A second caller in this JVM is rejected before it opens the file. And
 * because the application may read the file itself, for example to copy the directory, the file
 * names its owner, and other processes keep out while they can see that the owner is running.
 */
final class SystemLock implements AutoCloseable {
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /** The owner's record starts with its process ID, padded to the length that all releases read. */
  private static final int PID_BYTES = 20;

  private static final int MAX_RECORD_BYTES = 256;

  /**
   * Windows rejects reads of a locked range, so the lock starts far beyond the record. It overlaps
   * the lock of earlier releases, which starts at 0.
   */
  private static final long LOCK_START = 1 << 30;

  private final Path path;
  private @Nullable FileChannel directory;

  /** Unlike a channel, it is not closed by an interrupt. */
  private @Nullable RandomAccessFile file;

  private boolean namesOwner;
  private boolean closed;

  private SystemLock(Path path) {
    this.path = path;
  }

  static SystemLock acquire(Path file, boolean shared) throws IOException {
    Path absolute = file.toAbsolutePath();
    Path parent = Objects.requireNonNull(absolute.getParent()).toRealPath();
    SystemLock lock = new SystemLock(parent.resolve(absolute.getFileName()));
    if (!HELD.add(lock.path)) {
      throw heldHere(file);
    }
    boolean locked = false;
    try {
      lock.excludeClassLoaders(parent);
      lock.excludeProcesses(shared);
      locked = true;
      return lock;
    } catch (OverlappingFileLockException e) {
      throw heldHere(file);
    } finally {
      if (!locked) {
        lock.close();
      }
    }
  }

  private static FileInUseException heldHere(Path file) {
    return new FileInUseException(file + " is held by another instance in this process");
  }

  /**
   * The JDK has one table of file locks per JVM, so one byte of the directory stands for the file.
   */
  private void excludeClassLoaders(Path parent) {
    try {
      directory = FileChannel.open(parent, StandardOpenOption.READ);
      directory.tryLock(Integer.toUnsignedLong(path.getFileName().toString().hashCode()), 1, true);
    } catch (IOException e) {
      debug("cannot lock the directory " + parent, e);
    }
  }

  private void excludeProcesses(boolean shared) throws IOException {
    // RandomAccessFile reports every failure as FileNotFoundException, so let a channel try first.
    FileChannel.open(
            path,
            shared
                ? Set.of(StandardOpenOption.READ)
                : Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            NewModes.ofFile(path))
        .close();
    RandomAccessFile opened = new RandomAccessFile(path.toFile(), shared ? "r" : "rw");
    file = opened;
    boolean locked = opened.getChannel().tryLock(LOCK_START, 1, shared) != null;
    byte[] bytes = new byte[MAX_RECORD_BYTES];
    String record =
        new String(bytes, 0, Math.max(0, opened.read(bytes)), StandardCharsets.US_ASCII);
    String pid = record.substring(0, Math.min(PID_BYTES, record.length())).strip();
    if (!locked || isRunning(pid, record)) {
      throw new FileInUseException(
          path + " is held by " + (pid.isEmpty() ? "another process" : "process " + pid));
    }
    if (!shared) {
      namesOwner = true;
      write(opened, recordOf(ProcessHandle.current()));
    }
  }

  private boolean isRunning(String pid, String record) throws IOException {
    ProcessHandle owner =
        pid.matches("\\d{1,9}") ? ProcessHandle.of(Long.parseLong(pid)).orElse(null) : null;
    // Windows never releases a lock early, and has no file key to recognize a copy by.
    return !WindowsFileStore.IS_WINDOWS
        && owner != null
        && !owner.equals(ProcessHandle.current())
        && owner.info().command().isPresent() // a zombie has none
        && record.equals(recordOf(owner));
  }

  /** The start time rules out a reused process ID, and the file key a copy of the file. */
  private String recordOf(ProcessHandle process) throws IOException {
    String pid = Long.toString(process.pid());
    return pid
        + " ".repeat(PID_BYTES - pid.length())
        + process.info().startInstant().orElse(Instant.EPOCH).toEpochMilli()
        + " "
        + Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /** Overwrites in place, which needs no free space. A failure does not affect the POSIX lock. */
  private void write(RandomAccessFile opened, String record) {
    try {
      opened.seek(0);
      opened.writeBytes(record);
      opened.setLength(record.length());
    } catch (IOException e) {
      debug("cannot record the owner of " + path, e);
    }
  }

  private static void debug(String message, IOException cause) {
    System.getLogger(SystemLock.class.getName()).log(System.Logger.Level.DEBUG, message, cause);
  }

  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try (FileChannel guard = directory;
        RandomAccessFile opened = file) {
      if (opened != null && namesOwner) {
        write(opened, " ");
      }
    } finally {
      HELD.remove(path);
    }
  }
}
