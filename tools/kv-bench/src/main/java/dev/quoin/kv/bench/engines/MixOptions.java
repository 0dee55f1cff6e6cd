package dev.quoin.kv.bench.engines;

import static java.util.Objects.requireNonNullElse;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.workload.Mix;
import dev.quoin.kv.bench.workload.Mix.Call;
import dev.quoin.kv.bench.workload.Mix.Distribution;
import dev.quoin.kv.bench.workload.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the workloads {@code mixed} and {@code a} to {@code f}. */
final class MixOptions {
  private static final Pattern SHARE = Pattern.compile("\\s*(\\w+)\\s*=\\s*(\\d{1,3})%?\\s*");
  private static final int MAX_THREADS = 10_000;
  private static final double MAX_SECONDS = 7 * 24 * 3_600;

  /** With fewer calls, a run could not show whether a store keeps up. */
  private static final int MIN_CALLS = 10;

  @Option(
      names = "--mix",
      split = ",",
      paramLabel = "CALL=PERCENT",
      description =
          "The calls of the mixed workload, such as get=90,put=10. They are get, put, insert, scan"
              + " and rmw (read-modify-write).")
  List<String> shares = List.of();

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description = "Share of gets in the mixed workload; the rest are puts (default: 80).")
  @Nullable Integer readPercent;

  @Option(
      names = "--distribution",
      paramLabel = "NAME",
      description =
          "How a mix chooses keys: uniform, zipfian or latest (default: uniform; a to f: as in YCSB).")
  @Nullable String distribution;

  @Option(
      names = "--threads",
      split = ",",
      description = "Numbers of threads in a mix. Each is a run of its own (default: 8).")
  List<Integer> threads = List.of(8);

  @Option(
      names = "--duration",
      converter = Quantities.InSeconds.class,
      description =
          "How long each store runs a mix in each round, such as 90s or 10m (default: 10s; quick:"
              + " 2s; for mixed without --mix, --distribution and --rate: --cap-seconds).")
  @Nullable Double seconds;

  @Option(
      names = "--rate",
      paramLabel = "CALLS",
      description =
          "Make this many calls per second in a mix, and count latency from when each was due"
              + " (default: as many as the store can take).")
  @Nullable Double rate;

  /** Returns whether the user has described a workload, which then runs alone by default. */
  boolean describesWorkload() {
    return !shares.isEmpty() || distribution != null || seconds != null || rate != null;
  }

  /** Returns the mixes among the workloads, once for each number of threads. */
  List<Mix> mixes(BenchCommand command, List<String> workloads, double defaultSeconds) {
    double duration = requireNonNullElse(seconds, defaultSeconds);
    command.check(
        seconds == null || (seconds >= 0.1 && seconds <= MAX_SECONDS),
        "--duration: %s s (expected: 0.1 s to 7 days)",
        duration);
    if (rate != null) {
      command.check(
          rate * duration >= MIN_CALLS && rate <= 1e9,
          "--rate: %s (expected: calls per second that add up to at least "
              + MIN_CALLS
              + " in --duration)",
          rate);
    }
    command.check(!threads.isEmpty(), "--threads: %s (expected: at least one number)", threads);
    for (int count : threads) {
      command.check(
          count >= 1 && count <= MAX_THREADS,
          "--threads: %s (expected: 1 to " + MAX_THREADS + ")",
          count);
    }
    Map<Call, Integer> own = percents(command);
    List<Mix> mixes = new ArrayList<>();
    for (Row row : Row.values()) {
      if (row.isMix() && row.isIn(workloads)) {
        for (int count : threads.stream().distinct().toList()) {
          mixes.add(
              new Mix(
                  row,
                  row == Row.MIXED ? own : Mix.percentsOf(row),
                  distribution == null
                      ? Mix.distributionOf(row)
                      : distribution(command, distribution),
                  count,
                  duration,
                  requireNonNullElse(rate, 0.0)));
        }
      }
    }
    command.check(
        shares.isEmpty() || Row.MIXED.isIn(workloads),
        "--mix describes the workload mixed, but --workloads has only %s",
        String.join(",", workloads));
    command.check(
        !describesWorkload() || !mixes.isEmpty(),
        "--distribution, --duration and --rate apply to mixed and a to f, but --workloads has only %s",
        String.join(",", workloads));
    return mixes;
  }

  private Map<Call, Integer> percents(BenchCommand command) {
    if (shares.isEmpty()) {
      int reads = requireNonNullElse(readPercent, 80);
      command.check(reads >= 0 && reads <= 100, "--reads: %s (expected: 0 to 100)", reads);
      return Map.of(Call.GET, reads, Call.PUT, 100 - reads);
    }
    String given = String.join(",", shares);
    command.check(readPercent == null, "--mix %s sets the share of gets; omit --reads", given);
    Map<Call, Integer> percents = new EnumMap<>(Call.class);
    for (String share : shares) {
      Matcher parts = SHARE.matcher(share);
      command.check(
          parts.matches(),
          "--mix: %s (expected: CALL=PERCENT in whole numbers, as in get=90)",
          share);
      Call call = constant(command, "--mix", Call.values(), parts.group(1));
      command.check(
          percents.put(call, Integer.valueOf(parts.group(2))) == null,
          "--mix names %s twice",
          call.text());
    }
    command.check(
        percents.values().stream().mapToInt(Integer::intValue).sum() == 100,
        "--mix: %s (expected: shares that add up to 100)",
        given);
    return percents;
  }

  private static Distribution distribution(BenchCommand command, String name) {
    return constant(command, "--distribution", Distribution.values(), name);
  }

  private static <E extends Enum<E>> E constant(
      BenchCommand command, String option, E[] constants, String name) {
    List<String> names =
        Arrays.stream(constants).map(each -> each.name().toLowerCase(Locale.ROOT)).toList();
    int index = names.indexOf(name.toLowerCase(Locale.ROOT));
    command.check(index >= 0, option + ": %s (expected: " + String.join(", ", names) + ")", name);
    return constants[index];
  }
}
