package dev.quoin.kv.spi.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The entries that file systems, file managers and version control leave in a directory that its
 * owner regards as empty.
 */
public final class IgnoredFiles {
  private static final Set<String> NAMES =
      Set.of(
          "lost+found",
          ".snapshot",
          ".zfs",
          "@eadir",
          ".ds_store",
          ".localized",
          ".fseventsd",
          ".spotlight-v100",
          ".temporaryitems",
          ".trashes",
          "__macosx",
          "thumbs.db",
          "desktop.ini",
          "$recycle.bin",
          "system volume information",
          ".directory",
          ".gitkeep",
          ".keep",
          ".gitignore");

  private IgnoredFiles() {}

  /** Returns a directory listing without such entries. */
  public static List<Path> exclude(List<Path> entries) {
    return entries.stream().filter(file -> !matches(file)).toList();
  }

  /** Returns whether a path names such an entry. */
  public static boolean matches(Path file) {
    String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    return NAMES.contains(name) || name.startsWith("._") || name.startsWith(".trash-");
  }
}
