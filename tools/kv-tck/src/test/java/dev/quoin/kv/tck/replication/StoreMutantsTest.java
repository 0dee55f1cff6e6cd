package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.KitRunner;
import dev.quoin.kv.tck.replication.SingleCopy.Defect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.DiscoverySelector;

/** Runs the replication kit on defective stores, and checks that the named tests fail. */
@Tag("campaign")
@Tag("mutants")
class StoreMutantsTest {
  private static final String TIMEOUT = "quoin.tck.patience";

  /** Some defects appear only under a particular thread interleaving. */
  private static final int ATTEMPTS = 20;

  @BeforeEach
  void shortenTimeout() {
    System.setProperty(TIMEOUT, "2");
  }

  @AfterEach
  void reset() {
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
    "LOSES_WRITES_IF_ALL_KILLED, Losses, writesSurviveKillingAllNodesAtOnce",
    "LOSES_DELETES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DOUBLES_WRITES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DOUBLES_WRITES, Once, aRetriedPutIfAbsentNeverConflictsWithItself",
    "DENIES_WRITES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DENIES_WRITES, Once, acknowledgedIncrementsAreAppliedExactlyOnce",
    "DIRTY_BATCHES, Routes, readsNeverSeeAPartialBatch",
    "CROSSES_ROUTES, Routes, batchWithKeysOfDifferentHashTagsFailsWithACrossShardErrorAndWritesNothing",
    "FORGETS_SESSIONS, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "DIVERGES, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "SCANS_WITH_GAPS, Scans, scansAreOrderedAndCompleteWithAnyNodeDown",
    "FAILS_WITH_INTERNAL, Histories, concurrentClientHistoryIsConsistentUnderNodeFaults",
    "ACCEPTS_UNDECLARED_FAULTS, Histories, injectingAFaultThatTheStoreDoesNotSupportFailsWithAnUnsupportedError",
  })
  void conformanceKitDetectsEachDefectiveReplicatedStore(Defect defect, String suite, String test)
      throws Exception {
    StoreMutantSubject.current = defect;
    Class<?> nested = Class.forName(ReplicationTck.class.getName() + "$" + suite);
    DiscoverySelector selector = KitRunner.select(StoreMutantSubject.class, nested, test);
    assertThat(KitRunner.failsWithin(ATTEMPTS, selector))
        .as("%s detects the defect: %s", test, defect)
        .isTrue();
  }
}
