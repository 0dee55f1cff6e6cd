package dev.quoin.kv.cli.records;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/** Creates a file that will be renamed to its final name, and that no further users can read. */
final class Replacement {
  private static final Set<PosixFilePermission> GROUP =
      PosixFilePermissions.fromString("---rwx---");

  private Replacement() {}

  /**
   * Opens a new, empty {@code file} for writing. If {@code replaced} exists, the file gets its
   * POSIX permissions and, as far as this user may assign them, its owner and group. Otherwise it
   * is private, or shared with the group of its directory, like a store's files.
   */
  static FileChannel create(Path file, Path replaced) throws IOException {
    // A leftover has permissions of its own, and may be open in another process.
    Files.deleteIfExists(file);
    FileStore files = Platform.system().files();
    if (Files.exists(replaced)
        || !file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      files.createPrivateFile(file);
    } else {
      files.open(file, OpenMode.CREATE).close();
    }
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    try {
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (view != null && Files.exists(replaced)) {
        copy(Files.readAttributes(replaced, PosixFileAttributes.class), view);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static void copy(PosixFileAttributes original, PosixFileAttributeView file)
      throws IOException {
    Set<PosixFilePermission> permissions = new HashSet<>(original.permissions());
    try {
      file.setGroup(original.group());
    } catch (FileSystemException e) {
      // The user is not in that group, and its permissions must not pass to another.
      permissions.removeAll(GROUP);
    }
    try {
      file.setPermissions(permissions);
      file.setOwner(original.owner());
    } catch (FileSystemException e) {
      // Only root may give a file away, and some file systems have fixed permissions.
    }
  }
}
