package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The export of a snapshot that a store holds. Nothing changes in it, so it needs no history. */
record SnapshotExport(Export source, Export.Held held) implements Export, AutoCloseable {
  @Override
  public Layout layout() {
    return held.layout();
  }

  @Override
  public Mark seal(long group, long millis) {
    return new Mark(0, held.layout().millis(), held.witness());
  }

  @Override
  public Entries scan(
      long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached) {
    return source.scanHeld(held.id(), keyspace, from, sinceMillis);
  }

  @Override
  public Changes changes(long group, long position, long reached) {
    return new Changes(List.of(), position, false);
  }

  /** Does not fail a finished backup: a node soon ends a snapshot that nobody reads. */
  @Override
  public void close() {
    try {
      source.release(held.id());
    } catch (KvException e) {
      System.getLogger(SnapshotExport.class.getName())
          .log(System.Logger.Level.DEBUG, "the node has not released the backup's snapshot", e);
    }
  }
}
