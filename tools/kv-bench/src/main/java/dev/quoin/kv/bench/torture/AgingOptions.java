package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.tck.aging.Activity;
import dev.quoin.kv.tck.aging.AgingRun;
import dev.quoin.kv.tck.aging.AgingWorkload;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code kv torture --aging}. */
final class AgingOptions {
  static final List<String> WORKLOADS = Stream.of(Activity.values()).map(Activity::label).toList();

  @Option(
      names = "--cluster",
      description = "With --aging: use three node processes instead of an embedded store.")
  boolean cluster;

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      description =
          "With --aging: any of queue, expiring-queue, expiries, renewals, overwrites, locks and keyspaces (default: all).")
  List<String> workloads = WORKLOADS;

  @Option(
      names = "--keys",
      description =
          "With --aging: number of steps, each of which creates and deletes a key in every queue (default: 10000000; 1000000 with --cluster).")
  @Nullable Long keys;

  @Option(names = "--live", description = "With --aging: live keys per workload (default: 1000).")
  int live = 1000;

  @Option(
      names = "--unchanging-mib",
      converter = Quantities.InMib.class,
      description = "With --aging: MiB of values that are written once (default: 100).")
  int unchangingMib = 100;

  @Option(
      names = "--writers",
      description = "With --aging: number of writing threads (default: 1; 64 with --cluster).")
  @Nullable Integer writers;

  @Option(
      names = "--pause-millis",
      converter = Quantities.InMillis.class,
      description = "With --aging: pause before each measurement (default: 5000).")
  int pauseMillis = 5000;

  @Option(
      names = "--kill-after",
      split = ",",
      paramLabel = "ROUND",
      description = "With --aging: rounds, from 1 to 10, that end with kill -9 (default: 1,8,10).")
  List<Integer> killAfter = AgingRun.DEFAULT_CRASHES;

  long steps() {
    return Objects.requireNonNullElse(keys, cluster ? 1_000_000L : 10_000_000L);
  }

  int threads() {
    return Objects.requireNonNullElse(writers, cluster ? 64 : 1);
  }

  AgingWorkload.Shape shape() {
    return new AgingWorkload.Shape(
        workloads.stream().distinct().map(Activity::of).toList(), unchangingMib << 10, live);
  }

  /** Returns the arguments that pass the workload on to a child process. */
  List<String> arguments() {
    return List.of(
        "--workloads=" + String.join(",", workloads),
        "--live=" + live,
        "--unchanging-mib=" + unchangingMib,
        "--writers=" + threads(),
        "--pause-millis=" + pauseMillis);
  }
}
