package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.file.Path;

/** A file store that skips the sync or lock that the mutation omits. */
final class MutatedFiles extends ForwardingFiles {
  private final LogMutation mutation;

  MutatedFiles(FileStore files, LogMutation mutation) {
    super(files);
    this.mutation = mutation;
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    StorageFile opened = super.open(file, mode);
    return mutation == LogMutation.SKIPS_THE_SYNC ? new UnsyncedFile(opened) : opened;
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (mutation != LogMutation.SKIPS_THE_SYNC_OF_DIRECTORIES) {
      super.syncDirectory(directory);
    }
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    return mutation == LogMutation.TAKES_NO_LOCK ? () -> {} : super.lock(file);
  }

  private static final class UnsyncedFile extends ForwardingFile {
    UnsyncedFile(StorageFile file) {
      super(file);
    }

    @Override
    public void sync() {}
  }
}
