package dev.quoin.kv.tck.history;

import static dev.quoin.kv.Consistency.EVENTUAL;
import static dev.quoin.kv.Consistency.SEQUENTIAL;
import static dev.quoin.kv.tck.history.HistoryBuilder.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.PutOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that consistent histories pass, and that a violation lists exactly the offending calls. */
class HistoryTest {
  record Case(String name, HistoryBuilder builder, List<Integer> evidence) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Case example(String name, HistoryBuilder builder, Integer... evidence) {
    return new Case(name, builder, List.of(evidence));
  }

  private static HistoryBuilder history() {
    return new HistoryBuilder();
  }

  @Test
  void expiryDeletesOneVersionAtOnePoint() {
    assertThat(expired().putIfAbsent(7, 8, "b", 2).violations()).isEmpty();
    assertThat(
            history()
                .expiringPut(1, 2, "a", 1)
                .getAbsent(Consistency.SEQUENTIAL, 3, 4)
                .violations())
        .isEmpty();

    assertThat(expired().get(7, 8, "a", 1).violations()).hasSize(1);
    assertThat(expired().get(Consistency.SEQUENTIAL, 7, 8, "a", 1).violations()).hasSize(1);
    assertThat(expired().cas(3, 8, 1, "b", 2).violations()).hasSize(1);
    assertThat(history().expiringPut(1, 2, "a", 1).put(3, 4, "b", 2).getAbsent(5, 6).violations())
        .hasSize(1);
  }

  private static HistoryBuilder expired() {
    return history().expiringPut(1, 2, "a", 1).get(3, 4, "a", 1).getAbsent(5, 6);
  }

  static List<Case> consistent() {
    return List.of(
        example("a key that was never written", history().getAbsent(1, 2).delete(3, 4, false)),
        example("a read after a write", history().put(1, 2, "a", 1).get(3, 4, "a", 1)),
        example(
            "a read during a write finds the old or the new value",
            history().put(1, 2, "a", 1).put(3, 9, "b", 2).get(4, 5, "a", 1).get(6, 7, "b", 2)),
        example(
            "concurrent writes are ordered by their versions",
            history().put(1, 9, "a", 2).put(1, 9, "b", 1).get(10, 11, "a", 2)),
        example(
            "a read after a delete",
            history().put(1, 2, "a", 1).delete(3, 4, true).getAbsent(5, 6)),
        example(
            "two concurrent deletes, one of which finds nothing",
            history().put(1, 2, "a", 1).delete(3, 9, true).delete(4, 8, false)),
        example(
            "an in-doubt write that is applied late",
            history().put(1, 2, "a", 1).inDoubtPut(3, "b").get(4, 5, "a", 1).get(90, 91, "b", 2)),
        example(
            "an in-doubt write that is never applied",
            history().put(1, 2, "a", 1).inDoubtPut(3, "b").get(4, 5, "a", 1)),
        example(
            "an in-doubt write that only a failed condition reveals",
            history().inDoubtPut(1, "a").getAbsent(2, 3).refusedPutIfAbsent(4, 5, "b")),
        example(
            "an in-doubt write that changed the version",
            history()
                .put(1, 2, "a", 1)
                .inDoubtPut(3, "b", PutOptions.ifVersion(version(1)))
                .refusedCas(4, 5, 1, "c")),
        example(
            "an in-doubt delete",
            history().put(1, 2, "a", 1).inDoubtDelete(3).get(4, 5, "a", 1).getAbsent(6, 7)),
        example(
            "conditional writes that match the current state",
            history()
                .putIfAbsent(1, 2, "a", 1)
                .refusedPutIfAbsent(3, 4, "b")
                .cas(5, 6, 1, "c", 2)
                .refusedCas(7, 8, 1, "d")
                .get(9, 10, "c", 2)),
        example(
            "another session may read stale values",
            history()
                .put(1, 2, "a", 1)
                .put(3, 4, "b", 2)
                .session("t")
                .get(SEQUENTIAL, 5, 6, "a", 1)
                .get(SEQUENTIAL, 7, 8, "b", 2)
                .get(EVENTUAL, 9, 10, "a", 1)
                .getAbsent(EVENTUAL, 11, 12)),
        example(
            "a session sees another session's delete, then its own write",
            history()
                .put(1, 2, "a", 1)
                .session("t")
                .delete(3, 4, true)
                .session("s")
                .get(SEQUENTIAL, 5, 6, "a", 1)
                .getAbsent(SEQUENTIAL, 7, 8)
                .put(9, 10, "b", 2)
                .get(SEQUENTIAL, 11, 12, "b", 2)));
  }

  static List<Case> inconsistent() {
    return List.of(
        example(
            "a stale read", history().put(1, 2, "a", 1).put(3, 4, "b", 2).get(5, 6, "a", 1), 1, 2),
        example(
            "non-monotonic reads",
            history().put(1, 2, "a", 1).put(3, 20, "b", 2).get(4, 5, "b", 2).get(6, 7, "a", 1),
            2,
            3),
        example("a lost write", history().put(1, 2, "a", 1).getAbsent(3, 4), 0, 1),
        example(
            "a lost overwrite",
            history().put(1, 2, "a", 1).put(3, 4, "b", 2).put(5, 6, "c", 3).get(7, 8, "b", 2),
            2,
            3),
        example(
            "a lost delete",
            history().put(1, 2, "a", 1).delete(3, 4, true).get(5, 6, "a", 1),
            1,
            2),
        example(
            "a delete that finds a key that was never written",
            history().getAbsent(1, 2).delete(3, 4, true),
            1),
        example(
            "an entry that disappears without a delete",
            history().put(1, 2, "a", 1).delete(3, 4, false),
            0,
            1),
        example(
            "an in-doubt delete that is applied twice",
            history()
                .put(1, 2, "a", 1)
                .inDoubtDelete(3)
                .getAbsent(4, 5)
                .put(6, 7, "b", 2)
                .getAbsent(8, 9),
            0,
            2,
            3,
            4),
        example(
            "two successful compare-and-sets of one version",
            history().put(1, 2, "a", 1).cas(3, 9, 1, "b", 2).cas(3, 9, 1, "c", 3),
            2),
        example(
            "a compare-and-set that fails although the version matches",
            history().put(1, 2, "a", 1).refusedCas(3, 4, 1, "b"),
            0,
            1),
        example(
            "a putIfAbsent that fails on an absent key",
            history().refusedPutIfAbsent(1, 2, "a"),
            0),
        example(
            "a putIfAbsent that overwrites a value",
            history().put(1, 2, "a", 1).putIfAbsent(3, 4, "b", 2),
            0,
            1),
        example(
            "versions that decrease over time",
            history().put(1, 2, "a", 2).put(3, 4, "b", 1),
            0,
            1),
        example("a read of a value that was never written", history().get(1, 2, "a", 1), 0),
        example(
            "a read of a value before it is written",
            history().get(1, 2, "a", 1).put(3, 4, "a", 1),
            0,
            1),
        example(
            "a read of a write that was reported as not applied",
            history().failedPut(1, 2, "a").get(3, 4, "a", 1),
            0,
            1),
        example(
            "a write that is applied twice",
            history().put(1, 2, "a", 1).put(3, 4, "b", 2).get(5, 6, "a", 3),
            0,
            2),
        example(
            "an in-doubt write that is applied twice",
            history().inDoubtPut(1, "a").get(2, 3, "a", 1).put(4, 5, "b", 2).get(6, 7, "a", 3),
            0,
            1,
            3),
        example(
            "two writes with the same version",
            history().put(1, 2, "a", 1).put(3, 4, "b", 1),
            0,
            1),
        example(
            "a read that shows two writes with the same version",
            history().put(1, 2, "a", 1).inDoubtPut(3, "b").get(4, 5, "b", 1),
            0,
            1,
            2),
        example(
            "a session that does not read its own write",
            history().put(1, 2, "a", 1).put(3, 4, "b", 2).get(SEQUENTIAL, 5, 6, "a", 1),
            1,
            2),
        example(
            "a session with non-monotonic reads",
            history()
                .put(1, 2, "a", 1)
                .put(3, 4, "b", 2)
                .session("t")
                .get(SEQUENTIAL, 5, 6, "b", 2)
                .get(SEQUENTIAL, 7, 8, "a", 1),
            2,
            3),
        example(
            "a session that finds its own write absent",
            history().put(1, 2, "a", 1).getAbsent(SEQUENTIAL, 3, 4),
            0,
            1),
        example(
            "a session that reads a value after deleting it",
            history().put(1, 2, "a", 1).delete(3, 4, true).get(SEQUENTIAL, 5, 6, "a", 1),
            0,
            1,
            2),
        example(
            "an eventual read of a value that was never written",
            history().get(EVENTUAL, 1, 2, "a", 1),
            0));
  }

  @ParameterizedTest
  @MethodSource("consistent")
  void consistencyCheckerAcceptsConsistentOperationHistories(Case given) {
    assertThat(given.builder.violations()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("inconsistent")
  void consistencyCheckerReportsTheCallsThatMakeAHistoryInconsistent(Case given) {
    List<Violation> violations = given.builder.violations();
    assertThat(violations).hasSize(1);
    assertThat(violations.get(0).evidence())
        .as("%s", violations.get(0))
        .isEqualTo(given.evidence.stream().map(given.builder.operations::get).toList());
  }

  @Test
  void consistencyViolationMessageListsTheOffendingCallsWithTheirTimes() {
    History history = new History();
    new HistoryBuilder()
        .put(1_000_000, 2_000_000, "a", 1)
        .session("t")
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
  void consistencyCheckerRequiresAUniqueValueForEachPutToAKey() {
    assertThatThrownBy(() -> history().put(1, 2, "a", 1).put(3, 4, "a", 2).violations())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("key k: value a was put twice; use a unique value for each put");
  }
}
