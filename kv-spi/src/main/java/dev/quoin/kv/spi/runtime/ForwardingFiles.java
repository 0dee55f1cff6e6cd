package dev.quoin.kv.spi.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file store that forwards calls to another file store. Subclasses override selected methods. It
 * is thread-safe if the delegate is.
 */
public class ForwardingFiles implements FileStore {
  /** The delegate. */
  protected final FileStore files;

  /** Creates a file store that forwards to {@code files}. */
  protected ForwardingFiles(FileStore files) {
    this.files = files;
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    return files.open(file, mode);
  }

  @Override
  public boolean exists(Path path) {
    return files.exists(path);
  }

  @Override
  public @Nullable Object fileKey(Path file) {
    return files.fileKey(file);
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    return files.list(directory);
  }

  @Override
  public long size(Path file) throws IOException {
    return files.size(file);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    files.createDirectories(directory);
  }

  @Override
  public void createPrivateDirectory(Path directory) throws IOException {
    files.createPrivateDirectory(directory);
  }

  @Override
  public void createPrivateFile(Path file) throws IOException {
    files.createPrivateFile(file);
  }

  @Override
  public void delete(Path path) throws IOException {
    files.delete(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    files.rename(from, to);
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    files.link(existing, link);
  }

  @Override
  public boolean hasOtherNames(Path file) throws IOException {
    return files.hasOtherNames(file);
  }

  @Override
  public boolean canChangeMappedFiles() {
    return files.canChangeMappedFiles();
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    files.syncDirectory(directory);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return files.usableBytes(path);
  }

  @Override
  public AutoCloseable lock(Path file) throws IOException {
    return files.lock(file);
  }

  @Override
  public AutoCloseable lockShared(Path file) throws IOException {
    return files.lockShared(file);
  }
}
