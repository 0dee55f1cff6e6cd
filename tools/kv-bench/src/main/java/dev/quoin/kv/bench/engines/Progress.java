package dev.quoin.kv.bench.engines;

import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Shows what is running and estimates the time left: in one line of a terminal, or else in a line
 * for each process and for each half minute.
 */
final class Progress {
  private static final long LINE_NANOS = Duration.ofSeconds(30).toNanos();

  /** The time that a job is assumed to need beside its duration, until one has ended. */
  private static final double FIRST_GUESS_SECONDS = 10;

  private final Terminal terminal;
  private final Consumer<String> lines;
  private final Clock clock;
  private final long start;
  private final double limitSeconds;
  private int jobsLeft;
  private double knownSecondsLeft;
  private int jobsDone;
  private double knownSecondsDone;
  private double endSeconds;
  private long lastLine;
  private String text = "";

  /** Creates the progress of a run that has {@code rounds} times these jobs, or ends at a limit. */
  Progress(
      Terminal terminal,
      Consumer<String> lines,
      Clock clock,
      List<Job> jobs,
      int rounds,
      double limitSeconds) {
    this.terminal = terminal;
    this.lines = lines;
    this.clock = clock;
    this.start = clock.nanos();
    this.lastLine = start;
    this.limitSeconds = limitSeconds;
    this.jobsLeft = rounds * jobs.size();
    this.knownSecondsLeft = rounds * secondsOf(jobs);
    this.endSeconds = knownSecondsLeft + jobsLeft * FIRST_GUESS_SECONDS;
  }

  private static double secondsOf(List<Job> jobs) {
    return jobs.stream().mapToDouble(Job::seconds).sum();
  }

  double elapsedSeconds() {
    return (clock.nanos() - start) / 1e9;
  }

  /** Announces a process. */
  synchronized void begin(String job) {
    text = job;
    if (!terminal.errIsTerminal()) {
      print();
    }
  }

  synchronized void step(String step) {
    text = step;
    tick();
  }

  /** Prints a line that stays. */
  synchronized void warn(String warning) {
    terminal.showStatus("");
    lines.accept("warning: " + warning);
  }

  /** Refreshes the time left. Call this about once a second. */
  synchronized void tick() {
    if (text.isEmpty()) {
      return;
    }
    if (terminal.errIsTerminal()) {
      terminal.showStatus(timeLeft() + "; " + text);
    } else if (clock.nanos() - lastLine >= LINE_NANOS) {
      print();
    }
  }

  private void print() {
    lastLine = clock.nanos();
    lines.accept(text + "; " + timeLeft());
  }

  /** Records that jobs have ended, and that others will not run. */
  synchronized void finish(List<Job> ended, List<Job> skipped) {
    jobsDone += ended.size();
    jobsLeft -= ended.size() + skipped.size();
    knownSecondsDone += secondsOf(ended);
    knownSecondsLeft -= secondsOf(ended) + secondsOf(skipped);
    if (jobsDone > 0) {
      double beside = Math.max(0, elapsedSeconds() - knownSecondsDone) / jobsDone;
      endSeconds = elapsedSeconds() + knownSecondsLeft + jobsLeft * beside;
    }
  }

  synchronized void end() {
    text = "";
    terminal.showStatus("");
  }

  private String timeLeft() {
    double seconds = Math.max(5, Math.min(endSeconds, limitSeconds) - elapsedSeconds());
    return seconds < 100
        ? "about " + 5 * Math.round(seconds / 5) + " s left"
        : "about " + Math.round(seconds / 60) + " min left";
  }
}
