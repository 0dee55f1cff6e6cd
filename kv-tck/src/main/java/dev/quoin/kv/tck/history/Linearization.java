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
 * Looks for an order of the calls on one key that explains every answer, each call between its
 * beginning and its end.
 *
 * <p>After Lowe, "Testing for linearizability" (2017): time is gone through once, and a call is put
 * in order only when its end demands it. What is remembered is the set of situations in which the
 * store may be at that moment, and no more than those: memory does not grow with the history. Three
 * things keep the set small, mostly at one:
 *
 * <ul>
 *   <li>Versions order the puts whose version is known, so there is never a choice between two.
 *   <li>A read takes part in every state that is passed, as it disturbs nobody.
 *   <li>Writes in doubt of which nothing was ever seen are alike: only how many of them were needed
 *       is counted, and needing fewer is better.
 * </ul>
 */
final class Linearization {
  private static final int MAX_AT_ONCE = Long.SIZE;
  private static final int MAX_SITUATIONS = 1 << 18;

  /**
   * What the store may be like.
   *
   * @param place the place of the last put of known version that has happened
   * @param state the state of the key
   * @param done which of {@link #inFlight} have happened, as bits
   */
  private record Situation(int place, int state, long done) {}

  /**
   * How many writes in doubt were needed.
   *
   * @param removals unconditional removals
   * @param puts unconditional puts
   * @param inserts puts if absent
   */
  private record Needed(int removals, int puts, int inserts) {
    boolean isWithin(Needed other) {
      return removals <= other.removals && puts <= other.puts && inserts <= other.inserts;
    }
  }

  private record Candidate(Situation situation, Needed needed) {}

  /** Candidates of which none is another one with more needed. */
  private static final class Candidates {
    final Map<Situation, List<Needed>> all = new HashMap<>();
    int size;

    boolean add(Candidate candidate) {
      List<Needed> known = all.computeIfAbsent(candidate.situation, it -> new ArrayList<>(1));
      if (known.stream().anyMatch(other -> other.isWithin(candidate.needed))) {
        return false;
      }
      known.removeIf(other -> candidate.needed.isWithin(other));
      size++;
      return known.add(candidate.needed);
    }

    List<Candidate> list() {
      List<Candidate> list = new ArrayList<>();
      all.forEach((situation, each) -> each.forEach(it -> list.add(new Candidate(situation, it))));
      return list;
    }
  }

  private final List<Step> beginnings;
  private final List<Step> ends;
  private final NavigableMap<Integer, Step> versioned = new TreeMap<>();
  private final BitSet begun = new BitSet();

  /** Calls without a version that must happen before they end; null where there is room. */
  private final @Nullable Step[] inFlight = new Step[MAX_AT_ONCE];

  private Needed inDoubt = new Needed(0, 0, 0);
  private final BitSet removalsInDoubt = new BitSet();
  private final BitSet putsInDoubt = new BitSet();

  private List<Candidate> candidates =
      List.of(new Candidate(new Situation(0, Step.ABSENT, 0), new Needed(0, 0, 0)));

  /** Makes a search through the steps of one key that had no entry before. */
  Linearization(List<Step> steps) {
    this.beginnings = steps.stream().sorted(Comparator.comparing(Step::beganNanos)).toList();
    this.ends =
        steps.stream()
            .filter(Step::isCertain)
            .sorted(Comparator.comparing(Step::endedNanos))
            .toList();
    steps.stream()
        .filter(step -> step.place() > 0)
        .forEach(step -> versioned.put(step.place(), step));
  }

  /**
   * Returns the first call to end whose answer no order explains, or null if there is an order.
   *
   * @throws IllegalStateException if there are too many possibilities to tell
   */
  @Nullable Step firstUnexplained() {
    int next = 0;
    for (Step end : ends) {
      while (next < beginnings.size() && beginnings.get(next).beganNanos() <= end.endedNanos()) {
        begin(beginnings.get(next++));
      }
      candidates = explaining(end);
      if (candidates.isEmpty()) {
        return end;
      }
    }
    return null;
  }

  private void begin(Step step) {
    if (step.place() > 0) {
      begun.set(step.place());
    } else if (step.isCertain()) {
      inFlight[free()] = step;
    } else if (step.last() != Integer.MAX_VALUE) {
      // In doubt, and for one version only, which comes once if ever: nothing to be counted.
      (step.effect() == Effect.PUT ? putsInDoubt : removalsInDoubt).set(Math.max(0, step.last()));
    } else {
      boolean put = step.effect() == Effect.PUT;
      boolean insert = put && !step.needs().test(Step.UNREAD);
      inDoubt =
          new Needed(
              inDoubt.removals + (put ? 0 : 1),
              inDoubt.puts + (put && !insert ? 1 : 0),
              inDoubt.inserts + (insert ? 1 : 0));
    }
  }

  private int free() {
    int slot = Arrays.asList(inFlight).indexOf(null);
    if (slot < 0) {
      throw new IllegalStateException(
          "calls under way on one key: more than %s (expected: fewer)".formatted(MAX_AT_ONCE));
    }
    return slot;
  }

  /** Returns what the store may be like when this call has ended as it did. */
  private List<Candidate> explaining(Step end) {
    long bit = end.place() > 0 ? 0 : 1L << Arrays.asList(inFlight).indexOf(end);
    Candidates seen = new Candidates();
    Candidates found = new Candidates();
    Deque<Candidate> open = new ArrayDeque<>();
    for (Candidate each : candidates) {
      seen.add(each);
      open.add(each);
    }
    while (!open.isEmpty()) {
      Candidate at = open.remove();
      Situation situation = at.situation;
      if (isExplained(end, bit, situation)) {
        found.add(
            new Candidate(
                new Situation(situation.place, situation.state, situation.done & ~bit), at.needed));
      } else if (situation.place <= end.last()) {
        for (Candidate next : after(at)) {
          if (seen.add(next)) {
            open.add(next);
          }
        }
        if (seen.size > MAX_SITUATIONS) {
          throw new IllegalStateException(
              "too much is in doubt to explain: %s".formatted(end.operation()));
        }
      }
    }
    if (bit != 0) {
      inFlight[Long.numberOfTrailingZeros(bit)] = null;
    }
    return found.list();
  }

  private static boolean isExplained(Step end, long bit, Situation situation) {
    return end.place() > 0
        ? situation.place >= end.place()
        : (situation.done & bit) != 0
            || (end.effect() == Effect.NONE && end.needs().test(situation.state));
  }

  /** Returns what the store may be like after one more write. */
  private List<Candidate> after(Candidate at) {
    int place = at.situation.place;
    int state = at.situation.state;
    long done = at.situation.done | readsOf(state);
    Needed needed = at.needed;
    List<Candidate> next = new ArrayList<>();
    Map.Entry<Integer, Step> put = versioned.higherEntry(place);
    if (put != null && begun.get(put.getKey()) && put.getValue().needs().test(state)) {
      next.add(new Candidate(new Situation(put.getKey(), put.getKey(), done), needed));
    }
    for (int slot = 0; slot < MAX_AT_ONCE; slot++) {
      Step step = inFlight[slot];
      long bit = 1L << slot;
      if (step != null
          && step.effect() == Effect.REMOVE
          && (done & bit) == 0
          && step.needs().test(state)) {
        next.add(new Candidate(new Situation(place, Step.ABSENT, done | bit), needed));
      }
    }
    Situation absent = new Situation(place, Step.ABSENT, done);
    Situation unread = new Situation(place, Step.UNREAD, done);
    if (state > 0 && removalsInDoubt.get(state)) {
      next.add(new Candidate(absent, needed));
    }
    if (state > 0 && putsInDoubt.get(state)) {
      next.add(new Candidate(unread, needed));
    }
    if (state != Step.ABSENT && needed.removals < inDoubt.removals) {
      next.add(new Candidate(absent, new Needed(needed.removals + 1, needed.puts, needed.inserts)));
    }
    if (state != Step.UNREAD && needed.puts < inDoubt.puts) {
      next.add(new Candidate(unread, new Needed(needed.removals, needed.puts + 1, needed.inserts)));
    }
    if (state == Step.ABSENT && needed.inserts < inDoubt.inserts) {
      next.add(new Candidate(unread, new Needed(needed.removals, needed.puts, needed.inserts + 1)));
    }
    return next;
  }

  /** Returns the calls under way that change nothing and may be answered in this state. */
  private long readsOf(int state) {
    long reads = 0;
    for (int slot = 0; slot < MAX_AT_ONCE; slot++) {
      Step step = inFlight[slot];
      if (step != null && step.effect() == Effect.NONE && step.needs().test(state)) {
        reads |= 1L << slot;
      }
    }
    return reads;
  }
}
