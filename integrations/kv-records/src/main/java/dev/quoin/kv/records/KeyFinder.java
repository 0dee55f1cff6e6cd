package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Finds rows by their keys. */
record KeyFinder<V>(TableLayout<?, V> layout, RecordReads reads) implements Selection.Finder<V> {
  @Override
  public Selection.Found<V> find(ScanWindow window, long count, long maxBytes) {
    List<Selection.Hit<V>> hits = new ArrayList<>();
    long bytes = 0;
    Scan rest = window.scan(count);
    while (rest != null && !rest.range().isEmpty() && bytes < maxBytes) {
      Page page = reads.scanner().apply(rest);
      for (Entry entry : page.entries()) {
        ScanWindow.Position position = new ScanWindow.Position(entry.key(), Bytes.EMPTY);
        if (window.isAhead(position) && hits.size() < count) {
          hits.add(new Selection.Hit<>(position, layout.stored(entry)));
          bytes += entry.value().length();
        }
      }
      rest = page.next();
    }
    return new Selection.Found<>(hits, hits.size() == count || bytes >= maxBytes);
  }

  @Override
  public OptionalLong count(KeyRange range) {
    return OptionalLong.of(reads.count(range));
  }

  @Override
  public boolean matches(StoredRow<V> row, KeyRange range) {
    return true;
  }
}
