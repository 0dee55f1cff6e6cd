package dev.quoin.kv.tck.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.TransactionHistory.Done;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TransactionHistoryTest {
  private final TransactionHistory history = new TransactionHistory();

  private void add(String name, int began, long ended, Map<String, String> read, String... lists) {
    add(name, began, ended, Fate.DONE, read, lists);
  }

  private void add(
      String name, int began, long ended, Fate fate, Map<String, String> read, String... lists) {
    history.add(new Done(name, began, ended, fate, read, Set.of(lists)));
  }

  @Test
  void serializabilityCheckerAcceptsTransactionsThatRunOneAfterAnother() {
    add("a", 1, 2, Map.of("x", ""), "x");
    add("b", 3, 4, Map.of("x", "a,"), "x", "y");
    add("c", 5, 6, Map.of("x", "a,b,", "y", "b,"));
    assertThat(history.violation(Map.of("x", "a,b,", "y", "b,"))).isEmpty();
  }

  @Test
  void serializabilityCheckerAllowsOverlappingTransactionsToCommitOutOfStartOrder() {
    add("a", 1, 9, Map.of("x", "b,"), "x");
    add("b", 2, 8, Map.of("x", ""), "x");
    add("c", 3, 7, Map.of("x", ""));
    assertThat(history.violation(Map.of("x", "b,a,"))).isEmpty();
  }

  @Test
  void serializabilityCheckerReportsWriteSkew() {
    add("a", 1, 9, Map.of("x", "", "y", ""), "x");
    add("b", 2, 8, Map.of("x", "", "y", ""), "y");
    add("c", 10, 11, Map.of("x", "a,"));
    assertThat(history.violation(Map.of("x", "a,", "y", "b,")))
        .contains("\n  a (DONE)", "\n  b (DONE)")
        .doesNotContain("\n  c (DONE)");
  }

  @Test
  void serializabilityCheckerReportsATransactionWithAStaleRead() {
    add("a", 1, 2, Map.of(), "x");
    add("b", 3, 4, Map.of(), "y");
    add("c", 5, 6, Map.of("x", ""));
    assertThat(history.violation(Map.of("x", "a,", "y", "b,")))
        .contains("\n  a (DONE)", "\n  c (DONE)");
  }

  @Test
  void serializabilityCheckerReportsTransactionsAppliedPartlyTwiceOrDespiteFailing() {
    add("a", 1, 2, Map.of(), "x", "y");
    assertThat(history.violation(Map.of("x", "a,")))
        .startsWith("a transaction was applied only to [x]");
    assertThat(history.violation(Map.of("x", "a,a,"))).startsWith("a appears twice in list x");
    add("b", 3, 4, Fate.NOT_APPLIED, Map.of(), "x");
    assertThat(history.violation(Map.of("x", "a,b,", "y", "a,")))
        .startsWith("a failed transaction was applied");
  }

  @Test
  void anInDoubtTransactionMayBeAppliedFullyOrNotAtAll() {
    add("a", 1, Operation.NEVER, Fate.IN_DOUBT, Map.of("x", ""), "x", "y");
    assertThat(history.violation(Map.of("x", "", "y", ""))).isEmpty();
    assertThat(history.violation(Map.of("x", "a,", "y", "a,"))).isEmpty();
    assertThat(history.violation(Map.of("x", "", "y", "a,"))).contains("applied only to [y]");
  }
}
