package dev.quoin.kv.tck.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the session guarantee: a SEQUENTIAL read of a key returns nothing older than what the
 * session has already written or read.
 */
final class SessionRules {
  /**
   * The newest state of the key that a session has observed.
   *
   * @param version the newest version observed
   * @param witness the call that observed it
   * @param removal a later call that observed its deletion, or null
   */
  private record Seen(Version version, Operation witness, @Nullable Operation removal) {}

  private final Bytes key;
  private final List<Operation> operations;
  private final NavigableMap<Version, Operation> versions;

  SessionRules(Bytes key, List<Operation> operations, NavigableMap<Version, Operation> versions) {
    this.key = key;
    this.operations = operations;
    this.versions = versions;
  }

  Optional<Violation> violation() {
    Map<String, List<Operation>> sessions = new HashMap<>();
    for (Operation each : operations) {
      sessions.computeIfAbsent(each.session(), unseen -> new ArrayList<>()).add(each);
    }
    return sessions.values().stream().map(this::ofSession).flatMap(Optional::stream).findFirst();
  }

  /** Checks each call, in order of start time, against the calls that had ended by then. */
  private Optional<Violation> ofSession(List<Operation> calls) {
    List<Operation> ended =
        calls.stream().sorted(Comparator.comparingLong(Operation::endedNanos)).toList();
    Seen seen = null;
    int next = 0;
    for (Operation each : calls) {
      while (ended.get(next).isBefore(each)) {
        seen = learn(seen, ended.get(next++));
      }
      if (seen != null
          && each.call() instanceof Read read
          && read.consistency() == Consistency.SEQUENTIAL) {
        Violation violation = judge(seen, each, read.found());
        if (violation != null) {
          return Optional.of(violation);
        }
      }
    }
    return Optional.empty();
  }

  private static @Nullable Seen learn(@Nullable Seen seen, Operation call) {
    Version version = null;
    boolean absent = false;
    if (call.call() instanceof Put put) {
      version = put.version();
    } else if (call.call() instanceof Delete delete) {
      absent = delete.fate() == Fate.DONE;
    } else if (call.call() instanceof Read read && read.consistency() != Consistency.EVENTUAL) {
      version = read.found() == null ? null : read.found().version();
      absent = read.found() == null;
    }
    if (version != null && (seen == null || version.compareTo(seen.version) > 0)) {
      return new Seen(version, call, null);
    }
    return absent && seen != null && seen.removal == null && seen.witness.isBefore(call)
        ? new Seen(seen.version, seen.witness, call)
        : seen;
  }

  private @Nullable Violation judge(Seen seen, Operation read, @Nullable Entry found) {
    if (found == null) {
      return seen.removal != null || mayBeGone(seen.version, read)
          ? null
          : violation("a session no longer finds an undeleted key", seen.witness, read);
    }
    int newer = found.version().compareTo(seen.version);
    if (newer < 0) {
      return violation("a session read an older version than before", seen.witness, read);
    }
    return newer == 0 && seen.removal != null
        ? violation("a session saw a deletion undone", seen.witness, seen.removal, read)
        : null;
  }

  /**
   * Returns whether a delete or an expiry may have happened between this version and the end of the
   * read.
   */
  private boolean mayBeGone(Version version, Operation read) {
    Operation writer = versions.get(version);
    return operations.stream()
        .filter(
            each -> each.mayExpire() || (each.call() instanceof Delete delete && removes(delete)))
        .anyMatch(each -> !read.isBefore(each) && (writer == null || !each.isBefore(writer)));
  }

  private static boolean removes(Delete delete) {
    return delete.fate() == Fate.IN_DOUBT
        || (delete.fate() == Fate.DONE && !Boolean.FALSE.equals(delete.existed()));
  }

  private Violation violation(String rule, Operation... evidence) {
    return new Violation(key, rule, List.of(evidence));
  }
}
