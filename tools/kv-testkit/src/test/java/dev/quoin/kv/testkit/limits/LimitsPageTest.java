package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.testkit.limits.Calls.KIB;
import static dev.quoin.kv.testkit.limits.Calls.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requires a test for each limit on data and calls in the limits page. */
final class LimitsPageTest {
  private static final Path ROOT = Path.of("../..");

  /** The rows that a test outside this package covers, as "module Class.method". */
  private static final Map<String, String> ELSEWHERE =
      Map.ofEntries(
          Map.entry(
              "Duration of a call or transaction",
              "kv-core EmbeddedFailureTest.multiKeyOperationsFailWhenTheirDeadlinePasses"),
          Map.entry(
              "Time for which a cross-shard transaction holds locks",
              "tools/kv-simulation SlowTransactionsTest.abandonedTransactionIsUnlockedSoonerThanOneWithALiveCoordinator"),
          Map.entry(
              "Keys and checks in one request",
              "tools/kv-simulation TooManyKeysTest.requestFailsAsTooLargeAndItsConnectionContinues"),
          Map.entry(
              "Batch or transaction in a cluster",
              "kv-cluster HeapLimitsTest.onlyASmallHeapLowersTheLimitOfABatch"),
          Map.entry(
              "Embedded or standalone write, by heap",
              "kv-core WriteLimitsTest.onlyASmallHeapLowersTheLimitOfABatch"),
          Map.entry(
              "Replicas per shard",
              "tools/kv-simulation RepairTest.deadNodeStaysInItsReplicaGroupsIfNoSpareNodeCanReplaceIt"),
          Map.entry(
              "Lifetime of a snapshot",
              "tools/kv-simulation SnapshotReadsTest.snapshotEndsAfterItsLifetime"),
          Map.entry(
              "Open snapshots",
              "tools/kv-simulation SnapshotReadsTest.numberOfNestedSnapshotsIsLimited"),
          Map.entry(
              "Name of a record store",
              "integrations/kv-records TableTest.namesHaveAMaximumLength"),
          Map.entry(
              "Name of a table, index, queue, task, sequence or set of counters",
              "integrations/kv-records TableTest.namesHaveAMaximumLength"),
          Map.entry(
              "Key of a row",
              "integrations/kv-records TableTest.keysAndIndexEntriesHaveAMaximumSize"),
          Map.entry(
              "Index entry",
              "integrations/kv-records TableTest.keysAndIndexEntriesHaveAMaximumSize"),
          Map.entry(
              "Rows of a table, for a lookup in an index that is being built",
              "integrations/kv-records IndexChangeTest.lookupInALargeTableFailsUntilAnInterruptedBuildIsComplete"),
          Map.entry(
              "Notes of an index, for a lookup",
              "integrations/kv-records IndexChangeTest.lookupFailsWhileTheIndexIsFarBehind"),
          Map.entry("ID of a job", "integrations/kv-records WorkQueueTest.idAndDelayHaveAMaximum"),
          Map.entry(
              "Delay of a job", "integrations/kv-records WorkQueueTest.idAndDelayHaveAMaximum"),
          Map.entry(
              "Error of a dead letter",
              "integrations/kv-records WorkQueueTest.everyKindOfFailureEndsInADeadLetterThatCanBeRetried"),
          Map.entry(
              "Handlers of one `start` call that are stuck after their time limit",
              "integrations/kv-records QueueTimingTest.hungHandlerFreesItsWorkerUpToALimitOfThreads"),
          Map.entry("Nodes", "kv-cluster CatalogTest.registerNodeRejectsInvalidArguments"),
          Map.entry(
              "Pools", "kv-cluster CatalogTest.createPoolAddsGroupsAndRejectsInvalidArguments"),
          Map.entry("Shards per pool", "kv-cluster CatalogTest.createPoolAcceptsAtMost4096Shards"),
          Map.entry(
              "Size of a keyspace",
              "tools/kv-simulation RepairTest.keyspaceOverItsQuotaRejectsOnlyItsOwnWrites"),
          Map.entry(
              "Capacity of a keyspace",
              "kv-core CapacityTest.keyspaceAboveItsCapacityLosesTheEntriesWrittenLongestAgo"),
          Map.entry(
              "Engine key", "tools/kv-tck LimitsTck.aKeyOfMaximumLengthCanBeWrittenReadAndDeleted"),
          Map.entry(
              "Engine value",
              "tools/kv-tck LimitsTck.aValueAtTheSizeLimitIsStoredAndALargerOneIsRefused"),
          Map.entry(
              "Batch (keys, values and their headers)",
              "tools/kv-tck LimitsTck.aBatchAtTheSizeLimitIsWrittenAndALargerOneIsRefusedEntirely"),
          Map.entry(
              "Number of keys",
              "kv-backup SmallHeapTest.backupOfAFullStoreIsRestoredWithTheHeapThatWroteIt"));

  /** The rows that no test covers at the documented value. Do not add to them. */
  private static final Set<String> UNCOVERED =
      Set.of(
          "Time from the start of a cross-shard commit to its decision",
          // Its maximum needs a heap of 4 GiB.
          "Change history of a node, or of all embedded stores of a process");

  @Test
  void everyRowHasATestAndEveryTestHasItsRow() throws IOException {
    Set<String> claimed = new TreeSet<>(ELSEWHERE.keySet());
    claimed.addAll(UNCOVERED);
    Stream.of(
            BatchLimitsTest.class,
            EntryLimitsTest.class,
            KeyspaceLimitsTest.class,
            NodeLimitsTest.class,
            TransactionLimitsTest.class)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .flatMap(method -> Stream.of(method.getAnnotationsByType(Covers.class)))
        .forEach(covers -> claimed.addAll(List.of(covers.value())));
    assertThat(rows().map(row -> row.get(0))).containsExactlyInAnyOrderElementsOf(claimed);
  }

  @Test
  void testsOutsideThisPackageExist() throws IOException {
    for (String test : ELSEWHERE.values()) {
      String[] parts = test.split("[ .]", -1);
      try (Stream<Path> files = Files.walk(ROOT.resolve(parts[0]).resolve("src"))) {
        List<Path> sources = files.filter(file -> file.endsWith(parts[1] + ".java")).toList();
        assertThat(sources).as(test).hasSize(1);
        assertThat(Files.readString(sources.get(0))).as(test).contains("void " + parts[2] + "(");
      }
    }
  }

  /** The conformance kit tests an engine at the limits that it declares. */
  @Test
  void enginesDeclareTheDocumentedLimits(@TempDir Path directory) throws IOException {
    int column = 1;
    for (StorageEngineFactory factory : Setup.engines().toList()) {
      try (StorageEngine engine =
          factory.open(
              directory.resolve(factory.name()),
              Platform.system(),
              StorageListener.NONE,
              Map.of())) {
        assertThat(engine.limits())
            .isEqualTo(
                new EngineLimits(
                    bytes("Engine key", column),
                    bytes("Engine value", column),
                    bytes("Batch (keys, values and their headers)", column)));
      }
      column++;
    }
  }

  /** Parses a cell such as "16 MiB + 64 KiB". */
  private static int bytes(String item, int column) throws IOException {
    String cell = rows().filter(row -> row.get(0).equals(item)).findAny().orElseThrow().get(column);
    Map<String, Integer> units = Map.of("bytes", 1, "KiB", KIB, "MiB", MIB);
    return Stream.of(cell.replace(",", "").split(" \\+ "))
        .map(term -> term.split(" "))
        .mapToInt(term -> Integer.parseInt(term[0]) * units.get(term[1]))
        .sum();
  }

  /** Returns the limits on data and calls, which precede the thresholds of memory and disk. */
  private static Stream<List<String>> rows() throws IOException {
    return Files.readAllLines(ROOT.resolve("docs/reference/limits.md")).stream()
        .takeWhile(line -> !line.equals("## Memory"))
        .filter(line -> line.startsWith("| ") && !line.startsWith("| Item |"))
        .map(line -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList());
  }
}
