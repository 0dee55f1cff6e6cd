package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists the names under which keys are stored, with one seek for each. */
final class StoredNames {
  /** The first byte of an encoded string. */
  private static final byte TEXT = Keys.TEXT.encode("").byteAt(0);

  private static final int FOREIGN_PAGE = 1_024;

  /** A name, and the prefix of all keys that have it. */
  private record Named(String name, Bytes prefix) {}

  private StoredNames() {}

  /** Returns the names of the record stores in a keyspace. */
  static List<String> ofStores(Keyspace keyspace) {
    return list(
        keyspace,
        Bytes.utf8("{"),
        key -> {
          int end = indexOf('}', key, 1);
          boolean isTuple = end > 1 && end + 1 < key.length() && key.byteAt(end + 1) == TEXT;
          return isTuple ? new Named(key.slice(1, end).toUtf8(), key.slice(0, end + 1)) : null;
        });
  }

  /** Returns the first components of a record store's keys, such as {@code orders#indexes}. */
  static List<String> ofComponents(StoreContext context) {
    Bytes base = context.prefix().concat(Bytes.copyOf(new byte[] {TEXT}));
    return list(
        context.keyspace(),
        base,
        key -> {
          int end = indexOf('\0', key, base.length());
          return end < 0
              ? null
              : new Named(key.slice(base.length(), end).toUtf8(), key.slice(0, end + 1));
        });
  }

  /** Returns the names of those components that end with a suffix, without the suffix. */
  static List<String> withSuffix(List<String> components, String suffix) {
    return components.stream()
        .filter(component -> component.endsWith(suffix))
        .map(component -> component.substring(0, component.length() - suffix.length()))
        .filter(Keys::isName)
        .toList();
  }

  /** {@code parse} returns null for a key that no record store has written. */
  private static List<String> list(
      Keyspace keyspace, Bytes base, Function<Bytes, @Nullable Named> parse) {
    List<String> names = new ArrayList<>();
    KeyRange all = KeyRange.prefix(base);
    KeyRange rest = all;
    long limit = 1;
    while (!rest.isEmpty()) {
      List<Entry> entries = keyspace.scan(Scan.range(rest).keysOnly().limit(limit)).entries();
      if (entries.isEmpty()) {
        break;
      }
      Named found =
          entries.stream()
              .map(entry -> parse.apply(entry.key()))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      Bytes next = KeyRange.after(entries.getLast().key());
      if (found != null) {
        names.add(found.name);
        next = requireNonNull(KeyRange.prefix(found.prefix).to());
      }
      // An application's own keys may have tags too, and are skipped a page at a time.
      limit = found == null ? FOREIGN_PAGE : 1;
      rest = new KeyRange(next, all.to());
    }
    return names;
  }

  private static int indexOf(char wanted, Bytes key, int from) {
    for (int i = from; i < key.length(); i++) {
      if (key.byteAt(i) == wanted) {
        return i;
      }
    }
    return -1;
  }
}
