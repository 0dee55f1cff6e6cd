package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.workload.Dataset;
import dev.quoin.kv.bench.workload.DumpData;
import dev.quoin.kv.bench.workload.GeneratedData;
import dev.quoin.kv.bench.workload.Mix;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.bench.workload.ValueSizes;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The work of one child process.
 *
 * @param name the contender
 * @param mix what the stage {@code MIX} runs
 */
record Job(
    Contenders contenders, String name, Source source, RunPlan plan, Stage stage, @Nullable Mix mix)
    implements Serializable {

  enum Stage {
    WORKLOADS,
    MIX,
    AGE,
    RECOVER,
    COLD
  }

  /** Where a child gets its data: from a converted dump, or else by generating it. */
  record Source(@Nullable String dump, long keys, int keyBytes, ValueSizes sizes)
      implements Serializable {
    int valueBytes() {
      return sizes.mean();
    }

    long bytes() {
      return keys * (keyBytes + valueBytes());
    }

    Dataset open(long seed) throws IOException {
      return dump != null
          ? DumpData.open(Path.of(dump))
          : new GeneratedData(keys, keyBytes, sizes, seed);
    }
  }

  Job at(Stage other) {
    return new Job(contenders, name, source, plan, other, mix);
  }

  Map<Label, Object> labels(Row row) {
    return row.labels(name, source.valueBytes(), plan.durability());
  }

  /** Returns the time that this is known to take at least. */
  double seconds() {
    return mix == null ? 0 : mix.seconds();
  }

  /** Returns the text that the progress shows. */
  String describe() {
    return "%s, %s B, %s%s"
        .formatted(
            name,
            source.sizes(),
            plan.durability(),
            mix == null
                ? ""
                : ", " + mix.row().text() + " on " + Scoreboard.threads(mix.threads()));
  }
}
