package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.records.RecordKeys;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Notices that a load writes the rows of a table without their index entries. Not thread-safe.
 *
 * <p>A dump of a whole table has its list of indexes after the rows, and the entries too, so
 * loading one causes no warning.
 */
final class IndexedRows {
  /** Bounds the memory, and the reads at the end, for a file with the rows of many tenants. */
  private static final int MAX_TABLES = 1_000;

  /** The keys of the lists of the tables whose rows the file has had without their list. */
  private final Set<Bytes> missingLists = new LinkedHashSet<>();

  private final Set<Bytes> loadedLists = new LinkedHashSet<>();

  void add(Bytes key) {
    Bytes list = RecordKeys.listKeyOf(key);
    if (list == null) {
      return;
    }
    if (list.equals(key)) {
      missingLists.remove(list);
      addIfRoom(loadedLists, list);
    } else if (!loadedLists.contains(list)) {
      addIfRoom(missingLists, list);
    }
  }

  private static void addIfRoom(Set<Bytes> lists, Bytes list) {
    if (lists.size() < MAX_TABLES) {
      lists.add(list);
    }
  }

  /** Returns the warning about the first table that has indexes, once all keys were added. */
  Optional<String> warning(Keyspace keyspace) {
    if (missingLists.isEmpty()) {
      return Optional.empty();
    }
    try {
      return keyspace.getAll(List.copyOf(missingLists)).values().stream()
          .filter(RecordKeys::hasIndex)
          .findFirst()
          .map(list -> warning(list.key()));
    } catch (KvException e) {
      // The load has succeeded. Its user may have a grant for the rows alone.
      return e.code() == ErrorCode.FORBIDDEN
          ? Optional.empty()
          : Optional.of(
              "cannot check whether the loaded rows belong to a table with indexes: "
                  + e.getMessage());
    }
  }

  private static String warning(Bytes listKey) {
    return "the file has rows of %s, but not its index entries, so lookups may miss those rows; raise the version of each index to build it again, and in future copy rows through a Table"
        .formatted(RecordKeys.describeTable(listKey));
  }
}
