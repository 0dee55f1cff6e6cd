package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.records.RecordKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps a load from changing a table that has indexes, whose entries it cannot compute. The rows of
 * such a table, and its list of indexes, must be stored already. Not thread-safe.
 *
 * <p>A table without rows has nothing to protect, so the load removes what is left of it. The file
 * then brings its own indexes, or the application builds them. That happens before the first key of
 * an index is written, since a file that was sorted again may have those before the rows.
 */
final class IndexedRows {
  private static final int KEYS_PER_DELETE = 512;

  private final Kv kv;
  private final Keyspace keyspace;

  /** The tables that this load creates, by the keys of their lists. */
  private final Set<Bytes> created = new HashSet<>();

  /** The lists that the other tables had when the load reached them, by their keys. */
  private final Map<Bytes, Bytes> existing = new HashMap<>();

  /** The tables in which a row has been found, by the keys of their lists. */
  private final Set<Bytes> filled = new HashSet<>();

  IndexedRows(Kv kv, Keyspace keyspace) {
    this.kv = kv;
    this.keyspace = keyspace;
  }

  /** Returns whether a record is a table's list of indexes. */
  static boolean isList(FileRecord record) {
    return record.key().equals(RecordKeys.listKeyOf(record.key()));
  }

  /** Throws if the next records must not be written. */
  void check(List<FileRecord> records) {
    Map<Bytes, List<FileRecord>> byTable = new HashMap<>();
    Set<Bytes> withIndexKeys = new HashSet<>();
    for (FileRecord record : records) {
      Bytes list = RecordKeys.listKeyOf(record.key());
      if (list != null && !created.contains(list)) {
        byTable.computeIfAbsent(list, first -> new ArrayList<>()).add(record);
      }
      Bytes indexed = record.key().equals(list) ? list : RecordKeys.listKeyOfIndexKey(record.key());
      if (indexed != null) {
        withIndexKeys.add(indexed);
      }
    }
    try {
      readLists(Stream.concat(byTable.keySet().stream(), withIndexKeys.stream()));
      List<FileRecord> guarded = new ArrayList<>();
      byTable.forEach((list, ofTable) -> {
        Bytes stored = existing.get(list);
        if (stored != null) {
          boolean hasIndex = RecordKeys.hasIndex(stored);
          ofTable.stream()
              .filter(each -> hasIndex || (isList(each) && RecordKeys.hasIndex(each.value())))
              .forEach(guarded::add);
        }
      });
      requireStored(guarded);
      withIndexKeys.forEach(this::createIfEmpty);
    } catch (KvException e) {
      throw e.code() != ErrorCode.FORBIDDEN
          ? e
          : new FailureReport.WithAdvice(
              e, "to load the rows of a table, the user must be able to read the table");
    }
  }

  private void readLists(Stream<Bytes> lists) {
    List<Bytes> unread =
        lists
            .distinct()
            .filter(list -> !existing.containsKey(list) && !created.contains(list))
            .toList();
    Map<Bytes, Entry> found = read(unread);
    for (Bytes list : unread) {
      Entry entry = found.get(list);
      if (entry != null) {
        existing.put(list, Bytes.copyOf(entry.value().asByteBuffer()));
      } else {
        created.add(list);
      }
    }
  }

  private void requireStored(List<FileRecord> records) {
    Map<Bytes, Entry> stored = read(records.stream().map(FileRecord::key).toList());
    for (FileRecord record : records) {
      Entry entry = stored.get(record.key());
      Bytes list = Objects.requireNonNull(RecordKeys.listKeyOf(record.key()));
      if (entry == null || !entry.value().equals(record.value())) {
        createIfEmpty(list);
        if (!created.contains(list)) {
          throw new UsageException(
              "%s differs from the file, and a load cannot update its indexes; write the rows with the table's putAll, or empty the table with Table.drop or kv del --prefix, and load the file again"
                  .formatted(RecordKeys.describeTable(list)));
        }
      } else if (!record.key().equals(list)) {
        filled.add(list);
      }
    }
  }

  /** Lets this load create a table again, unless it has a row. */
  private void createIfEmpty(Bytes list) {
    if (created.contains(list) || filled.contains(list)) {
      return;
    }
    if (removeIfEmpty(list)) {
      existing.remove(list);
      created.add(list);
    } else {
      filled.add(list);
    }
  }

  /** The stored rows may be much larger than the file's, and so not fit in one response. */
  private Map<Bytes, Entry> read(List<Bytes> keys) {
    try {
      return keys.isEmpty() ? Map.of() : keyspace.getAll(keys);
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE || keys.size() == 1) {
        throw e;
      }
      Map<Bytes, Entry> found = new HashMap<>(read(keys.subList(0, keys.size() / 2)));
      found.putAll(read(keys.subList(keys.size() / 2, keys.size())));
      return found;
    }
  }

  /**
   * Deletes the keys of a table's indexes, and then its list. Returns false if it has a row. Each
   * step checks that, so that a concurrent insert cannot lose its entries.
   */
  private boolean removeIfEmpty(Bytes list) {
    String name = keyspace.name();
    for (KeyRange rest = RecordKeys.indexKeysOf(list); ; ) {
      Scan step = Scan.range(rest).keysOnly().limit(KEYS_PER_DELETE);
      Scan anyRow = Scan.range(RecordKeys.rowsOf(list)).keysOnly().limit(1);
      Optional<List<Entry>> deleted =
          kv.transact(tx -> {
            if (!tx.scan(name, anyRow).entries().isEmpty()) {
              return Optional.empty();
            }
            List<Entry> left = tx.scan(name, step).entries();
            left.forEach(entry -> tx.delete(name, entry.key()));
            if (left.isEmpty()) {
              tx.delete(name, list);
            }
            return Optional.of(left);
          });
      if (deleted.isEmpty() || deleted.get().isEmpty()) {
        return deleted.isPresent();
      }
      rest =
          KeyRange.of(
              KeyRange.after(deleted.get().getLast().key()), Objects.requireNonNull(rest.to()));
    }
  }
}
