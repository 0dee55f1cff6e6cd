package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.records.IndexList.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares an index with its rows in a snapshot, in both directions. An instance serves one call.
 */
final class IndexCheck<V> {
  private static final int MAX_PROBLEMS = 100;

  private final Indexer<V> indexer;
  private final TableLayout<?, V> layout;
  private final RecordReads reads;
  private final IndexList list;
  private final State state;
  private final List<String> problems = new ArrayList<>();

  IndexCheck(Indexer<V> indexer, RecordReads reads) {
    this.indexer = indexer;
    this.layout = indexer.layout;
    this.reads = reads;
    this.list = layout.read(reads);
    this.state = list.state(indexer.index.id);
  }

  List<String> run() {
    if (state == State.BUILDING) {
      report(indexer + " is not built yet; wait with Table.awaitIndexes");
    } else if (state == State.DROPPED) {
      layout.lostConstraint(indexer, list).ifPresent(this::report);
    } else {
      reads.forEachBatch(Scan.range(Keys.under(layout.rows)), this::checkRows);
      reads.forEachBatch(Scan.range(Keys.under(indexer.entries)), this::checkEntries);
    }
    return problems;
  }

  private void checkRows(List<Entry> batch) {
    Draft draft = Draft.reading(layout.context, reads);
    Map<StoredRow<V>, Set<Bytes>> expected = new LinkedHashMap<>();
    for (Entry entry : batch) {
      StoredRow<V> row = layout.stored(entry);
      try {
        Set<Bytes> keys = indexer.entriesOf(row);
        keys.stream().filter(Indexer::fits).forEach(draft::prefetch);
        expected.put(row, keys);
      } catch (KvException e) {
        report(String.valueOf(e.getMessage()));
      }
    }
    expected.forEach((row, keys) -> {
      for (Bytes key : keys) {
        KvException obstacle = indexer.obstacle(draft, key, row);
        if (obstacle != null) {
          report(String.valueOf(obstacle.getMessage()));
        } else if (!row.id.equals(draft.get(key)) && !isNoted(row)) {
          report(indexer.describe(row) + ": an index entry is missing");
        }
      }
    });
  }

  private void checkEntries(List<Entry> batch) {
    reads.forEachValue(
        batch,
        entry -> layout.rowKey(entry.value()),
        (entry, value) -> {
          StoredRow<V> row = layout.stored(entry.value(), value);
          if (!indexer.entriesOrNone(row).contains(entry.key()) && !isNoted(row)) {
            report(indexer.describe(row) + ": an index entry does not match the row");
          }
        });
  }

  private boolean isNoted(StoredRow<V> row) {
    return state == State.NOTED && reads.get(indexer.notes.concat(row.id)) != null;
  }

  private void report(String problem) {
    if (problems.size() < MAX_PROBLEMS) {
      problems.add(problem);
    }
  }
}
