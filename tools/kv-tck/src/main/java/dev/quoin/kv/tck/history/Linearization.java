package dev.quoin.kv.tck.history;

import dev.quoin.kv.tck.history.Step.Effect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization of the calls on one key: an order that is consistent with every
 * result and places each call between its start and its end.
 *
 * <p>This follows Lowe, "Testing for linearizability" (2017). The search makes one pass over time
 * and linearizes a call only when its end forces it to. It keeps only the set of configurations
 * that the store may be in at that moment, so the set does not grow with the length of the history.
 * Three optimizations keep it small, usually at one element:
 *
 * <ul>
 *   <li>Puts with known versions are ordered by version, so there is no choice between them.
 *   <li>A read changes nothing, so it is linearized in the first matching state.
 *   <li>In-doubt writes that were never observed are interchangeable. The search only counts how
 *       many it has used, and prefers fewer.
 * </ul>
 */
final class Linearization {
  private static final int MAX_CONCURRENT = Long.SIZE;
  private static final int MAX_CONFIGURATIONS = 1 << 18;

  /**
   * A possible configuration of the store.
   *
   * @param rank the rank of the last applied put whose version is known
   * @param state the state of the key
   * @param done a bit for each call in {@link #inFlight} that has been linearized
   */
  private record Configuration(int rank, int state, long done) {}

  /**
   * Counts of in-doubt writes, by type.
   *
   * @param removals unconditional deletes
   * @param puts unconditional puts
   * @param inserts put-if-absent calls
   */
  private record Counts(int removals, int puts, int inserts) {
    boolean isWithin(Counts other) {
      return removals <= other.removals && puts <= other.puts && inserts <= other.inserts;
    }
  }

  private record Candidate(Configuration config, Counts needed) {}

  /** A set of candidates that discards a candidate if an equal one uses fewer in-doubt writes. */
  private static final class Candidates {
    final Map<Configuration, List<Counts>> all = new HashMap<>();
    int size;

    boolean add(Candidate candidate) {
      List<Counts> known = all.computeIfAbsent(candidate.config, it -> new ArrayList<>(1));
      if (known.stream().anyMatch(other -> other.isWithin(candidate.needed))) {
        return false;
      }
      known.removeIf(other -> candidate.needed.isWithin(other));
      size++;
      return known.add(candidate.needed);
    }

    List<Candidate> list() {
      List<Candidate> list = new ArrayList<>();
      all.forEach((config, each) -> each.forEach(it -> list.add(new Candidate(config, it))));
      return list;
    }
  }

  private final List<Step> beginnings;
  private final List<Step> ends;
  private final NavigableMap<Integer, Step> versioned = new TreeMap<>();
  private final BitSet begun = new BitSet();

  /** In-flight calls without a version that must take effect before they end; null if unused. */
  private final @Nullable Step[] inFlight = new Step[MAX_CONCURRENT];

  private Counts inDoubt = new Counts(0, 0, 0);
  private final BitSet removalsInDoubt = new BitSet();
  private final BitSet putsInDoubt = new BitSet();

  private List<Candidate> candidates =
      List.of(new Candidate(new Configuration(0, Step.ABSENT, 0), new Counts(0, 0, 0)));

  /** Creates a search over the steps of one key, which is initially absent. */
  Linearization(List<Step> steps) {
    this.beginnings = steps.stream().sorted(Comparator.comparingLong(Step::beganNanos)).toList();
    this.ends =
        steps.stream()
            .filter(Step::isCertain)
            .sorted(Comparator.comparingLong(Step::endedNanos))
            .toList();
    steps.stream()
        .filter(step -> step.rank() > 0)
        .forEach(step -> versioned.put(step.rank(), step));
  }

  /**
   * Returns the earliest-ending call that cannot be linearized, or null if all calls can.
   *
   * @throws IllegalStateException if the search space is too large
   */
  @Nullable Step firstNonLinearizable() {
    int next = 0;
    for (Step end : ends) {
      while (next < beginnings.size() && beginnings.get(next).beganNanos() <= end.endedNanos()) {
        begin(beginnings.get(next++));
      }
      candidates = configurationsAfter(end);
      if (candidates.isEmpty()) {
        return end;
      }
    }
    return null;
  }

  private void begin(Step step) {
    // An expiry is like a delete in doubt that is conditional on the put's version.
    if (step.operation().mayExpire() && step.rank() > 0) {
      removalsInDoubt.set(step.rank());
    } else if (step.operation().mayExpire()) {
      inDoubt = new Counts(inDoubt.removals + 1, inDoubt.puts, inDoubt.inserts);
    }
    if (step.rank() > 0) {
      begun.set(step.rank());
    } else if (step.isCertain()) {
      inFlight[free()] = step;
    } else if (step.last() != Integer.MAX_VALUE) {
      // In doubt and conditional on one version, which occurs at most once, so no count is needed.
      (step.effect() == Effect.PUT ? putsInDoubt : removalsInDoubt).set(Math.max(0, step.last()));
    } else {
      boolean put = step.effect() == Effect.PUT;
      boolean insert = put && !step.needs().test(Step.UNREAD);
      inDoubt =
          new Counts(
              inDoubt.removals + (put ? 0 : 1),
              inDoubt.puts + (put && !insert ? 1 : 0),
              inDoubt.inserts + (insert ? 1 : 0));
    }
  }

  private int free() {
    int slot = Arrays.asList(inFlight).indexOf(null);
    if (slot < 0) {
      throw new IllegalStateException(
          "cannot check more than %s concurrent calls on one key".formatted(MAX_CONCURRENT));
    }
    return slot;
  }

  /** Returns the configurations that are consistent with the result of this call. */
  private List<Candidate> configurationsAfter(Step end) {
    long bit = end.rank() > 0 ? 0 : 1L << Arrays.asList(inFlight).indexOf(end);
    Candidates seen = new Candidates();
    Candidates found = new Candidates();
    Deque<Candidate> open = new ArrayDeque<>();
    for (Candidate each : candidates) {
      seen.add(each);
      open.add(each);
    }
    while (!open.isEmpty()) {
      Candidate at = open.remove();
      Configuration config = at.config;
      if (isLinearized(end, bit, config)) {
        found.add(
            new Candidate(
                new Configuration(config.rank, config.state, config.done & ~bit), at.needed));
      } else if (config.rank <= end.last()) {
        for (Candidate next : after(at)) {
          if (seen.add(next)) {
            open.add(next);
          }
        }
        if (seen.size > MAX_CONFIGURATIONS) {
          throw new IllegalStateException(
              "too many in-doubt writes to linearize %s".formatted(end.operation()));
        }
      }
    }
    if (bit != 0) {
      inFlight[Long.numberOfTrailingZeros(bit)] = null;
    }
    return found.list();
  }

  private static boolean isLinearized(Step end, long bit, Configuration config) {
    return end.rank() > 0
        ? config.rank >= end.rank()
        : (config.done & bit) != 0
            || (end.effect() == Effect.NONE && end.needs().test(config.state));
  }

  /** Returns the configurations that one more write can lead to. */
  private List<Candidate> after(Candidate at) {
    int rank = at.config.rank;
    int state = at.config.state;
    long done = at.config.done | readsOf(state);
    Counts needed = at.needed;
    List<Candidate> next = new ArrayList<>();
    Map.Entry<Integer, Step> put = versioned.higherEntry(rank);
    if (put != null && begun.get(put.getKey()) && put.getValue().needs().test(state)) {
      next.add(new Candidate(new Configuration(put.getKey(), put.getKey(), done), needed));
    }
    for (int slot = 0; slot < MAX_CONCURRENT; slot++) {
      Step step = inFlight[slot];
      long bit = 1L << slot;
      if (step != null
          && step.effect() == Effect.REMOVE
          && (done & bit) == 0
          && step.needs().test(state)) {
        next.add(new Candidate(new Configuration(rank, Step.ABSENT, done | bit), needed));
      }
    }
    Configuration absent = new Configuration(rank, Step.ABSENT, done);
    Configuration unread = new Configuration(rank, Step.UNREAD, done);
    if (state > 0 && removalsInDoubt.get(state)) {
      next.add(new Candidate(absent, needed));
    }
    if (state > 0 && putsInDoubt.get(state)) {
      next.add(new Candidate(unread, needed));
    }
    if (state != Step.ABSENT && needed.removals < inDoubt.removals) {
      next.add(new Candidate(absent, new Counts(needed.removals + 1, needed.puts, needed.inserts)));
    }
    if (state != Step.UNREAD && needed.puts < inDoubt.puts) {
      next.add(new Candidate(unread, new Counts(needed.removals, needed.puts + 1, needed.inserts)));
    }
    if (state == Step.ABSENT && needed.inserts < inDoubt.inserts) {
      next.add(new Candidate(unread, new Counts(needed.removals, needed.puts, needed.inserts + 1)));
    }
    return next;
  }

  /** Returns a bit for each in-flight call that has no effect and whose result fits this state. */
  private long readsOf(int state) {
    long reads = 0;
    for (int slot = 0; slot < MAX_CONCURRENT; slot++) {
      Step step = inFlight[slot];
      if (step != null && step.effect() == Effect.NONE && step.needs().test(state)) {
        reads |= 1L << slot;
      }
    }
    return reads;
  }
}
