package dev.quoin.kv.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
    return Stream.concat(
        contenders(false).values().stream(), Stream.of(contenders(true).get("lmdb")));
  }

  private static Map<String, ContenderKind> contenders(boolean direct) {
    return new Contenders(List.of(), Map.of(), List.of(), direct).all();
  }

  private static RunPlan plan(Durability durability) {
    return new RunPlan(durability, List.copyOf(Row.workloads().keySet()), 0, 0.1, 0.05, 7);
  }

  private List<Result> run(ContenderKind kind, Durability durability) throws Exception {
    List<Result> rows = new ArrayList<>();
    Dataset data = new GeneratedData(KEYS, 16, ValueSizes.of(200), 7);
    StoreRun.run(
        new Trial(
            kind, plan(durability), data, null, directory, Referee.ALONE, step -> {}, rows::add));
    return rows;
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyBenchmarkedStoreRunsEveryWorkload(ContenderKind kind) throws Exception {
    List<Result> rows = run(kind, Durability.BUFFERED);

    for (Result row : rows) {
      String name = row.get(Label.WORKLOAD);
      boolean refused = name.startsWith("durable") && !kind.supports(Durability.SYNC);
      if (List.of("queue", "short-scan", "scan-after-writes").contains(name) && !kind.ordered()) {
        assertThat(row.problem()).isEqualTo("the store does not order its keys");
        continue;
      }
      assertThat(row.problem())
          .as(name)
          .isEqualTo(refused ? "durability SYNC is not supported" : null);
      assertThat(row.get(Label.DURABILITY))
          .isEqualTo(name.startsWith("durable") ? "SYNC" : "BUFFERED");
      if (!refused && !name.startsWith("settle") && !name.equals("reopen")) {
        assertThat(row.get(Metric.RATE)).as(name).isPositive();
      }
    }
    // With so little data, compaction may finish before the first read.
    assertThat(rows)
        .map(row -> row.get(Label.WORKLOAD))
        .filteredOn(name -> !name.equals("get-while-compacting"))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(
                    "seqput put queue delete short-scan get-all-after-writes scan-after-writes get miss scan scan-reverse settle scan-settled scan-reverse-settled batch durable-1 durable-64 overwrite get-while-overwriting get-at-rest settle-overwritten reopen"
                        .split(" "))
                .filter(name -> kind.ordered() || !name.contains("reverse"))
                .toList());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyBenchmarkedStoreRunsAMixOfAllCallsThatItHas(ContenderKind kind) throws Exception {
    Map<Mix.Call, Integer> calls =
        Map.of(
            Mix.Call.PUT,
            40,
            Mix.Call.RMW,
            10,
            Mix.Call.INSERT,
            1,
            kind.ordered() ? Mix.Call.SCAN : Mix.Call.GET,
            49);
    Mix mix = new Mix(Row.MIXED, calls, Mix.Distribution.LATEST, 4, 0.1, 0);
    Dataset data = new GeneratedData(2_000, 16, new ValueSizes(24, 400), 7);
    List<Result> rows = new ArrayList<>();

    MixRun.run(
        new Trial(
            kind,
            plan(Durability.BUFFERED),
            data,
            mix,
            directory,
            Referee.ALONE,
            _ -> {},
            rows::add),
        mix);

    assertThat(rows.getFirst().problem()).isNull();
    assertThat(rows.getFirst().get(Metric.RATE)).isPositive();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyBenchmarkedStoreKeepsItsDataAfterReopening(ContenderKind kind) throws Exception {
    Dataset data = new GeneratedData(KEYS, 16, ValueSizes.of(200), 3);
    Permutation order = new Permutation(KEYS, 1);
    for (Durability durability : kind.durabilities().keySet()) {
      Path own = Files.createDirectory(directory.resolve(durability.name()));
      ContenderKind.Setup setup =
          new ContenderKind.Setup(own, durability, KEYS, 16, 200, 200, true);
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
                  version[0] = data.isValue(ordinal, 2, array, from, length) ? 2 : 1;
                  data.check(ordinal, 1, 2, array, from, length);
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
          long ordinal = data.ordinal(key, keyFrom, keyLength, 0);
          data.check(ordinal, 1, 2, value, from, length);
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
  void benchmarkReportsAnErrorForADurabilityLevelThatTheStoreLacks() throws Exception {
    ContenderKind chronicle =
        kinds().filter(kind -> kind.name().equals("chronicle")).findFirst().get();
    List<Result> rows = run(chronicle, Durability.SYNC);
    assertThat(rows)
        .isNotEmpty()
        .allMatch(row -> "durability SYNC is not supported".equals(row.problem()));
  }

  @Test
  void everyHardwareBaselineBenchmarkReportsAPositiveThroughput() throws Exception {
    List<Result> rows = new ArrayList<>();
    new Floors(
            plan(Durability.BUFFERED),
            new GeneratedData(KEYS, 16, ValueSizes.of(200), 7),
            directory,
            rows::add)
        .run();
    assertThat(rows)
        .map(row -> row.get(Label.WORKLOAD))
        .containsExactly("memory-copy", "crc32c", "pwrite", "map-read", "map-scan", "fsync");
    assertThat(rows).allMatch(row -> row.get(Metric.RATE) > 0);
  }
}
