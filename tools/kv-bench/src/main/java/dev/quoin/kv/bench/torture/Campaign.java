package dev.quoin.kv.bench.torture;

import dev.quoin.kv.simulation.scenario.Simulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a range of seeds on several threads, each seed in one scenario. Saves violations and
 * progress in a directory, so that an interrupted campaign resumes where it stopped. The seeds that
 * had failed run again, and so does a campaign that had finished.
 */
final class Campaign {
  private static final long PROGRESS_SECONDS = 5;

  /**
   * The nodes' logger, which is turned off because faults make it noisy. The strong reference keeps
   * the level from being lost to garbage collection.
   */
  private static final Logger NODES = Logger.getLogger("dev.quoin");

  /** Runs one seed of a scenario, and throws for a violation. */
  interface Simulator {
    Simulation.Outcome run(String scenario, long seed);
  }

  /**
   * Which seeds run.
   *
   * @param end the seed after the last, or {@link Long#MAX_VALUE} if only the time limits them
   * @param time how long seeds start. After that, each scenario still gets one, and those that had
   *     failed still run again
   */
  record Limits(long first, long end, @Nullable Duration time) {}

  private final Simulator simulation;
  private final Rotation rotation;
  private final @Nullable Duration time;
  private final String replayCommand;
  private final Tally tally;
  private final Set<String> started = new HashSet<>();
  private final Supplier<List<String>> unreached;
  private final long first;
  private final long end;
  private final Path directory;
  private final Path progressFile;

  /** The finished seeds above {@link #next}. */
  private final TreeSet<Long> ahead = new TreeSet<>();

  /** The lowest seed that has not finished. */
  private long next;

  /** The seeds that failed before this campaign was resumed, and have not started again. */
  private final TreeSet<Long> retries = new TreeSet<>();

  private long nextUnclaimed;
  private long skipped;
  private long beganNanos;

  /** Creates a campaign. {@code replayCommand} lacks only the scenario and the seed. */
  Campaign(
      Simulator simulation,
      Supplier<List<String>> unreached,
      Rotation rotation,
      Limits limits,
      String replayCommand,
      Path directory) {
    this.simulation = simulation;
    this.unreached = unreached;
    this.rotation = rotation;
    this.first = limits.first();
    this.end = limits.end();
    this.time = limits.time();
    this.replayCommand = replayCommand;
    this.tally = new Tally(rotation.scenarios());
    this.directory = directory;
    this.progressFile = directory.resolve("from-seed-" + first + rotation.suffix());
  }

  /** Runs all seeds, prints a summary, and returns whether there were no violations. */
  boolean run(int threads, PrintWriter out, Consumer<String> progress)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    NODES.setLevel(Level.OFF);
    long saved =
        Files.exists(progressFile) ? Long.parseLong(Files.readString(progressFile).strip()) : first;
    next = saved < end ? saved : first;
    nextUnclaimed = next;
    LongStream.range(first, next).filter(seed -> Files.exists(report(seed))).forEach(retries::add);
    skipped = next - first - retries.size();
    if (next > first) {
      progress.accept("resuming from seed " + next + ", saved in " + progressFile);
    }
    beganNanos = System.nanoTime();
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread worker = new Thread(() -> work(progress), "simulation-" + i);
      worker.setDaemon(true);
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      // A worker may have ended already, and its seeds must still be saved.
      do {
        worker.join(TimeUnit.SECONDS.toMillis(PROGRESS_SECONDS));
        // Replaying its first seeds must not reset a longer campaign.
        if (saved <= end) {
          save();
        }
        progress.accept(summary());
      } while (worker.isAlive());
    }
    List<String> gaps = unreached.get();
    Path gapsFile = Files.write(directory.resolve("unreached.txt"), gaps);
    if (!gaps.isEmpty()) {
      progress.accept(
          "the commands and results that never occurred in this run are listed in " + gapsFile);
    }
    if (skipped > 0) {
      out.printf(
          "%s of the seeds passed in an earlier run; to repeat them, delete %s%n",
          skipped, progressFile);
    }
    tally.print(out);
    out.println(summary());
    int violations = tally.violations();
    out.println(violations == 0 ? "no violation" : violations + " violations; see " + directory);
    out.flush();
    return violations == 0;
  }

  private void work(Consumer<String> progress) {
    for (long seed = take(); seed < end; seed = take()) {
      String scenario = rotation.scenarioOf(seed);
      long began = System.nanoTime();
      try {
        Simulation.Outcome outcome = simulation.run(scenario, seed);
        tally.passed(scenario, System.nanoTime() - began, outcome);
        advancePast(seed);
      } catch (RuntimeException | Error e) {
        String replay =
            "%s --scenario %s --seed %s --seeds 1".formatted(replayCommand, scenario, seed);
        tally.failed(scenario, System.nanoTime() - began, replay);
        recordViolation(seed, e, replay, progress);
      }
    }
  }

  /** Returns the next seed, or {@link #end} if there is none or the time is over. */
  private synchronized long take() {
    boolean isLate = time != null && System.nanoTime() - beganNanos > time.toNanos();
    if (isLate && retries.isEmpty() && started.containsAll(rotation.scenarios())) {
      return end;
    }
    Long retry = retries.pollFirst();
    long seed = retry != null ? retry : nextUnclaimed < end ? nextUnclaimed++ : end;
    started.add(rotation.scenarioOf(seed));
    return seed;
  }

  private synchronized void advancePast(long seed) {
    ahead.add(seed);
    while (ahead.remove(next)) {
      next++;
    }
  }

  private Path report(long seed) {
    return directory.resolve("seed-" + seed + rotation.suffix() + ".txt");
  }

  private void recordViolation(
      long seed, Throwable violation, String replay, Consumer<String> progress) {
    Path report = report(seed);
    StringWriter trace = new StringWriter();
    violation.printStackTrace(new PrintWriter(trace));
    try {
      Files.writeString(report, trace.toString());
      // Only the report makes a resumed campaign run this seed again.
      advancePast(seed);
    } catch (IOException e) {
      progress.accept("error: cannot write " + report + ": " + e);
    }
    progress.accept(
        "seed %s: found a violation; see %s; to replay it, run: %s"
            .formatted(seed, report, replay));
  }

  private synchronized void save() throws IOException {
    Files.writeString(progressFile, next + "\n");
  }

  private synchronized String summary() {
    double minutes = (System.nanoTime() - beganNanos) / 60e9;
    return String.format(
        Locale.ROOT,
        "%d%s seeds, %.0f per minute; %s",
        skipped + tally.runs(),
        end == Long.MAX_VALUE ? "" : " of " + (end - first),
        tally.runs() / minutes,
        tally.totals());
  }
}
