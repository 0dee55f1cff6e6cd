package dev.quoin.kv.bench.torture;

import dev.quoin.kv.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/**
 * Simulates a range of seeds on several threads. Saves violations and progress in a directory, so
 * that an interrupted campaign resumes where it stopped. The seeds that had failed run again, and
 * so does a campaign that had finished.
 */
final class Campaign {
  private static final long PROGRESS_SECONDS = 5;

  /**
   * The nodes' logger, which is turned off because faults make it noisy. The strong reference keeps
   * the level from being lost to garbage collection.
   */
  private static final Logger NODES = Logger.getLogger("dev.quoin");

  private final LongFunction<Simulation.Outcome> simulation;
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
  private long finished;
  private long calls;
  private long faults;
  private int violations;

  Campaign(
      LongFunction<Simulation.Outcome> simulation,
      Supplier<List<String>> unreached,
      long first,
      long seeds,
      Path directory) {
    this.simulation = simulation;
    this.unreached = unreached;
    this.first = first;
    this.end = first + seeds;
    this.directory = directory;
    this.progressFile = directory.resolve("from-seed-" + first);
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
    long beganNanos = System.nanoTime();
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread worker = new Thread(() -> work(progress), "simulation-" + i);
      worker.setDaemon(true);
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      while (worker.isAlive()) {
        worker.join(TimeUnit.SECONDS.toMillis(PROGRESS_SECONDS));
        // Replaying its first seeds must not reset a longer campaign.
        if (saved <= end) {
          save();
        }
        progress.accept(summary(beganNanos));
      }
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
    out.println(summary(beganNanos));
    out.println(violations == 0 ? "no violation" : violations + " violations; see " + directory);
    out.flush();
    return violations == 0;
  }

  private void work(Consumer<String> progress) {
    for (long seed = take(); seed < end; seed = take()) {
      try {
        Simulation.Outcome outcome = simulation.apply(seed);
        count(outcome);
        advancePast(seed);
      } catch (RuntimeException | Error e) {
        recordViolation(seed, e, progress);
      }
    }
  }

  private synchronized long take() {
    Long retry = retries.pollFirst();
    if (retry != null) {
      return retry;
    }
    return nextUnclaimed < end ? nextUnclaimed++ : end;
  }

  private synchronized void count(Simulation.Outcome outcome) {
    finished++;
    calls += outcome.calls();
    faults += outcome.faults();
  }

  private synchronized void advancePast(long seed) {
    ahead.add(seed);
    while (ahead.remove(next)) {
      next++;
    }
  }

  private Path report(long seed) {
    return directory.resolve("seed-" + seed + ".txt");
  }

  private void recordViolation(long seed, Throwable violation, Consumer<String> progress) {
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
        "seed %s: found a violation; see %s; to replay it, run: kv torture --simulated --seed %s --seeds 1"
            .formatted(seed, report, seed));
    synchronized (this) {
      violations++;
      finished++;
    }
  }

  private synchronized void save() throws IOException {
    Files.writeString(progressFile, next + "\n");
  }

  private synchronized String summary(long beganNanos) {

    double minutes = (System.nanoTime() - beganNanos) / 60e9;
    return String.format(
        Locale.ROOT,
        "%d of %d seeds, %.0f per minute; %d calls, %d faults, %d violations",
        skipped + finished,
        end - first,
        finished / minutes,
        calls,
        faults,
        violations);
  }
}
