package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The number of columns in a table, and the indexes of the key, the value and the other named
 * columns, which are ignored. Unnamed columns must be empty.
 */
record Columns(int count, int key, int value, Set<Integer> ignored) {
  static final Columns DEFAULT = new Columns(2, 0, 1, Set.of());

  /** Returns the columns of a row that names "key" and "value" once each, or else null. */
  static @Nullable Columns ofHeader(List<Bytes> row) {
    int key = -1;
    int value = -1;
    Set<Integer> ignored = new TreeSet<>();
    for (int i = 0; i < row.size(); i++) {
      String name = name(row.get(i));
      if (key < 0 && name.equals("key")) {
        key = i;
      } else if (value < 0 && name.equals("value")) {
        value = i;
      } else if (name.equals("key") || name.equals("value")) {
        return null;
      } else if (!name.isBlank()) {
        ignored.add(i);
      }
    }
    return key < 0 || value < 0 ? null : new Columns(row.size(), key, value, ignored);
  }

  /** Returns a field in lower case, without the invisible characters that pasting leaves. */
  static String name(Bytes field) {
    return field.toUtf8().replaceAll("[\u00A0\uFEFF]", "").toLowerCase(Locale.ROOT);
  }

  FileRecord record(List<Bytes> row) {
    if (row.size() != count) {
      throw new UsageException(
          "found %s CSV fields instead of %s (key,value); quote any field that contains the separator"
              .formatted(row.size(), count));
    }
    for (int i = 0; i < count; i++) {
      if (i != key && i != value && !row.get(i).isEmpty() && !ignored.contains(i)) {
        throw new UsageException(
            "column " + (i + 1) + " has data but no name; name it in the header or remove it");
      }
    }
    if (row.get(key).isEmpty()) {
      throw new UsageException("the key is empty (expected: key,value)");
    }
    return new FileRecord(row.get(key), row.get(value));
  }
}
