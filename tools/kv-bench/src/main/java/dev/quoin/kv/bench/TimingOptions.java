package dev.quoin.kv.bench;

import picocli.CommandLine.Option;

/**
 * The options of cluster benchmarks that run in rounds. Round 0 is the burn-in, which warms up the
 * nodes' JIT compilers and is not reported.
 */
public final class TimingOptions {
  @Option(
      names = "--seconds",
      converter = Quantities.InSeconds.class,
      description = "Measurement time of each load, in seconds (default: 10).")
  double seconds = 10;

  @Option(
      names = "--warmup",
      converter = Quantities.InSeconds.class,
      description = "Warm-up time before each measurement, in seconds (default: 2).")
  double warmup = 2;

  @Option(
      names = "--burn-in",
      converter = Quantities.InSeconds.class,
      description =
          "Seconds to run each load before the first round. New nodes spend a minute or two on JIT"
              + " compilation (default: ${DEFAULT-VALUE}).")
  double burnIn;

  @Option(names = "--repeats", description = "Number of interleaved rounds (default: 3).")
  int repeats = 3;

  /** Creates the options with the command's default for {@code --burn-in}. */
  public TimingOptions(double burnIn) {
    this.burnIn = burnIn;
  }

  public void validate(BenchCommand command) {
    command.check(
        seconds > 0 && seconds <= 3600, "--seconds: %s (expected: > 0, <= 3600)", seconds);
    command.check(warmup >= 0 && warmup <= 3600, "--warmup: %s (expected: 0 to 3600)", warmup);
    command.check(burnIn >= 0 && burnIn <= 3600, "--burn-in: %s (expected: 0 to 3600)", burnIn);
    command.checkRange("--repeats", repeats, 1, 1_000);
  }

  /** Returns the number of rounds after the burn-in. */
  public int rounds() {
    return repeats;
  }

  /** Returns how long each load runs in a round, excluding its warm-up. */
  public double seconds(int round) {
    return round == 0 ? burnIn : seconds;
  }

  public double warmupSeconds() {
    return warmup;
  }

  /** Describes the schedule for the report header. */
  public String describe() {
    return "medians of %s interleaved rounds; %s s per load after %s s of warm-up; burn-in %s s"
        .formatted(repeats, seconds, warmup, burnIn);
  }
}
