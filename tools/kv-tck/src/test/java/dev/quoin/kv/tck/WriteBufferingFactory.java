package dev.quoin.kv.tck;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Opens engines that buffer writes in the heap, so that killing the process loses them. */
public final class WriteBufferingFactory implements StorageEngineFactory {
  /** Public, because child processes instantiate the factory by name. */
  public WriteBufferingFactory() {}

  @Override
  public String name() {
    return ReferenceEngine.NAME;
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    Platform buffering = platform.withFiles(new BufferingFiles(platform.files()));
    return Mutant.reference().open(directory, buffering, listener, settings);
  }

  private static final class BufferingFiles extends ForwardingFiles {
    BufferingFiles(FileStore files) {
      super(files);
    }

    @Override
    public StorageFile open(Path file, OpenMode mode) throws IOException {
      return new BufferingFile(files.open(file, mode));
    }
  }

  private record Write(ByteBuffer source, long position) {}

  private static final class BufferingFile implements StorageFile {
    private final StorageFile file;
    private final Deque<Write> pending = new ArrayDeque<>();

    BufferingFile(StorageFile file) {
      this.file = file;
    }

    private synchronized StorageFile flushed() throws IOException {
      while (!pending.isEmpty()) {
        Write write = pending.removeFirst();
        file.write(write.source(), write.position());
      }
      return file;
    }

    @Override
    public Path path() {
      return file.path();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return flushed().read(target, position);
    }

    @Override
    public synchronized void write(ByteBuffer source, long position) {
      ByteBuffer copy = ByteBuffer.allocate(source.remaining()).put(source).flip();
      pending.addLast(new Write(copy, position));
    }

    @Override
    public void sync() throws IOException {
      flushed().sync();
    }

    @Override
    public long size() throws IOException {
      return flushed().size();
    }

    @Override
    public void resize(long size) throws IOException {
      flushed().resize(size);
    }

    @Override
    public ByteBuffer map(long position, int size) throws IOException {
      return flushed().map(position, size);
    }

    @Override
    public void close() throws IOException {
      flushed().close();
    }
  }
}
