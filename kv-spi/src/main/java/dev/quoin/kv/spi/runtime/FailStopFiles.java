package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A file store in which every sync fails after the first failed sync of any file or directory.
 * Reads and writes continue to work.
 *
 * <p>The operating system may discard data that it failed to write and report the error to only one
 * sync, so a later sync can succeed although data was lost. An engine that uses this file store
 * cannot falsely claim durability, however it handles the first failure.
 */
public final class FailStopFiles extends ForwardingFiles {
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
  private volatile Consumer<IOException> onFailure = ignored -> {};

  /** Creates a file store that delegates to {@code files}. */
  public FailStopFiles(FileStore files) {
    super(files);
  }

  /** Sets the listener for the first failed sync, and calls it at once if one has failed. */
  public void onFailure(Consumer<IOException> listener) {
    onFailure = listener;
    IOException failed = failure.get();
    if (failed != null) {
      listener.accept(failed);
    }
  }

  private interface Sync {
    void run() throws IOException;
  }

  private void sync(Path path, Sync sync) throws IOException {
    IOException before = failure.get();
    if (before != null) {
      throw new IOException(
          "cannot sync " + path + " because an earlier sync failed: " + before, before);
    }
    try {
      sync.run();
    } catch (IOException e) {
      // Even a full disk is fatal here, because it is unknown which data was written.
      IOException failed = new IOException("sync of " + path + " failed: " + e, e);
      if (failure.compareAndSet(null, failed)) {
        onFailure.accept(failed);
      }
      throw failed;
    }
    IOException meanwhile = failure.get();
    if (meanwhile != null) {
      throw new IOException(
          "cannot confirm the sync of " + path + " because a concurrent sync failed: " + meanwhile,
          meanwhile);
    }
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    return new File(files.open(file, mode));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    sync(directory, () -> files.syncDirectory(directory));
  }

  private final class File extends ForwardingFile {
    File(StorageFile file) {
      super(file);
    }

    @Override
    public void sync() throws IOException {
      FailStopFiles.this.sync(file.path(), file::sync);
    }

    @Override
    public @Nullable WritableMap mapWritable(int size) throws IOException {
      return file.mapWritable(size);
    }

    @Override
    public MappedRegion mapRegion(int size, boolean forWriting) throws IOException {
      return file.mapRegion(size, forWriting);
    }
  }
}
