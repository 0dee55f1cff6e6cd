package dev.quoin.kv.bench.torture;

import dev.quoin.kv.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Simulates a range of seeds on several threads. Saves violations and progress in a directory, so
 * that an interrupted campaign resumes where it stopped.
 */
final class Campaign {
  private static final long PROGRESS_SECONDS = 5;

  /**
   * The nodes' logger, which is turned off because faults make it noisy. The strong reference keeps
   * the level from being lost to garbage collection.
   */
  private static final Logger NODES = Logger.getLogger("dev.quoin");

  private final Simulation simulation;
  private final long first;
  private final long end;
  private final Path directory;
  private final Path progressFile;

  /** The finished seeds above {@link #next}. */
  private final TreeSet<Long> ahead = new TreeSet<>();

  /** The lowest seed that has not finished. */
  private long next;

  private long nextUnclaimed;
  private long calls;
  private long faults;
  private int violations;

  Campaign(Simulation simulation, long first, long seeds, Path directory) {
    this.simulation = simulation;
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
    next =
        Files.exists(progressFile) ? Long.parseLong(Files.readString(progressFile).strip()) : first;
    nextUnclaimed = next;
    long begun = next;
    if (begun > first) {
      progress.accept("resuming from seed " + begun + ", saved in " + progressFile);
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
        save();
        progress.accept(summary(begun, beganNanos));
      }
    }
    out.println(summary(begun, beganNanos));
    out.println(violations == 0 ? "no violation" : violations + " violations; see " + directory);
    out.flush();
    return violations == 0;
  }

  private void work(Consumer<String> progress) {
    for (long seed = take(); seed < end; seed = take()) {
      try {
        Simulation.Outcome outcome = simulation.run(seed);
        done(seed, outcome.calls(), outcome.faults());
      } catch (AssertionError e) {
        recordViolation(seed, e, progress);
      }
    }
  }

  private synchronized long take() {
    return nextUnclaimed < end ? nextUnclaimed++ : end;
  }

  private synchronized void done(long seed, int seedCalls, int seedFaults) {
    calls += seedCalls;
    faults += seedFaults;
    ahead.add(seed);
    while (ahead.remove(next)) {
      next++;
    }
  }

  private void recordViolation(long seed, AssertionError violation, Consumer<String> progress) {
    Path report = directory.resolve("seed-" + seed + ".txt");
    try {
      Files.writeString(report, violation.getMessage() + "\n");
    } catch (IOException e) {
      progress.accept("error: cannot write " + report + ": " + e);
    }
    progress.accept(
        "seed %s: found a violation; see %s; to replay it, run: kv torture --simulated --seed %s --seeds 1"
            .formatted(seed, report, seed));
    synchronized (this) {
      violations++;
    }
    done(seed, 0, 0);
  }

  private synchronized void save() throws IOException {
    Files.writeString(progressFile, next + "\n");
  }

  private synchronized String summary(long begun, long beganNanos) {
    long seeds = next - begun + ahead.size();
    double minutes = (System.nanoTime() - beganNanos) / 60e9;
    return String.format(
        Locale.ROOT,
        "%d of %d seeds, %.0f per minute; %d calls, %d faults, %d violations",
        next - first + ahead.size(),
        end - first,
        seeds / minutes,
        calls,
        faults,
        violations);
  }
}
