package dev.quoin.kv.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdStoreTest {
  @TempDir Path directory;

  @Test
  void reportsEachWorkload() throws Exception {
    ContenderKind mmap = Contenders.defaults().all().get("mmap");
    RunPlan plan = new RunPlan(Durability.BUFFERED, List.of("cold"), 0, 0.005, 0, 7);
    List<Result> rows = new ArrayList<>();

    ColdStore.run(
        new Trial(
            mmap,
            plan,
            new GeneratedData(500, 16, ValueSizes.of(200), 7),
            null,
            directory,
            Referee.ALONE,
            _ -> {},
            rows::add));

    assertThat(rows)
        .allSatisfy(row -> assertThat(row.get(Metric.RATE)).isPositive())
        .map(row -> row.get(Label.WORKLOAD))
        .containsExactly("cold-get", "cold-skewed-get", "cold-overwrite", "cold-scan");
  }
}
