package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Direct access to LMDB's data file, for checks and copies that could crash the process or block if
 * they went through LMDB.
 */
final class DataFile {
  static final String NAME = "data.mdb";

  private static final int CHUNK_BYTES = 256 << 10;

  private final FileStore files;
  private final Path path;

  DataFile(FileStore files, Path directory) {
    this.files = files;
    this.path = directory.resolve(NAME);
  }

  /**
   * Checks the list of tables, and that the file contains every page in use. Must run before LMDB
   * maps the file, because reading a mapped page beyond the end of a file raises SIGBUS.
   *
   * <p>A valid file can end before LMDB's last page if a transaction allocated and then freed the
   * final pages. Only in that case does this method walk the trees and then extend a writable file.
   *
   * <p>A writable file is cut after the last page. Earlier releases could make it as long as the
   * map, and {@link DiskSpaceGuard} would count that hole as allocated space.
   *
   * @throws KvException DAMAGED if the file is missing, truncated or corrupt
   */
  void check(boolean readOnly) throws IOException {
    if (!files.exists(path)) {
      throw KvException.notApplied(ErrorCode.DAMAGED, path + " is missing");
    }
    try (StorageFile file = files.open(path, readOnly ? OpenMode.READ : OpenMode.WRITE)) {
      MetaPage meta = MetaPage.newest(file);
      CommitReader.checkTableList(file, meta);
      if (file.size() < meta.fileBytes()) {
        new CommitReader(file, meta).checkAll(() -> {});
        if (!readOnly) {
          file.resize(meta.fileBytes());
          file.sync();
        }
      } else if (!readOnly && files.canChangeMappedFiles() && file.size() > meta.fileBytes()) {
        file.resize(meta.fileBytes());
      }
    }
  }

  /** Verifies the commit that {@code view} pins and {@code meta} describes. */
  void verify(MetaPage meta, View view) throws IOException {
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      new CommitReader(file, meta).checkAll(view::checkOpen);
    }
  }

  /** Reads the meta page of a transaction. No commit may be in progress. */
  MetaPage meta(long transaction) {
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      return MetaPage.of(file, transaction);
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + path + ": " + e, e);
    }
  }

  /**
   * Durably copies the commit that {@code view} pins into the directory {@code target}. Concurrent
   * writes are safe, because they go to pages that this commit does not use.
   *
   * @param metaPages both meta pages, read while that commit was the latest
   */
  void copy(MetaPage meta, ByteBuffer metaPages, View view, Path target) throws IOException {
    try (StorageFile from = files.open(path, OpenMode.READ);
        StorageFile to = files.open(target.resolve(NAME), OpenMode.CREATE)) {
      to.write(metaPages, 0);
      ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
      long at = metaPages.limit();
      while (at < meta.fileBytes()) {
        view.checkOpen();
        chunk.clear().limit((int) Math.min(CHUNK_BYTES, meta.fileBytes() - at));
        if (from.read(chunk, at) == 0) {
          to.resize(meta.fileBytes());
          break;
        }
        chunk.flip();
        int count = chunk.remaining();
        to.write(chunk, at);
        at += count;
      }
      view.checkOpen();
      to.sync();
    }
  }

  /** Reads both meta pages. No commit may be in progress. */
  ByteBuffer metaPages(MetaPage meta) {
    ByteBuffer metaPages = ByteBuffer.allocate(2 * meta.pageBytes());
    try (StorageFile file = files.open(path, OpenMode.READ)) {
      file.read(metaPages, 0);
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + path + ": " + e, e);
    }
    return metaPages.flip();
  }
}
