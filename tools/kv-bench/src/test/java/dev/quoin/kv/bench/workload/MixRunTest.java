package dev.quoin.kv.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.workload.Mix.Call;
import dev.quoin.kv.bench.workload.Mix.Distribution;
import dev.quoin.kv.spi.storage.Durability;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
class MixRunTest {
  private static final int KEY_BYTES = 16;
  private static final Map<Call, Integer> ALL_CALLS =
      Map.of(Call.GET, 20, Call.PUT, 20, Call.INSERT, 20, Call.SCAN, 20, Call.RMW, 20);

  @TempDir Path directory;

  private final ContenderKind mmap = Contenders.defaults().all().get("mmap");
  private Dataset data = new GeneratedData(500, KEY_BYTES, new ValueSizes(24, 300), 7);

  /** Sees each call of a store before it is made, and returns whether to make it. */
  private interface Interceptor {
    boolean before(String method, @Nullable Object[] arguments) throws Exception;
  }

  private ContenderKind intercepted(Interceptor interceptor) {
    return new ContenderKind(
        "mine",
        mmap.role(),
        true,
        mmap.durabilities(),
        mmap.settings(),
        setup -> {
          Contender store = mmap.opener().open(setup);
          if (setup.directory().endsWith("probe")) {
            return store;
          }
          return (Contender)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {Contender.class},
                  (_, method, arguments) ->
                      interceptor.before(method.getName(), arguments)
                          ? method.invoke(store, arguments)
                          : null);
        });
  }

  /** Returns the result of a mix, followed by its timeline. */
  private List<Result> run(ContenderKind kind, Mix mix) throws Exception {
    RunPlan plan = new RunPlan(Durability.BUFFERED, List.of(mix.row().text()), 0, 0.1, 0, 7);
    List<Result> rows = new ArrayList<>();
    MixRun.run(new Trial(kind, plan, data, mix, directory, Referee.ALONE, _ -> {}, rows::add), mix);
    return rows;
  }

  private static Mix ycsb(Row row) {
    return new Mix(row, Mix.percentsOf(row), Mix.distributionOf(row), 3, 0.1, 0);
  }

  @ParameterizedTest
  @EnumSource(names = {"A", "B", "C", "D", "E", "F"})
  void ycsbWorkloadReportsReadsAndWritesApart(Row row) throws Exception {
    List<Result> rows = run(mmap, ycsb(row));

    Result result = rows.getFirst();
    assertThat(result.problem()).isNull();
    assertThat(result.get(Label.WORKLOAD)).isEqualTo(row.text());
    assertThat(result.metrics())
        .containsKeys(Metric.RATE, Metric.READ_P999, Metric.DISK, Metric.HEAP)
        .matches(metrics -> metrics.containsKey(Metric.WRITE_MAX) == (row != Row.C));
    assertThat(rows.subList(1, rows.size())).hasSize(10).allMatch(p -> p.get(Metric.ELAPSED) > 0);
  }

  @ParameterizedTest
  @EnumSource
  void racingCallsOfAllKindsAreVerifiedOnADumpWhoseKeysArePrefixesOfEachOther(
      Distribution distribution) throws Exception {
    String entries =
        IntStream.range(0, 200)
            .mapToObj(i -> "k" + i + "\tvalue " + i + "\n")
            .collect(Collectors.joining());
    Path converted = directory.resolve("dump");
    DumpData.convert(
        Files.writeString(directory.resolve("in.tsv"), entries), null, 200, converted, _ -> {});
    data = DumpData.open(converted);

    Result result = run(mmap, new Mix(Row.MIXED, ALL_CALLS, distribution, 4, 0.2, 0)).getFirst();

    assertThat(result.problem()).isNull();
    assertThat(result.get(Metric.MEASURED)).isPositive();
  }

  @Test
  void storeThatIgnoresLaterOverwritesFails() throws Exception {
    AtomicInteger puts = new AtomicInteger();
    ContenderKind kind =
        intercepted((method, _) -> !method.equals("put") || puts.incrementAndGet() < 1_500);
    Mix mix = new Mix(Row.MIXED, Map.of(Call.PUT, 100), Distribution.UNIFORM, 1, 1, 0);

    assertThat(run(kind, mix)).singleElement().matches(row -> row.problem().contains("stale"));
  }

  @Test
  void storeThatDropsInsertsFails() throws Exception {
    ContenderKind kind = intercepted((method, _) -> !method.equals("put"));
    Mix mix = new Mix(Row.MIXED, Map.of(Call.INSERT, 100), Distribution.UNIFORM, 2, 0.1, 0);

    assertThat(run(kind, mix)).singleElement().matches(row -> row.problem().contains("no value"));
  }

  @Test
  void storeThatHidesInsertsFromScansFails() throws Exception {
    ContenderKind kind =
        intercepted((method, arguments) -> {
          if (method.equals("scan") && arguments[2] instanceof Contender.EntrySink sink) {
            int[] left = {(Integer) arguments[1]};
            arguments[1] = 100_000;
            arguments[2] =
                (Contender.EntrySink)
                    (key, keyOffset, keyLength, value, offset, length) -> {
                      if (keyLength == KEY_BYTES && left[0]-- > 0) {
                        sink.entry(key, keyOffset, keyLength, value, offset, length);
                      }
                    };
          }
          return true;
        });
    Mix mix = new Mix(Row.MIXED, ALL_CALLS, Distribution.UNIFORM, 1, 60, 0);

    assertThat(run(kind, mix)).singleElement().matches(row -> row.problem().contains("skipped"));
  }

  @Test
  void stallAtAFixedRateCountsForEveryCallThatWasDueMeanwhile() throws Exception {
    AtomicInteger puts = new AtomicInteger();
    ContenderKind kind =
        intercepted((method, _) -> {
          if (method.equals("put") && puts.incrementAndGet() == 1_000) {
            Thread.sleep(500);
          }
          return true;
        });

    List<Result> rows =
        run(kind, new Mix(Row.MIXED, Map.of(Call.PUT, 100), Distribution.UNIFORM, 1, 4, 1_000));

    assertThat(rows.getFirst().get(Metric.RATE)).isCloseTo(1_000, withinPercentage(20));
    assertThat(rows.getFirst().get(Metric.WRITE_P99)).isGreaterThan(400_000);
    assertThat(rows.subList(1, rows.size()))
        .anyMatch(point -> point.get(Metric.RATE) == 0)
        .anyMatch(point -> point.get(Metric.P99) > 400_000)
        .anyMatch(point -> point.get(Metric.P99) < 100_000);
  }

  @Test
  void storeThatFallsBehindAFixedRateGetsNoFigures() throws Exception {
    Mix mix = new Mix(Row.MIXED, Map.of(Call.PUT, 100), Distribution.UNIFORM, 2, 0.1, 1e9);

    assertThat(run(mmap, mix))
        .singleElement()
        .matches(row -> row.problem().contains("fell behind the 1000000000 calls per second"))
        .satisfies(row -> assertThat(row.metrics()).containsOnlyKeys(Metric.BEHIND));
  }
}
