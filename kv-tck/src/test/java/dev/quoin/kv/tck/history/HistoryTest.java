package dev.quoin.kv.tck.history;

import static dev.quoin.kv.Consistency.EVENTUAL;
import static dev.quoin.kv.Consistency.SEQUENTIAL;
import static dev.quoin.kv.tck.history.Story.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.PutOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Good histories are taken, and of bad ones exactly that part is shown that makes them bad. */
class HistoryTest {
  record Case(String name, Story story, List<Integer> evidence) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Case told(String name, Story story, Integer... evidence) {
    return new Case(name, story, List.of(evidence));
  }

  private static Story story() {
    return new Story();
  }

  static List<Case> good() {
    return List.of(
        told("nothing was ever there", story().getNothing(1, 2).delete(3, 4, false)),
        told("one after the other", story().put(1, 2, "a", 1).get(3, 4, "a", 1)),
        told(
            "a read during a write finds the old or the new value",
            story().put(1, 2, "a", 1).put(3, 9, "b", 2).get(4, 5, "a", 1).get(6, 7, "b", 2)),
        told(
            "writes at once are ordered by their versions",
            story().put(1, 9, "a", 2).put(1, 9, "b", 1).get(10, 11, "a", 2)),
        told("a removal", story().put(1, 2, "a", 1).delete(3, 4, true).getNothing(5, 6)),
        told(
            "two removals at once, one of which finds nothing",
            story().put(1, 2, "a", 1).delete(3, 9, true).delete(4, 8, false)),
        told(
            "a write in doubt that happened late",
            story().put(1, 2, "a", 1).doubtfulPut(3, "b").get(4, 5, "a", 1).get(90, 91, "b", 2)),
        told(
            "a write in doubt that never happened",
            story().put(1, 2, "a", 1).doubtfulPut(3, "b").get(4, 5, "a", 1)),
        told(
            "a write in doubt that only a refusal tells of",
            story().doubtfulPut(1, "a").getNothing(2, 3).refusedInsert(4, 5, "b")),
        told(
            "a write in doubt that changed the version",
            story()
                .put(1, 2, "a", 1)
                .doubtful(3, "b", PutOptions.ifVersion(version(1)))
                .refusedSwap(4, 5, 1, "c")),
        told(
            "a removal in doubt",
            story().put(1, 2, "a", 1).doubtfulDelete(3).get(4, 5, "a", 1).getNothing(6, 7)),
        told(
            "each condition on what it found",
            story()
                .insert(1, 2, "a", 1)
                .refusedInsert(3, 4, "b")
                .swap(5, 6, 1, "c", 2)
                .refusedSwap(7, 8, 1, "d")
                .get(9, 10, "c", 2)),
        told(
            "another session may be behind",
            story()
                .put(1, 2, "a", 1)
                .put(3, 4, "b", 2)
                .by("t")
                .get(SEQUENTIAL, 5, 6, "a", 1)
                .get(SEQUENTIAL, 7, 8, "b", 2)
                .get(EVENTUAL, 9, 10, "a", 1)
                .getNothing(EVENTUAL, 11, 12)),
        told(
            "a session sees a removal by another one, and what comes after",
            story()
                .put(1, 2, "a", 1)
                .by("t")
                .delete(3, 4, true)
                .by("s")
                .get(SEQUENTIAL, 5, 6, "a", 1)
                .getNothing(SEQUENTIAL, 7, 8)
                .put(9, 10, "b", 2)
                .get(SEQUENTIAL, 11, 12, "b", 2)));
  }

  static List<Case> bad() {
    return List.of(
        told("a stale read", story().put(1, 2, "a", 1).put(3, 4, "b", 2).get(5, 6, "a", 1), 1, 2),
        told(
            "a read that goes back",
            story().put(1, 2, "a", 1).put(3, 20, "b", 2).get(4, 5, "b", 2).get(6, 7, "a", 1),
            2,
            3),
        told("a lost write", story().put(1, 2, "a", 1).getNothing(3, 4), 0, 1),
        told(
            "a lost write over another one",
            story().put(1, 2, "a", 1).put(3, 4, "b", 2).put(5, 6, "c", 3).get(7, 8, "b", 2),
            2,
            3),
        told(
            "a removal that was lost",
            story().put(1, 2, "a", 1).delete(3, 4, true).get(5, 6, "a", 1),
            1,
            2),
        told("a removal of nothing", story().getNothing(1, 2).delete(3, 4, true), 1),
        told(
            "an entry that is there no more, though nobody removed it",
            story().put(1, 2, "a", 1).delete(3, 4, false),
            0,
            1),
        told(
            "one removal in doubt that happened twice",
            story()
                .put(1, 2, "a", 1)
                .doubtfulDelete(3)
                .getNothing(4, 5)
                .put(6, 7, "b", 2)
                .getNothing(8, 9),
            0,
            2,
            3,
            4),
        told(
            "two compare-and-sets of one version",
            story().put(1, 2, "a", 1).swap(3, 9, 1, "b", 2).swap(3, 9, 1, "c", 3),
            2),
        told(
            "a condition that did hold", story().put(1, 2, "a", 1).refusedSwap(3, 4, 1, "b"), 0, 1),
        told("an insert that found nothing there", story().refusedInsert(1, 2, "a"), 0),
        told("an insert over a value", story().put(1, 2, "a", 1).insert(3, 4, "b", 2), 0, 1),
        told("versions against time", story().put(1, 2, "a", 2).put(3, 4, "b", 1), 0, 1),
        told("a value from nowhere", story().get(1, 2, "a", 1), 0),
        told("a value from the future", story().get(1, 2, "a", 1).put(3, 4, "a", 1), 0, 1),
        told(
            "a write that is said not to have happened",
            story().failedPut(1, 2, "a").get(3, 4, "a", 1),
            0,
            1),
        told(
            "a write that was done twice",
            story().put(1, 2, "a", 1).put(3, 4, "b", 2).get(5, 6, "a", 3),
            0,
            2),
        told(
            "a write in doubt that was done twice",
            story().doubtfulPut(1, "a").get(2, 3, "a", 1).put(4, 5, "b", 2).get(6, 7, "a", 3),
            0,
            1,
            3),
        told("one version for two", story().put(1, 2, "a", 1).put(3, 4, "b", 1), 0, 1),
        told(
            "one version for two, as read",
            story().put(1, 2, "a", 1).doubtfulPut(3, "b").get(4, 5, "b", 1),
            0,
            1,
            2),
        told(
            "a session that does not read what it wrote",
            story().put(1, 2, "a", 1).put(3, 4, "b", 2).get(SEQUENTIAL, 5, 6, "a", 1),
            1,
            2),
        told(
            "a session that goes back",
            story()
                .put(1, 2, "a", 1)
                .put(3, 4, "b", 2)
                .by("t")
                .get(SEQUENTIAL, 5, 6, "b", 2)
                .get(SEQUENTIAL, 7, 8, "a", 1),
            2,
            3),
        told(
            "a session that no longer finds what it wrote",
            story().put(1, 2, "a", 1).getNothing(SEQUENTIAL, 3, 4),
            0,
            1),
        told(
            "a session that goes back before its removal",
            story().put(1, 2, "a", 1).delete(3, 4, true).get(SEQUENTIAL, 5, 6, "a", 1),
            0,
            1,
            2),
        told(
            "a weak read of a value that was never there", story().get(EVENTUAL, 1, 2, "a", 1), 0));
  }

  @ParameterizedTest
  @MethodSource("good")
  void checkerAcceptsConsistentHistories(Case given) {
    assertThat(given.story.violations()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("bad")
  void checkerReportsTheOffendingCallsOfInconsistentHistories(Case given) {
    List<Violation> violations = given.story.violations();
    assertThat(violations).hasSize(1);
    assertThat(violations.get(0).evidence())
        .as("%s", violations.get(0))
        .isEqualTo(given.evidence.stream().map(given.story.operations::get).toList());
  }

  @Test
  void violationMessageListsTheOffendingCallsWithTheirTimes() {
    History history = new History();
    new Story()
        .put(1_000_000, 2_000_000, "a", 1)
        .by("t")
        .put(3_000_000, 4_000_000, "b", 2)
        .get(5_000_000, 6_500_000, "a", 1)
        .operations
        .forEach(history::add);
    assertThat(history.size()).isEqualTo(3);
    assertThatThrownBy(history::check)
        .isInstanceOf(AssertionError.class)
        .hasMessage(
            """
            1 keys are inconsistent after 3 calls:
            key k: these calls are not linearizable
                  0.000 to     1.000 ms  t: put b → version 2.0
                  2.000 to     3.500 ms  t: LINEARIZABLE get → a, version 1.0\
            """);
  }

  @Test
  void checkerRejectsAHistoryThatPutsTheSameValueTwice() {
    assertThatThrownBy(() -> story().put(1, 2, "a", 1).put(3, 4, "a", 2).violations())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("key k: value a was put twice; use a unique value for each put");
  }
}
