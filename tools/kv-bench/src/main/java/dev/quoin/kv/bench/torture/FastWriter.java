package dev.quoin.kv.bench.torture;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes each key of an eventual pool once, then overwrites or deletes it, and never touches it
 * again. A late copy of the first write therefore stays visible until the end.
 */
final class FastWriter {
  private static final Bytes FIRST = utf8("first");
  private static final Bytes SECOND = utf8("second");

  final AtomicLong writes = new AtomicLong();
  final AtomicLong failures = new AtomicLong();

  private final String name;
  private final Keyspace keyspace;

  /** The indexes of the keys for which both writes were acknowledged. */
  private final List<Integer> settled = new ArrayList<>();

  private int next;

  FastWriter(String name, Keyspace keyspace) {
    this.name = name;
    this.keyspace = keyspace;
  }

  void writeNextKey() {
    int number = next++;
    try {
      writes.incrementAndGet();
      keyspace.put(key(number), FIRST);
      writes.incrementAndGet();
      if (isDeleted(number)) {
        keyspace.delete(key(number));
      } else {
        keyspace.put(key(number), SECOND);
      }
      settled.add(number);
    } catch (KvException e) {
      failures.incrementAndGet();
    }
  }

  /** Returns the keys that are not in their last acknowledged state. Call after the last write. */
  List<String> violations(Map<Bytes, Bytes> found) {
    List<String> violations = new ArrayList<>();
    for (int number : settled) {
      Bytes value = found.get(key(number));
      if (!Objects.equals(value, isDeleted(number) ? null : SECOND)) {
        violations.add(
            "%s was %s, but is now %s"
                .formatted(
                    key(number),
                    isDeleted(number) ? "deleted" : "overwritten",
                    value == null ? "absent" : value));
      }
    }
    return violations;
  }

  private static boolean isDeleted(int number) {
    return number % 2 == 0;
  }

  private Bytes key(int number) {
    return utf8(name + "-" + number);
  }
}
