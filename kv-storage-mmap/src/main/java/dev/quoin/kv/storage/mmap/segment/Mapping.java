package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.runtime.WritableMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The memory mapping of a segment file. It outlives the segment if the file is reused.
 *
 * @param view the mapping, for reads
 * @param writable the same mapping for appends, or null if they need a system call
 */
record Mapping(ByteBuffer view, @Nullable WritableMap writable) {

  /** Maps the start of a file, for writing too if that is wanted and safe. */
  static Mapping of(StorageFile file, int size, boolean forWriting) throws IOException {
    WritableMap writable = forWriting ? file.mapWritable(size) : null;
    return new Mapping(writable == null ? file.map(0, size) : writable.view(), writable);
  }
}
