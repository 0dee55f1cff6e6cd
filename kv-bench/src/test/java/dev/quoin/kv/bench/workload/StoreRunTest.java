package dev.quoin.kv.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every store through every workload with few keys. A run checks each value it reads. */
@Tag("campaign")
class StoreRunTest {
  private static final int KEYS = 120;

  @TempDir Path directory;

  static Stream<ContenderKind> kinds() {
    return Contenders.all().values().stream();
  }

  private static RunPlan plan(String contender, Durability durability) {
    return new RunPlan(
        contender, 1, KEYS, 16, 200, durability, 4, Rows.WORKLOADS.keySet(), 0, 0.3, 0.05, 7);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyBenchmarkedStoreRunsEveryWorkload(ContenderKind kind) throws Exception {
    List<Measurement> rows = new ArrayList<>();
    new StoreRun(kind, plan(kind.name(), Durability.BUFFERED), directory, step -> {}, rows::add)
        .run();

    for (Measurement row : rows) {
      boolean refused = row.durability() == Durability.SYNC && !kind.supports(Durability.SYNC);
      assertThat(row.problem())
          .as(row.workload())
          .isEqualTo(refused ? "durability SYNC is not supported" : null);
      boolean sequence =
          !row.workload().startsWith("settle") && !row.workload().equals(Rows.REOPEN);
      if (!refused && sequence) {
        assertThat(row.get(Metric.RATE)).as(row.workload()).isPositive();
      }
    }
    Set<String> expected = new HashSet<>(Rows.STORES);
    if (!kind.ordered()) {
      expected.remove(Rows.SCAN_REVERSE);
      expected.remove(Rows.SCAN_REVERSE_SETTLED);
    }
    Set<String> workloads = new HashSet<>();
    rows.forEach(row -> assertThat(workloads.add(row.workload())).as(row.workload()).isTrue());
    if (!workloads.contains(Rows.GET_COMPACTING)) {
      // With so little data, compaction may finish before the first read.
      expected.remove(Rows.GET_COMPACTING);
    }
    assertThat(workloads).isEqualTo(expected);
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyBenchmarkedStoreKeepsItsDataAfterReopening(ContenderKind kind) throws Exception {
    Dataset data = new Dataset(KEYS, 16, 200, 3);
    Permutation order = data.shuffled(1);
    for (Durability durability : kind.durabilities().keySet()) {
      Path own = Files.createDirectory(directory.resolve(durability.name()));
      ContenderKind.Setup setup = new ContenderKind.Setup(own, durability, KEYS, 16, 200, 1L << 30);
      try (Contender store = kind.opener().open(setup)) {
        for (int i = 0; i < KEYS; i++) {
          long ordinal = order.at(i);
          store.put(store.key(data.key(ordinal)), store.value(data.value(ordinal, 1)));
        }
        store.batch(
            List.of(store.key(data.key(1)), store.key(data.key(2))),
            List.of(store.value(data.value(1, 2)), store.value(data.value(2, 2))));
        store.sync();
        store.settle();
      }
      try (Contender store = kind.opener().open(setup)) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(version(store, data, i)).isEqualTo(i == 1 || i == 2 ? 2 : 1);
        }
        assertThat(store.get(store.key(data.missingKey(5)), (array, from, length) -> {})).isFalse();
        assertThat(scanned(store, data, kind.ordered(), false)).isEqualTo(expected(false));
        if (kind.ordered()) {
          assertThat(scanned(store, data, true, true)).isEqualTo(expected(true));
        }
      }
    }
  }

  private static int version(Contender store, Dataset data, int ordinal) {
    int[] version = new int[1];
    assertThat(
            store.get(
                store.key(data.key(ordinal)),
                (array, from, length) -> {
                  version[0] = data.checkComplete(ordinal, array, from, length);
                }))
        .isTrue();
    return version[0];
  }

  private static List<Long> scanned(
      Contender store, Dataset data, boolean ordered, boolean reverse) {
    List<Long> ordinals = new ArrayList<>();
    store.scan(
        reverse,
        (key, keyFrom, keyLength, value, from, length) -> {
          long ordinal = data.ordinal(key, keyFrom, keyLength);
          data.checkComplete(ordinal, value, from, length);
          ordinals.add(ordinal);
        });
    if (!ordered) {
      Collections.sort(ordinals);
    }
    return ordinals;
  }

  private static List<Long> expected(boolean reverse) {
    List<Long> ordinals = new ArrayList<>();
    for (long i = 0; i < KEYS; i++) {
      ordinals.add(reverse ? KEYS - 1 - i : i);
    }
    return ordinals;
  }

  @Test
  void benchmarkReportsAValueLostByTheStoreAndNamesTheRunningWorkload() throws Exception {
    ContenderKind lmdb = kinds().filter(kind -> kind.name().equals("lmdb-raw")).findFirst().get();
    ContenderKind forgetful =
        new ContenderKind(
            "forgetful",
            lmdb.role(),
            true,
            lmdb.durabilities(),
            "",
            setup -> new LossyStore(lmdb.opener().open(setup)));
    List<Measurement> rows = new ArrayList<>();
    new StoreRun(
            forgetful, plan("forgetful", Durability.BUFFERED), directory, step -> {}, rows::add)
        .run();
    assertThat(rows)
        .filteredOn(row -> row.problem() != null)
        .singleElement()
        .satisfies(
            row ->
                assertThat(row.problem())
                    .contains("has no value")
                    .contains("(during: get, shuffled)"));
  }

  @Test
  void benchmarkReportsAnErrorForADurabilityLevelThatTheStoreLacks() throws Exception {
    ContenderKind chronicle =
        kinds().filter(kind -> kind.name().equals("chronicle")).findFirst().get();
    List<Measurement> rows = new ArrayList<>();
    new StoreRun(chronicle, plan("chronicle", Durability.SYNC), directory, step -> {}, rows::add)
        .run();
    assertThat(rows)
        .isNotEmpty()
        .allMatch(row -> "durability SYNC is not supported".equals(row.problem()));
  }

  @Test
  void everyHardwareBaselineBenchmarkReportsAPositiveThroughput() throws Exception {
    List<Measurement> rows = new ArrayList<>();
    new Floors(plan(Floors.NAME, Durability.BUFFERED), directory, step -> {}, rows::add).run();
    assertThat(rows)
        .extracting(Measurement::workload)
        .containsExactlyInAnyOrderElementsOf(Rows.FLOORS);
    assertThat(rows).allMatch(row -> row.get(Metric.RATE) > 0);
  }

  @Test
  void benchmarkConfigurationRoundTripsThroughCommandLineArguments() {
    RunPlan plan = plan("mmap", Durability.SYNC);
    assertThat(RunPlan.of(plan.arguments())).isEqualTo(plan);
    assertThatThrownBy(() -> RunPlan.of(List.of("keys=1"))).hasMessageContaining("contender");
  }

  /** Returns no value for keys that end in 42. */
  private record LossyStore(Contender inner) implements Contender {
    @Override
    public void put(Object key, Object value) throws IOException {
      inner.put(key, value);
    }

    @Override
    public boolean get(Object key, ValueSink sink) {
      return !new String((byte[]) key, java.nio.charset.StandardCharsets.US_ASCII).endsWith("42")
          && inner.get(key, sink);
    }

    @Override
    public void batch(List<Object> keys, List<Object> values) throws IOException {
      inner.batch(keys, values);
    }

    @Override
    public void scan(boolean reverse, EntrySink sink) {
      inner.scan(reverse, sink);
    }

    @Override
    public boolean sync() throws IOException {
      return inner.sync();
    }

    @Override
    public void settle() throws IOException {
      inner.settle();
    }

    @Override
    public void close() throws IOException {
      inner.close();
    }
  }
}
