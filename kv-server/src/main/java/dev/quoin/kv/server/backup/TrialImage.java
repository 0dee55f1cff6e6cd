package dev.quoin.kv.server.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * An image whose restore fails before it takes the memory or disk space that a node's clients need.
 * It reserves no versions, because the result is deleted. Not thread-safe.
 */
final class TrialImage implements Image {
  private static final int CHECK_BYTES = 64 << 10;
  private static final long MIN_FREE_BYTES = 512L << 20;

  private final Image image;
  private final FileStore files;
  private final Path data;
  private final Path scratch;
  private final long maxMemoryBytes;
  private final long minFreeBytes;
  private long uncheckedBytes;

  /**
   * Measures what is free now. Throws NO_SPACE if that is too little to begin.
   *
   * @param roomBytes how much more disk space may be used before the node rejects writes, if known
   */
  TrialImage(Image image, FileStore files, Path data, Path scratch, long roomBytes) {
    this.image = image;
    this.files = files;
    this.data = data;
    this.scratch = scratch;
    long used = ProcessMemory.usedBytes();
    // A single store also keeps room for the copy of its index that a merge makes.
    long needed = image.layout().isCluster() ? used : 2 * used;
    this.maxMemoryBytes = used + (ProcessMemory.limitBytes() - needed) / 3 * 2;
    long free = freeBytes(data);
    this.minFreeBytes = Math.max(MIN_FREE_BYTES, free - Math.min(free, roomBytes) / 3 * 2);
    check();
  }

  @Override
  public Layout layout() {
    return image.layout();
  }

  @Override
  public void replay(Consumer<Row> sink) {
    image.replay(row -> {
      uncheckedBytes += row.bytes();
      if (uncheckedBytes >= CHECK_BYTES) {
        uncheckedBytes = 0;
        check();
      }
      sink.accept(row);
    });
  }

  private void check() {
    if (ProcessMemory.usedBytes() > maxMemoryBytes) {
      throw gaveWay("memory; raise the heap size, or test restores on another machine");
    } else if (freeBytes(data) < minFreeBytes && freeBytes(scratch) < minFreeBytes) {
      throw gaveWay("disk space; set quoin.backup.trial-directory to another disk");
    }
  }

  private static KvException gaveWay(String resource) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE, "it gave way to clients, which need the remaining " + resource);
  }

  private long freeBytes(Path directory) {
    try {
      return files.usableBytes(directory);
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot read the free space of " + directory + ": " + e, e);
    }
  }
}
