package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The POSIX permissions of new files and directories, which the umask reduces further. Other users
 * get none. The group gets some only in a directory that is open to it and closed to other users,
 * because that is how an operator shares data with a group. Elsewhere the group may be one that has
 * every user.
 */
final class NewModes {
  private NewModes() {}

  static FileAttribute<?>[] ofFile(Path file) throws IOException {
    return of(file, "rw-");
  }

  static FileAttribute<?>[] ofDirectory(Path directory) throws IOException {
    return of(directory, "rwx");
  }

  private static FileAttribute<?>[] of(Path path, String owner) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent == null || !path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return new FileAttribute<?>[0];
    }
    Set<PosixFilePermission> around = Files.getPosixFilePermissions(parent);
    boolean isShared =
        around.contains(PosixFilePermission.GROUP_EXECUTE)
            && !around.contains(PosixFilePermission.OTHERS_EXECUTE);
    String mode = owner + (isShared ? owner : "---") + "---";
    return new FileAttribute<?>[] {
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
    };
  }
}
