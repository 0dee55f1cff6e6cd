package dev.quoin.kv.tck.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks the calls on one key, after working out which put wrote which version. */
final class KeyHistory {
  private final Bytes key;
  private final List<Operation> operations;
  private final Map<Bytes, Operation> puts = new HashMap<>();

  /** For each value, the call that first revealed its version: the put itself, or a read. */
  private final Map<Bytes, Operation> witnesses = new HashMap<>();

  private final TreeMap<Version, Operation> versions = new TreeMap<>();

  KeyHistory(Bytes key, List<Operation> operations) {
    this.key = key;
    this.operations =
        operations.stream().sorted(Comparator.comparingLong(Operation::beganNanos)).toList();
  }

  /** Returns the first violation, if any. */
  Optional<Violation> violation() {
    return learnPuts().or(this::learnReads).or(this::orderViolation);
  }

  private Violation violation(String rule, Operation... evidence) {
    return new Violation(key, rule, List.of(evidence));
  }

  private Optional<Violation> learnPuts() {
    for (Operation each : operations) {
      if (each.call() instanceof Put put) {
        if (puts.put(put.value(), each) != null) {
          throw new IllegalArgumentException(
              "key %s: value %s was put twice; use a unique value for each put"
                  .formatted(key, put.value()));
        }
        if (put.version() != null) {
          witnesses.put(put.value(), each);
          Operation other = versions.put(put.version(), each);
          if (other != null) {
            return Optional.of(violation("two puts have the same version", other, each));
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Infers the versions of in-doubt puts from the reads that returned their values. */
  private Optional<Violation> learnReads() {
    for (Operation each : operations) {
      if (each.call() instanceof Read read && read.found() != null) {
        Violation violation = learn(each, read.found());
        if (violation != null) {
          return Optional.of(violation);
        }
      }
    }
    return Optional.empty();
  }

  private @Nullable Violation learn(Operation reader, Entry found) {
    Operation writer = puts.get(found.value());
    if (writer == null || !(writer.call() instanceof Put put)) {
      return violation("a read returned a value that was never written", reader);
    }
    if (put.fate() == Fate.REFUSED || put.fate() == Fate.NOT_APPLIED) {
      return violation("a read returned the value of a rejected put", writer, reader);
    }
    if (reader.isBefore(writer)) {
      return violation("a read returned a value before it was written", reader, writer);
    }
    Operation witness = witnesses.putIfAbsent(found.value(), reader);
    if (witness != null && !found.version().equals(reportedVersion(witness))) {
      return witness.equals(writer)
          ? violation("a put was applied twice, with two versions", writer, reader)
          : violation("a put was applied twice, with two versions", writer, witness, reader);
    }
    Operation other = versions.put(found.version(), writer);
    return other == null || other.equals(writer)
        ? null
        : violation("two puts have the same version", other, writer, reader);
  }

  private static @Nullable Version reportedVersion(Operation witness) {
    return witness.call() instanceof Put put
        ? put.version()
        : witness.call() instanceof Read read && read.found() != null
            ? read.found().version()
            : null;
  }

  private Optional<Violation> orderViolation() {
    Map<Version, Integer> ranks = new HashMap<>();
    versions.keySet().forEach(version -> ranks.put(version, ranks.size() + 1));
    Steps steps = new Steps(ranks, this::versionOf);
    BitSet none = new BitSet();
    if (isLinearizable(steps, none, none)) {
      return new SessionRules(key, operations, versions).violation();
    }
    BitSet all = new BitSet();
    all.set(0, operations.size());
    BitSet free = DeltaDebugging.omittable(all, some -> !isLinearizable(steps, some, none));
    BitSet gone = DeltaDebugging.omittable(free, some -> !isLinearizable(steps, free, some));
    all.andNot(gone);
    return Optional.of(
        new Violation(
            key,
            "these calls are not linearizable",
            all.stream().mapToObj(operations::get).toList()));
  }

  private @Nullable Version versionOf(Put put) {
    Operation witness = witnesses.get(put.value());
    return witness == null ? null : reportedVersion(witness);
  }

  /**
   * Returns whether the calls are linearizable.
   *
   * @param free the calls whose results and timing are ignored
   * @param gone the subset of {@code free} that is omitted entirely
   */
  private boolean isLinearizable(Steps steps, BitSet free, BitSet gone) {
    List<Step> all = new ArrayList<>();
    for (int i = gone.nextClearBit(0); i < operations.size(); i = gone.nextClearBit(i + 1)) {
      Operation each = operations.get(i);
      (free.get(i) ? steps.free(each) : steps.of(each)).ifPresent(all::add);
    }
    return new Linearization(all).firstNonLinearizable() == null;
  }

  /**
   * Minimizes a counterexample by omitting calls in ever smaller chunks, following Zeller's delta
   * debugging.
   */
  private static final class DeltaDebugging {
    private DeltaDebugging() {}

    /**
     * Returns a maximal set of calls that can be omitted while {@code holds} stays true.
     *
     * @param calls the indexes of the calls that may be omitted
     * @param holds tests whether the failure persists without the given calls; true for the empty
     *     set
     */
    static BitSet omittable(BitSet calls, Predicate<BitSet> holds) {
      BitSet omittable = new BitSet();
      BitSet left = (BitSet) calls.clone();
      for (int part = Integer.highestOneBit(calls.cardinality()); part > 0; part /= 2) {
        int from = left.nextSetBit(0);
        while (from >= 0) {
          BitSet more = (BitSet) omittable.clone();
          int to = from;
          for (int i = 0; i < part && to >= 0; i++) {
            more.set(to);
            to = left.nextSetBit(to + 1);
          }
          if (holds.test(more)) {
            omittable = more;
            left.andNot(more);
          }
          from = to;
        }
      }
      return omittable;
    }
  }
}
