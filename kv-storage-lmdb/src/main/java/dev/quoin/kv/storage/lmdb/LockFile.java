package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * LMDB's lock file, which has a slot for each reader. LMDB would create it sparse, and writes to it
 * through a mapping, so on a full disk the first reader in a new page would raise SIGBUS.
 */
final class LockFile {
  static final String NAME = "lock.mdb";

  /** An upper bound, because the header holds mutexes, whose size depends on the platform. */
  private static final int HEADER_BYTES = 256;

  private static final int SLOT_BYTES = 64;
  private static final int PAGE_BYTES = 4096;

  private LockFile() {}

  /**
   * Allocates the disk space for the readers, from the reserve if necessary. The caller must hold
   * the directory's lock, and LMDB must not have opened the file yet.
   *
   * @return how many readers may be used, which is less than {@code maxReaders} if even the reserve
   *     did not suffice. LMDB always takes the first free slot
   * @throws DiskFullException if there is no space for any reader
   */
  static int allocate(
      FileStore files, Path directory, int maxReaders, BooleanSupplier releaseReserve)
      throws IOException {
    Path path = directory.resolve(NAME);
    int allocated = 0;
    try (StorageFile file =
        files.open(path, files.exists(path) ? OpenMode.WRITE : OpenMode.CREATE)) {
      while (allocated < HEADER_BYTES + maxReaders * SLOT_BYTES) {
        allocatePage(file, allocated, releaseReserve);
        allocated += PAGE_BYTES;
      }
    } catch (DiskFullException e) {
      if (allocated == 0) {
        throw e;
      }
    }
    return Math.min(maxReaders, (allocated - HEADER_BYTES) / SLOT_BYTES);
  }

  /**
   * Leaves a page that has content alone. It is no hole, and one of LMDB's own tools may be using
   * it, or have locked it.
   */
  private static void allocatePage(StorageFile file, int position, BooleanSupplier releaseReserve)
      throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    file.read(page, position);
    if (!page.clear().equals(ByteBuffer.allocate(PAGE_BYTES))) {
      return;
    }
    while (true) {
      try {
        file.write(page.clear(), position);
        return;
      } catch (DiskFullException e) {
        if (!releaseReserve.getAsBoolean()) {
          throw e;
        }
      }
    }
  }
}
