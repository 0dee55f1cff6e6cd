package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.NativeLibraries;
import java.nio.file.Path;
import org.lmdbjava.Meta;

/**
 * Loads the native libraries of LMDB and of jffi, the bridge that calls it. Each is unpacked during
 * class initialization into a directory named by a system property. This class sets those
 * properties temporarily, unless they are already set.
 */
final class NativeLibrary {
  private static final String LMDB_DIRECTORY = "lmdbjava.extract.dir";
  private static final String BRIDGE_DIRECTORY = "jffi.extract.dir";

  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the libraries unless they are already loaded.
   *
   * @throws KvException UNSUPPORTED if they do not exist for this platform or cannot be unpacked,
   *     or if LMDB has another version than 0.9
   */
  static synchronized void load() {
    if (!loaded) {
      NativeLibraries.load("LMDB", NativeLibrary::loadFrom);
      Meta.Version version = Meta.version();
      checkVersion(version.major, version.minor);
      loaded = true;
    }
  }

  /** The engine relies on details of 0.9, and a system property can replace the bundled library. */
  static void checkVersion(int major, int minor) {
    if (major != 0 || minor != 9) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "LMDB version: " + major + "." + minor + " (expected: 0.9); use the bundled library");
    }
  }

  private static void loadFrom(Path directory) {
    boolean lmdb = setIfAbsent(LMDB_DIRECTORY, directory);
    boolean bridge = setIfAbsent(BRIDGE_DIRECTORY, directory);
    try {
      // The first call into LMDB loads the libraries.
      Meta.version();
    } finally {
      if (lmdb) {
        System.clearProperty(LMDB_DIRECTORY);
      }
      if (bridge) {
        System.clearProperty(BRIDGE_DIRECTORY);
      }
    }
  }

  private static boolean setIfAbsent(String property, Path directory) {
    if (System.getProperty(property) != null) {
      return false;
    }
    System.setProperty(property, directory.toString());
    return true;
  }
}
