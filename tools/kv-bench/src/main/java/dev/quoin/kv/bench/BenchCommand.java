package dev.quoin.kv.bench;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.BenchContribution;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Base class of the benchmark commands: option validation, progress output and exit codes.
 *
 * <p>Each command is its own service provider, so subclasses must be public and listed in {@code
 * META-INF/services}.
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class BenchCommand implements Callable<Integer>, BenchContribution {
  /** The exit code of a benchmark that ran to completion. */
  protected static final int OK = 0;

  /** The exit code of a benchmark that could not take all of its measurements. */
  protected static final int UNAVAILABLE = 3;

  /** Injected by picocli before the command is called. */
  @Spec protected CommandSpec spec;

  /** The body of a benchmark command. */
  @FunctionalInterface
  protected interface Benchmark {
    /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
    boolean run(PrintWriter out) throws IOException, InterruptedException;
  }

  @Override
  public final Object command() {
    return this;
  }

  /** Prints a progress line to standard error. */
  protected final void progress(String line) {
    spec.commandLine().getErr().println(line);
  }

  /** Runs a benchmark and returns the exit code. */
  protected final int measure(Benchmark benchmark) throws InterruptedException {
    try {
      return benchmark.run(spec.commandLine().getOut()) ? OK : UNAVAILABLE;
    } catch (IOException e) {
      progress("error: " + e.getMessage());
      return UNAVAILABLE;
    }
  }

  /** Returns the value of an option if the user has given it, and otherwise another default. */
  protected final <T> T givenOr(String option, T value, T otherwise) {
    return spec.commandLine().getParseResult().hasMatchedOption(option) ? value : otherwise;
  }

  /** Validates a list option and returns its distinct values, or every known value for "all". */
  protected final List<String> select(String option, List<String> requested, List<String> known) {
    if (requested.equals(List.of("all"))) {
      return known;
    }
    check(
        !requested.isEmpty(),
        option + " is empty (expected: all or some of %s)",
        String.join(", ", known));
    for (String name : requested) {
      check(
          known.contains(name),
          option + ": %s (expected: all or some of " + String.join(", ", known) + ")",
          name);
    }
    return requested.stream().distinct().toList();
  }

  /** Throws a usage error unless every node setting has the form {@code name=value}. */
  public final void checkSettings(List<String> settings) {
    for (String each : settings) {
      check(each.matches("[a-z.-]+=.+"), "--set: %s (expected: name=value)", each);
    }
  }

  /** Throws a usage error unless the heap size is valid for {@code -Xmx}. */
  protected final void checkHeap(String heap) {
    check(heap.matches("[1-9]\\d*[kKmMgG]?"), "--heap: %s (expected: a size such as 512m)", heap);
  }

  /** Throws a usage error if the value is outside the inclusive range. */
  protected final void checkRange(String option, int value, int min, int max) {
    check(
        value >= min && value <= max,
        option + ": %s (expected: " + min + " to " + max + ")",
        value);
  }

  /** Parses the value of an option as {@code host:port}, or throws a usage error. */
  protected final Endpoint endpoint(String option, String text, int examplePort) {
    try {
      return Endpoint.parse(text);
    } catch (KvException e) {
      throw usage(
          option + ": " + text + " (expected: host:port, such as localhost:" + examplePort + ")");
    }
  }

  /**
   * Throws a usage error if the condition is false. The message is a format string for the value.
   */
  public final void check(boolean condition, String message, Object value) {
    if (!condition) {
      throw usage(String.format(Locale.ROOT, message, value));
    }
  }

  /** Returns an exception that picocli reports as a usage error. */
  protected final ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
