package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedMethod;

import dev.quoin.kv.tck.replication.SingleCopy.Defect;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The kit is run against stores that are broken on purpose; each test that must notice does. */
@Tag("campaign")
class StoreMutantsTest {
  private static final String TIMEOUT = "quoin.tck.patience";

  /** Some defects show only when two things happen at once. */
  private static final int ATTEMPTS = 20;

  @BeforeEach
  void beImpatient() {
    System.setProperty(TIMEOUT, "2");
  }

  @AfterEach
  void clean() {
    System.clearProperty(TIMEOUT);
    StoreMutantSubject.current = Defect.NONE;
  }

  @ParameterizedTest
  @CsvSource({
    "STALE_READS, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "STALE_READS, OldLeaders, aPartitionedOrPausedNodeServesNoStaleLinearizableRead",
    "STALE_AFTER_PAUSE, OldLeaders, aPartitionedOrPausedNodeServesNoStaleLinearizableRead",
    "LOSES_WRITES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "LOSES_WRITES, Losses, writesSurviveKillingEachNodeInTurn",
    "LOSES_WITH_ALL, Losses, writesSurviveKillingAllNodesAtOnce",
    "LOSES_REMOVALS, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DOUBLES_WRITES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DOUBLES_WRITES, Once, aRetriedPutIfAbsentNeverConflictsWithItself",
    "DENIES_WRITES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DENIES_WRITES, Once, acknowledgedIncrementsAreAppliedExactlyOnce",
    "DIRTY_BATCHES, Routes, readsNeverSeeAPartialBatch",
    "CROSSES_ROUTES, Routes, aBatchAcrossRoutingTagsFailsWithCrossShardAndWritesNothing",
    "FORGETS_SESSIONS, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DIVERGES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "SCANS_WITH_GAPS, Scans, scansAreOrderedAndCompleteWithAnyNodeDown",
    "SAYS_INTERNAL, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "PRETENDS, Histories, injectingAnUndeclaredFaultFailsWithUnsupported",
  })
  void kitDetectsEachDefectiveReplicatedStore(Defect defect, String suite, String test) {
    StoreMutantSubject.current = defect;
    long failed = 0;
    for (int attempt = 0; failed == 0 && attempt < ATTEMPTS; attempt++) {
      TestExecutionSummary summary = run(suite, test);
      assertThat(summary.getTestsFoundCount()).as("tests found").isPositive();
      failed = summary.getTestsFailedCount();
    }
    assertThat(failed).as("survived: %s; %s did not notice", defect, test).isPositive();
  }

  private static TestExecutionSummary run(String suite, String test) {
    Class<?> nested =
        Arrays.stream(ReplicationTck.class.getDeclaredClasses())
            .filter(each -> each.getSimpleName().equals(suite))
            .findFirst()
            .orElseThrow();
    Method method =
        Arrays.stream(nested.getSuperclass().getDeclaredMethods())
            .filter(each -> each.getName().equals(test))
            .findFirst()
            .orElseThrow();
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectNestedMethod(List.of(StoreMutantSubject.class), nested, method))
                .build(),
            listener);
    return listener.getSummary();
  }
}
