package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/**
 * A reference-counted snapshot. The creator holds one reference and each read holds another while
 * it runs. Dropping the last reference frees the native snapshot, so {@link #close} never waits for
 * reads.
 */
final class RocksSnapshot implements Snapshot, OpenResources.Releasable {
  private final RocksEngine engine;
  private final OpenResources openResources;
  private final org.rocksdb.Snapshot point;
  private final ReadOptions options = new ReadOptions();
  private final NativeObjects natives = new NativeObjects();
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile boolean closed;

  /** Takes ownership of {@code point}. The caller must be inside the engine's gate. */
  RocksSnapshot(
      RocksEngine engine,
      OpenResources openResources,
      org.rocksdb.Snapshot point,
      AutoCloseable release) {
    this.engine = engine;
    this.openResources = openResources;
    this.point = point;
    natives.own(release);
    natives.own(options).setSnapshot(point);
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    return engine.get(table, key, this);
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    return engine.scan(table, range, this);
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    openResources.release(this);
  }

  /** Adds a reference. The caller must be inside the engine's or a table's gate. */
  void acquire() {
    checkOpen();
    if (references.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      throw closedException();
    }
  }

  /** Drops a reference. The caller must be inside the engine's or a table's gate. */
  @Override
  public void release() {
    if (references.decrementAndGet() == 0) {
      free();
    }
  }

  ReadOptions options() {
    return options;
  }

  org.rocksdb.Snapshot point() {
    return point;
  }

  void checkOpen() {
    if (closed) {
      throw closedException();
    }
  }

  /** Frees the native snapshot. Also called by the closing engine, after its gates drain. */
  @Override
  public void free() {
    natives.close();
  }

  private static KvException closedException() {
    return KvException.notApplied(ErrorCode.CLOSED, "snapshot is closed");
  }
}
