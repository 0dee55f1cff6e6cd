package dev.quoin.kv.tck.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Adds a failed test's seeds and the location of its output to its failure, because the build
 * writes that output to a file. JUnit registers this extension if autodetection is enabled.
 */
public final class FailureHints implements AfterEachCallback {
  /** The directory to which the build redirects output; empty if it goes to the console. */
  private static final String OUTPUT_DIRECTORY = "quoin.test.output";

  /** A test that draws a seed in every round fails in its last one. */
  private static final int MAX_SEEDS = 3;

  /** The latest seeds since the previous test ended. */
  @GuardedBy("itself")
  private static final Deque<String> SEEDS = new ArrayDeque<>();

  /** Records how to repeat a seed of the running test. Thread-safe. */
  public static void recordSeed(String hint) {
    synchronized (SEEDS) {
      SEEDS.add(hint);
      if (SEEDS.size() > MAX_SEEDS) {
        SEEDS.remove();
      }
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    List<String> hints;
    synchronized (SEEDS) {
      hints = new ArrayList<>(SEEDS);
      SEEDS.clear();
    }
    String directory = System.getProperty(OUTPUT_DIRECTORY, "");
    if (!directory.isEmpty()) {
      String test = context.getRequiredTestClass().getNestHost().getName();
      hints.add("any output is in " + directory + "/" + test + "-output.txt");
    }
    context
        .getExecutionException()
        .ifPresent(failure -> hints.forEach(hint -> failure.addSuppressed(new Hint(hint))));
  }

  /** A line that is printed with the stack trace of a failure. */
  private static final class Hint extends Exception {
    private static final long serialVersionUID = 1;

    Hint(String message) {
      super(message, null, false, false);
    }
  }
}
