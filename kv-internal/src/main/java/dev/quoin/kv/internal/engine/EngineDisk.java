package dev.quoin.kv.internal.engine;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The free space and the {@link SpaceReserve} of an engine's directory. Every failure is a {@link
 * KvException} with outcome NOT_APPLIED. Thread-safe.
 *
 * <p>All engines use these terms:
 *
 * <ul>
 *   <li>The <em>headroom</em> is the space that an engine keeps free for deletes and compaction. A
 *       replica keeps none.
 *   <li>The <em>margin</em> is a fixed amount below the headroom, which keeps a native library from
 *       running into a full disk.
 *   <li>The <em>reserve</em> is a file that shrinks when another program has filled the disk.
 *   <li>An <em>essential</em> write is a delete or a write to a table of metadata. It may use the
 *       headroom and the reserve.
 * </ul>
 */
public final class EngineDisk {
  private static final int RESERVE_BYTES = 1 << 20;

  private final FileStore files;
  private final Path directory;
  private final @Nullable SpaceReserve reserve;

  /** Opens or creates the reserve, unless the engine is read-only. */
  public EngineDisk(FileStore files, Path directory, boolean readOnly) {
    this.files = files;
    this.directory = directory;
    try {
      this.reserve = readOnly ? null : new SpaceReserve(files, directory, RESERVE_BYTES);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns the exception for a write that needs more free space than the disk has. */
  public static KvException noSpace(Path directory, long usableBytes, long neededBytes) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE,
        "not enough disk space for %s: %s bytes free, %s needed; delete entries or free disk space"
            .formatted(directory, usableBytes, neededBytes));
  }

  /** Returns the free space, without the reserve. */
  public long usableBytes() {
    try {
      return files.usableBytes(directory);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns the size of a file in the directory. */
  public long fileBytes(String name) {
    try {
      return files.size(directory.resolve(name));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Releases one portion of the reserve. Returns false if none is left. */
  public boolean releaseReserve() {
    try {
      return reserve != null && reserve.releasePortion();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Refills the reserve if the disk has enough space. */
  public void restoreReserve() {
    try {
      if (reserve != null) {
        reserve.restore();
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private KvException failed(IOException e) {
    return KvException.notApplied(
        DiskFullException.codeOf(e),
        "cannot check or reserve disk space for " + directory + ": " + e,
        e);
  }
}
