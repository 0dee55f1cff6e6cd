package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The file store backed by the operating system. */
final class SystemFileStore implements FileStore {
  /**
   * The lock files held by this process. This set is checked before a lock file is even opened,
   * because POSIX releases a process's locks on a file when it closes any descriptor of that file.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    return new SystemFile(file, mode);
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }

  @Override
  public long size(Path file) throws IOException {
    return Files.size(file);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    if (Files.isDirectory(absolute)) {
      return;
    }
    if (Files.isSymbolicLink(absolute)) {
      throw new FileSystemException(
          absolute.toString(),
          null,
          "symbolic link to " + Files.readSymbolicLink(absolute) + ", which is not a directory");
    }
    // Another thread may have created the directory since the first check.
    if (Files.exists(absolute) && !Files.isDirectory(absolute)) {
      throw new NotDirectoryException(absolute.toString());
    }
    Path parent = absolute.getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    DiskSpace.runChecked(absolute, () -> Files.createDirectories(absolute));
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  @Override
  public void createPrivateDirectory(Path directory) throws IOException {
    boolean isNew = !Files.exists(directory);
    createDirectories(directory);
    if (isNew) {
      try {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
      } catch (UnsupportedOperationException | FileSystemException e) {
        System.getLogger(SystemFileStore.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "cannot restrict the permissions of "
                    + directory
                    + ", so other users may be able to read it: "
                    + e);
      }
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    DiskSpace.runChecked(
        to,
        () ->
            Files.move(
                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    DiskSpace.runChecked(link, () -> Files.createLink(link, existing));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    // Interrupts do not close this kind of channel, so the sync needs no retry; see SystemFile.
    try (AsynchronousFileChannel channel =
        AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return DiskSpace.usableBytes(path);
  }

  @Override
  public boolean hasOtherNames(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    return (int) Files.getAttribute(file, "unix:nlink") > 1;
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    Path absolute = file.toAbsolutePath();
    Path directory = absolute.getParent();
    Path identity =
        directory == null ? absolute : directory.toRealPath().resolve(absolute.getFileName());
    if (!HELD.add(identity)) {
      throw new FileInUseException(file + " is held by another instance in this process");
    }
    boolean held = false;
    try {
      FileChannel channel = uninterrupted(() -> openLocked(file));
      held = true;
      return new Hold(channel, identity);
    } finally {
      if (!held) {
        HELD.remove(identity);
      }
    }
  }

  /** Opens and locks the file. On failure, closes the channel before {@link #HELD} is updated. */
  private static FileChannel openLocked(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        throw new FileInUseException(file + " is held by process " + owner(channel));
      }
      writeOwner(channel);
      locked = true;
      return channel;
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  /**
   * Writes this process's ID into the lock file, for the error message in other processes. It
   * overwrites in place so that it needs no new space, and a failure does not affect the lock.
   */
  private static void writeOwner(FileChannel channel) throws IOException {
    byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
    try {
      channel.write(ByteBuffer.wrap(pid), 0);
      channel.truncate(pid.length);
    } catch (ClosedChannelException interrupted) {
      throw interrupted;
    } catch (IOException e) {
      System.getLogger(SystemFileStore.class.getName())
          .log(System.Logger.Level.DEBUG, "cannot write the process ID to the lock file", e);
    }
  }

  private interface Operation<T> {
    T run() throws IOException;
  }

  /** Retries an operation that opens its own channel whenever an interrupt closes that channel. */
  private static <T> T uninterrupted(Operation<T> operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          return operation.run();
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static String owner(FileChannel channel) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(20);
    channel.read(content, 0);
    String pid = new String(content.array(), 0, content.position(), StandardCharsets.US_ASCII);
    return pid.isEmpty() ? "(unknown)" : pid;
  }

  private static final class Hold implements AutoCloseable {
    private final FileChannel channel;
    private final Path identity;
    private boolean closed;

    Hold(FileChannel channel, Path identity) {
      this.channel = channel;
      this.identity = identity;
    }

    @Override
    public synchronized void close() throws IOException {
      if (!closed) {
        closed = true;
        channel.close();
        HELD.remove(identity);
      }
    }
  }
}
