package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** The cursor of {@link HeapEngine}. It copies its range, so later writes do not affect it. */
final class HeapCursor implements Cursor {
  private final Iterator<Map.Entry<Bytes, Bytes>> rest;
  private final Runnable checkSource;
  private Map.@Nullable Entry<Bytes, Bytes> current;
  private volatile boolean closed;

  /** Creates a cursor. {@code checkSource} throws once its engine or snapshot is closed. */
  HeapCursor(NavigableMap<Bytes, Bytes> all, ScanRange range, Runnable checkSource) {
    KeyRange keys = range.keys();
    List<Map.Entry<Bytes, Bytes>> copy = new ArrayList<>();
    if (!keys.isEmpty()) {
      NavigableMap<Bytes, Bytes> part = keys.from() == null ? all : all.tailMap(keys.from(), true);
      part = keys.to() == null ? part : part.headMap(keys.to(), false);
      (range.reverse() ? part.descendingMap() : part)
          .forEach(
              (key, value) -> copy.add(Map.entry(key, range.keysOnly() ? Bytes.EMPTY : value)));
    }
    this.rest = copy.iterator();
    this.checkSource = checkSource;
  }

  @Override
  public boolean next() {
    checkSource.run();
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the cursor is closed");
    }
    current = rest.hasNext() ? rest.next() : null;
    return current != null;
  }

  private Map.Entry<Bytes, Bytes> current() {
    if (current == null) {
      throw new IllegalStateException("no current entry; call next() first");
    }
    return current;
  }

  @Override
  public Bytes key() {
    return current().getKey();
  }

  @Override
  public Bytes value() {
    return current().getValue();
  }

  @Override
  public void close() {
    closed = true;
  }
}
