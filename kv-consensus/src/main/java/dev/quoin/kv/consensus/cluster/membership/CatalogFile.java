package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A copy of the catalog on disk, by which a node that starts finds the others and its replicas
 * before anybody leads the catalog. For one thread at a time.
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

  /** Returns what was saved last; an empty catalog if there is nothing that can be read. */
  public CatalogState load() {
    try {
      if (files.exists(file)) {
        ByteBuffer fields = MetaRecord.open(KEY, Bytes.copyOf(files.readAll(file)));
        byte[] content = new byte[fields.remaining()];
        fields.get(content);
        CatalogState state = CatalogState.decode(Bytes.copyOf(content));
        savedEpoch = state.epoch();
        return state;
      }
    } catch (IOException | KvException e) {
      LOG.log(System.Logger.Level.WARNING, file + " is asked for again, as it cannot be read", e);
    }
    return CatalogState.EMPTY;
  }

  /** Saves a state, unless it is the one that was saved last. */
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
      LOG.log(System.Logger.Level.WARNING, file + " is behind, as it cannot be written", e);
    }
  }
}
