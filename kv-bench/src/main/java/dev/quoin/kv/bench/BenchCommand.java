package dev.quoin.kv.bench;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that measures: how it refuses options, and what its end says. */
public abstract class BenchCommand implements Callable<Integer> {
  /** Everything was measured. */
  protected static final int OK = 0;

  /** Something could not be measured. */
  protected static final int UNAVAILABLE = 3;

  /** Given by picocli before the command is called. */
  @Spec protected CommandSpec spec;

  /** Measures, prints, and returns whether everything could be measured. */
  @FunctionalInterface
  protected interface Measuring {
    /** Does it. */
    boolean run(PrintWriter out) throws IOException, InterruptedException;
  }

  /** Tells how far it is. */
  protected final void progress(String line) {
    spec.commandLine().getErr().println(line);
  }

  /** Measures and returns the exit code. */
  protected final int measure(Measuring measuring) throws InterruptedException {
    try {
      return measuring.run(spec.commandLine().getOut()) ? OK : UNAVAILABLE;
    } catch (IOException e) {
      progress("error: " + e.getMessage());
      return UNAVAILABLE;
    }
  }

  /** Returns what was asked for of what is known, each once; "all" stands for everything. */
  protected final List<String> some(String option, List<String> asked, List<String> known) {
    if (asked.equals(List.of("all"))) {
      return known;
    }
    check(
        !asked.isEmpty(),
        option + " is empty (expected: all or some of %s)",
        String.join(", ", known));
    for (String name : asked) {
      check(
          known.contains(name),
          option + ": %s (expected: all or some of " + String.join(", ", known) + ")",
          name);
    }
    return asked.stream().distinct().toList();
  }

  /** Refuses settings of nodes that are not written as {@code name=value}. */
  protected final void checkSettings(List<String> settings) {
    for (String each : settings) {
      check(each.matches("[a-z.-]+=.+"), "--set: %s (expected: name=value)", each);
    }
  }

  /** Refuses a heap that is not written as for {@code -Xmx}. */
  protected final void checkHeap(String heap) {
    check(heap.matches("[1-9]\\d*[kKmMgG]?"), "--heap: %s (expected: a size such as 512m)", heap);
  }

  /** Refuses a number that is out of its range. */
  protected final void within(String option, int value, int least, int most) {
    check(
        value >= least && value <= most,
        option + ": %s (expected: " + least + " to " + most + ")",
        value);
  }

  /** Returns the address that an option names. */
  protected final Endpoint endpoint(String option, String text, int usualPort) {
    try {
      return Endpoint.parse(text);
    } catch (KvException e) {
      throw usage(
          option + ": " + text + " (expected: host:port, such as localhost:" + usualPort + ")");
    }
  }

  /** Refuses a value; the message has a place for it. */
  protected final void check(boolean condition, String message, Object value) {
    if (!condition) {
      throw usage(String.format(Locale.ROOT, message, value));
    }
  }

  /** Returns what tells of a mistake in the options. */
  protected final ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
