package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A marker file that exists while the store is open without syncing, and holds the machine's boot
 * ID. If the marker is found within the same boot, only the process crashed and the page cache
 * still has all data. After a reboot, pages may be missing, which LMDB cannot detect; reading the
 * store could then return wrong data or crash the process.
 */
final class BootMarker {
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final String NAME = "quoin.unsynced";
  private static final int MAX_BOOT_ID_BYTES = 64;

  private final FileStore files;
  private final Path file;
  private final Path bootId;

  BootMarker(FileStore files, Path directory) {
    this(files, directory, BOOT_ID);
  }

  /** Lets tests simulate a reboot by supplying their own boot ID file. */
  BootMarker(FileStore files, Path directory, Path bootId) {
    this.files = files;
    this.file = directory.resolve(NAME);
    this.bootId = bootId;
  }

  /**
   * Rejects a store that was open when the machine went down.
   *
   * @return whether the store was left open earlier in this boot and therefore needs a sync
   */
  boolean check() throws IOException {
    if (!files.exists(file)) {
      return false;
    }
    String recorded = new String(files.readAll(file), StandardCharsets.US_ASCII);
    if (!files.exists(bootId) || !recorded.equals(readBootId())) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "the store in "
              + file.getParent()
              + " may be corrupt, because the machine went down while it was open with crashSafety"
              + " PROCESS_END; restore it from a checkpoint");
    }
    return true;
  }

  /** Marks the store as open and unsynced. */
  void set() throws IOException {
    if (!files.exists(bootId)) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "crashSafety PROCESS_END needs "
              + bootId
              + " to detect reboots, but that file does not exist; use POWER_LOSS");
    }
    files.replace(file, readBootId().getBytes(StandardCharsets.US_ASCII));
  }

  /** Removes the marker. All data must have been synced. */
  void clear() throws IOException {
    if (files.exists(file)) {
      files.delete(file);
      Path directory = file.getParent();
      if (directory != null) {
        files.syncDirectory(directory);
      }
    }
  }

  /** Reads into a fixed buffer, because files in {@code /proc} report a size of 0. */
  private String readBootId() throws IOException {
    ByteBuffer text = ByteBuffer.allocate(MAX_BOOT_ID_BYTES);
    try (StorageFile opened = files.open(bootId, OpenMode.READ)) {
      opened.read(text, 0);
    }
    return new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).trim();
  }
}
