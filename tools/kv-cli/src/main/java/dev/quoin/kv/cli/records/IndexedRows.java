package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Notices that a load writes the rows of a table without their index entries. Not thread-safe.
 *
 * <p>A row has a key such as {@code {shop}("orders", 17)}, and its table lists its indexes under
 * {@code {shop}("orders#indexes")}. A dump of a whole table has that list after the rows, and the
 * entries too, so loading one causes no warning.
 */
final class IndexedRows {
  /** Bounds the memory, and the reads at the end, for a file with the rows of many tenants. */
  private static final int MAX_TABLES = 1_000;

  /** Matches a key with one character per byte. */
  private static final Pattern ROW_OR_LIST =
      Pattern.compile("(?s)(\\{[^{}]+}\\x02[\\w.-]{1,64})(?:\\x00.+|(#indexes)\\x00)");

  private static final Bytes LIST_SUFFIX = Bytes.utf8("#indexes\0");

  /** The keys of the lists of the tables whose rows the file has had without their list. */
  private final Set<Bytes> missingLists = new LinkedHashSet<>();

  private final Set<Bytes> loadedLists = new LinkedHashSet<>();

  void add(Bytes key) {
    if (key.isEmpty() || key.byteAt(0) != '{') {
      return;
    }
    Matcher match = ROW_OR_LIST.matcher(new String(key.toByteArray(), StandardCharsets.ISO_8859_1));
    if (match.matches()) {
      Bytes list = key.slice(0, match.end(1)).concat(LIST_SUFFIX);
      if (match.group(2) != null) {
        missingLists.remove(list);
        addIfRoom(loadedLists, list);
      } else if (!loadedLists.contains(list)) {
        addIfRoom(missingLists, list);
      }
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
          .filter(IndexedRows::hasIndex)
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

  /** A list has a line with its format, and then one for each index that ends with its state. */
  private static boolean hasIndex(Entry list) {
    return list.value().toUtf8().lines().skip(1).anyMatch(line -> !line.endsWith(" DROPPED"));
  }

  private static String warning(Bytes listKey) {
    String name = listKey.slice(0, listKey.length() - LIST_SUFFIX.length()).toUtf8();
    int endOfTag = name.indexOf('}');
    return "the file has rows of table %s of %s, but not its index entries, so lookups may miss those rows; raise the version of each index to build it again, and in future copy rows through a Table"
        .formatted(name.substring(endOfTag + 2), name.substring(1, endOfTag));
  }
}
