package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.records.RecordKeys;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps a load from writing the rows of a table without their index entries. Not thread-safe.
 *
 * <p>A dump of a whole table has those entries and the table's list of indexes, but only after the
 * rows. So the input is read ahead once it has a row of a table that has indexes in the store.
 */
final class IndexedRows {
  private final Keyspace keyspace;
  private final LoadInput input;

  /** The keys of the lists of indexes that are known to be in the input. */
  private final Set<Bytes> listsOfInput = new HashSet<>();

  /** The lists that the previous chunk needed, so that a large table costs one read. */
  private Set<Bytes> justChecked = Set.of();

  private boolean hasLookedAhead;

  IndexedRows(Keyspace keyspace, LoadInput input) {
    this.keyspace = keyspace;
    this.input = input;
  }

  /** Notes a record of the input. */
  void see(FileRecord record) {
    if (record.key().equals(RecordKeys.listKeyOf(record.key()))) {
      listsOfInput.add(record.key());
    }
  }

  /** Throws if the records that the input has just returned must not be written. */
  void check(List<FileRecord> records) throws IOException {
    Set<Bytes> lists = new HashSet<>();
    for (FileRecord record : records) {
      Bytes list = RecordKeys.listKeyOf(record.key());
      if (list != null) {
        (list.equals(record.key()) ? listsOfInput : lists).add(list);
      }
    }
    List<Bytes> unknown =
        lists.stream()
            .filter(list -> !listsOfInput.contains(list) && !justChecked.contains(list))
            .toList();
    justChecked = lists;
    if (unknown.isEmpty()) {
      return;
    }
    try {
      for (Entry list : keyspace.getAll(unknown).values()) {
        if (RecordKeys.hasIndex(list) && !isInInput(List.of(list.key()))) {
          throw new UsageException(
              "the file has rows of %s without their index entries, so lookups would miss them; write them with the table's putAll, or load a dump of the whole record store"
                  .formatted(RecordKeys.describeTable(list.key())));
        }
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      } else if (!isInInput(unknown)) {
        throw new FailureReport.WithAdvice(
            e, "to load the rows of a table, the user must be able to read whether it has indexes");
      }
    }
  }

  private boolean isInInput(List<Bytes> lists) throws IOException {
    if (!hasLookedAhead) {
      hasLookedAhead = true;
      input.lookAhead(this::see);
    }
    return listsOfInput.containsAll(lists);
  }
}
