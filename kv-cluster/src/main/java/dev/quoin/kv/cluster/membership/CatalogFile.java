package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A copy of the catalog on disk, from which a starting node finds its peers and replicas before the
 * catalog has a leader. Not thread-safe.
 */
public final class CatalogFile {
  private static final Bytes KEY = Bytes.utf8("catalog");
  private static final System.Logger LOG = System.getLogger(CatalogFile.class.getName());

  private final FileStore files;
  private final Path file;
  private long savedEpoch;

  public CatalogFile(FileStore files, Path file) {
    this.files = files;
    this.file = file;
  }

  /** Returns the last saved state, or an empty catalog if the file is missing or unreadable. */
  public CatalogState load() {
    try {
      if (files.exists(file)) {
        ByteBuffer fields = MetaRecord.open(KEY, Bytes.copyOf(files.readAll(file)));
        CatalogState state = CatalogState.decode(Bytes.copyOf(fields));
        savedEpoch = state.epoch();
        return state;
      }
    } catch (IOException | KvException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot read " + file + "; the node will fetch the catalog from the cluster",
          e);
    }
    return CatalogState.EMPTY;
  }

  /** Saves a state unless its epoch is already saved. A failure is only logged. */
  public void save(CatalogState state) {
    if (state.epoch() == savedEpoch) {
      return;
    }
    Bytes content = state.encode();
    ByteBuffer fields = ByteBuffer.allocate(content.length()).put(content.asByteBuffer());
    try {
      files.replace(file, MetaRecord.seal(KEY, fields).toByteArray());
      savedEpoch = state.epoch();
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot write " + file + "; the catalog copy on disk is out of date",
          e);
    }
  }
}
