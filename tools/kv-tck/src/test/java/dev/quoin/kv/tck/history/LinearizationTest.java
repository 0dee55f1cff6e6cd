package dev.quoin.kv.tck.history;

import static dev.quoin.kv.tck.history.HistoryBuilder.violations;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Entry;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.history.Operation.Delete;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.Operation.Put;
import dev.quoin.kv.tck.history.Operation.Read;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the linearizability checker on histories whose verdict is known independently. */
@Tag("extended")
class LinearizationTest {
  @Test
  void linearizabilityCheckerAgreesWithBruteForceOnSmallHistories() {
    SplittableRandom random = new SplittableRandom(Seeds.next("small histories"));
    int notLinearizable = 0;
    int rounds = Seeds.rounds(6_000);
    for (int round = 0; round < rounds; round++) {
      List<Operation> operations =
          SimulatedRegister.history(random, 3, random.nextInt(1, 8), random.nextInt(60));
      assertThat(violations(operations)).as("%s", operations).isEmpty();
      for (int changes = 0; changes < 3; changes++) {
        corruptResult(random, operations);
        boolean linearizable = BruteForceChecker.isLinearizable(operations);
        assertThat(violations(operations).isEmpty()).as("%s", operations).isEqualTo(linearizable);
        notLinearizable += linearizable ? 0 : 1;
      }
    }
    assertThat(notLinearizable).as("non-linearizable histories").isBetween(rounds / 2, 3 * rounds);
  }

  /** Changes the result of a random call. */
  private static void corruptResult(SplittableRandom random, List<Operation> operations) {
    int index = random.nextInt(operations.size());
    Operation original = operations.get(index);
    Operation other = operations.get(random.nextInt(operations.size()));
    Operation.Call corrupted = original.call();
    if (original.call() instanceof Read read) {
      Entry found = other.call() instanceof Read otherRead ? otherRead.found() : null;
      if (other.call() instanceof Put put && put.version() != null) {
        found = new Entry(original.key(), put.value(), put.version());
      }
      corrupted = new Read(read.consistency(), found);
    } else if (original.call() instanceof Delete delete && delete.existed() != null) {
      corrupted = new Delete(delete.options(), Fate.DONE, !delete.existed());
    } else if (original.call() instanceof Put put && put.fate() == Fate.DONE) {
      corrupted = new Put(put.value(), put.options(), Fate.REFUSED, null);
    }
    operations.set(
        index,
        new Operation(
            original.session(),
            original.key(),
            original.beganNanos(),
            original.endedNanos(),
            corrupted));
  }

  @Test
  void linearizabilityCheckerAcceptsLongHistoriesWithInDoubtWritesWithin20CpuSeconds() {
    SplittableRandom random = new SplittableRandom(Seeds.next("long histories"));
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long began = threads.getCurrentThreadCpuTime();
    for (int percentInDoubt : new int[] {0, 5, 50}) {
      List<Operation> operations = SimulatedRegister.history(random, 16, 20_000, percentInDoubt);
      assertThat(violations(operations)).isEmpty();
    }
    assertThat(threads.getCurrentThreadCpuTime() - began)
        .as("CPU nanoseconds")
        .isBetween(1L, 20_000_000_000L);
  }

  @Test
  void linearizabilityCheckerFindsASingleStaleReadInALongHistory() {
    SplittableRandom random = new SplittableRandom(Seeds.next("one stale read"));
    List<Operation> operations = new ArrayList<>(SimulatedRegister.history(random, 8, 5_000, 5));
    Read first =
        operations.stream()
            .filter(each -> each.call() instanceof Read read && read.found() != null)
            .map(each -> (Read) each.call())
            .findFirst()
            .orElseThrow();
    Operation last = operations.getLast();
    Operation stale = new Operation("x", last.key(), Long.MAX_VALUE - 2, Long.MAX_VALUE - 1, first);
    operations.add(stale);
    List<Violation> violations = violations(operations);
    assertThat(violations).hasSize(1);
    assertThat(violations.get(0).evidence()).contains(stale).hasSize(2);
  }
}
