package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Deletes the entries of rows without the function of their index. Each entry holds its row's key,
 * so this scans the whole index. It is only for a store that has no room for notes.
 */
record EntrySearch(TableLayout<?, ?> layout) {
  /**
   * Adds the deletes for rows that the draft has read.
   *
   * <p>A row gets another entry only together with a change of the row, of its note, or of the
   * build's progress. The draft reads those before the scan, so the scan need not be validated.
   */
  void deleteEntries(Draft draft, IndexId index, Set<Bytes> ids) {
    List<Bytes> notes = ids.stream().map(layout.notes(index)::concat).toList();
    notes.forEach(draft::prefetch);
    var _ = draft.stored(layout.progressKey(index));
    notes.stream().filter(note -> draft.get(note) != null).forEach(draft::delete);

    List<Bytes> found = new ArrayList<>();
    layout
        .context
        .reads()
        .forEachBatch(
            Scan.range(Keys.under(layout.entries(index))),
            batch ->
                batch.stream()
                    .filter(entry -> ids.contains(entry.value()))
                    .map(Entry::key)
                    .forEach(found::add));
    found.forEach(draft::prefetch);
    for (Bytes key : found) {
      // Another row may take over the stale entry of a unique value.
      Bytes owner = draft.get(key);
      if (owner != null && ids.contains(owner)) {
        draft.delete(key);
      }
    }
  }
}
