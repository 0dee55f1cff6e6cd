package dev.quoin.kv.tck.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks a short history of one key for linearizability by trying every order of its calls. It is
 * slow but simple, and serves as the oracle for {@link Linearization}.
 */
final class BruteForceChecker {
  private final List<Operation> operations;
  private final Deque<Operation> order = new ArrayDeque<>();

  private BruteForceChecker(List<Operation> operations) {
    this.operations = operations;
  }

  static boolean isLinearizable(List<Operation> operations) {
    return new BruteForceChecker(operations).search(new ArrayList<>(operations));
  }

  private boolean search(List<Operation> remaining) {
    if (remaining.stream().allMatch(each -> each.endedNanos() == Operation.NEVER) && replay()) {
      return true;
    }
    for (Operation next : operations) {
      if (remaining.contains(next) && remaining.stream().noneMatch(other -> other.isBefore(next))) {
        remaining.remove(next);
        order.addLast(next);
        boolean found = search(remaining);
        order.removeLast();
        remaining.add(next);
        if (found) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether executing the calls in the current order produces the recorded results. */
  private boolean replay() {
    Map<Bytes, Version> read = new HashMap<>();
    for (Operation each : operations) {
      if (each.call() instanceof Read get && get.found() != null) {
        Version other = read.put(get.found().value(), get.found().version());
        if (other != null && !other.equals(get.found().version())) {
          return false;
        }
      }
    }
    Version last = new Version(0, 0);
    @Nullable Bytes value = null;
    @Nullable Version version = null;
    for (Operation each : order) {
      if (each.call() instanceof Read get) {
        Entry found = get.found();
        if (!Objects.equals(found == null ? null : found.value(), value)
            || (found != null && !found.version().equals(version))) {
          return false;
        }
      } else if (each.call() instanceof Put put) {
        Version expected = put.options().expectedVersion();
        boolean holds =
            put.options().mustBeAbsent()
                ? value == null
                : expected == null || (value != null && expected.equals(version));
        if (put.fate() == Fate.DONE ? !holds : put.fate() == Fate.REFUSED && holds) {
          return false;
        }
        if (holds && put.fate() != Fate.REFUSED) {
          value = put.value();
          version = put.version() == null ? read.get(value) : put.version();
          if (version != null) {
            if (version.compareTo(last) <= 0) {
              return false;
            }
            last = version;
          }
        }
      } else if (each.call() instanceof Delete delete) {
        if (delete.existed() != null && delete.existed() != (value != null)) {
          return false;
        }
        value = null;
      }
    }
    return true;
  }
}
