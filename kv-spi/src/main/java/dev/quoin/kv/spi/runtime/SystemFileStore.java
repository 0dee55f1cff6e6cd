package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file store backed by the operating system. */
final class SystemFileStore implements FileStore {

  static FileStore create() {
    FileStore files = new SystemFileStore();
    return WindowsFileStore.IS_WINDOWS ? new WindowsFileStore(files) : files;
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    return new SystemFile(file, mode);
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public @Nullable Object fileKey(Path file) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    } catch (IOException absentOrUnreadable) {
      return null;
    }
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
    createDirectories(directory.toAbsolutePath(), /* isParent= */ false);
  }

  /** A parent gets the usual permissions, because it may hold the directories of other users. */
  private void createDirectories(Path absolute, boolean isParent) throws IOException {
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
      createDirectories(parent, /* isParent= */ true);
    }
    FileAttribute<?>[] mode = isParent ? new FileAttribute<?>[0] : NewModes.ofDirectory(absolute);
    DiskSpace.runChecked(absolute, () -> Files.createDirectories(absolute, mode));
    if (parent != null && !WindowsFileStore.IS_WINDOWS) {
      syncDirectory(parent);
    }
  }

  @Override
  public void createPrivateDirectory(Path directory) throws IOException {
    boolean isNew = !Files.exists(directory);
    createDirectories(directory);
    if (isNew) {
      restrict(directory);
    }
  }

  @Override
  public void createPrivateFile(Path file) throws IOException {
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      // In one step, because a reader who opens the file before a change of mode keeps its access.
      var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
      DiskSpace.runChecked(file, () -> Files.createFile(file, mode));
    } else {
      open(file, OpenMode.CREATE).close();
      restrict(file);
    }
  }

  private static void restrict(Path path) throws IOException {
    try {
      OwnerOnly.restrict(path);
    } catch (UnsupportedOperationException | FileSystemException e) {
      System.getLogger(SystemFileStore.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "cannot restrict the permissions of "
                  + path
                  + ", so other users may be able to read it: "
                  + e);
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
  public boolean canChangeMappedFiles() {
    return !WindowsFileStore.IS_WINDOWS;
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    return SystemLock.acquire(file, false);
  }

  @Override
  public AutoCloseable lockShared(Path file) throws IOException {
    return Files.exists(file) ? SystemLock.acquire(file, true) : () -> {};
  }
}
