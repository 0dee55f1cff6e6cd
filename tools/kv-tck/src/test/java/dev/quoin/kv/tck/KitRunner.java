package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedMethod;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs selected tests of a kit from within another test. */
public final class KitRunner {
  private KitRunner() {}

  /** Selects a test, with any parameters, of a nested suite that {@code subject} inherits. */
  public static DiscoverySelector select(Class<?> subject, Class<?> suite, String test) {
    Method method =
        Arrays.stream(suite.getSuperclass().getDeclaredMethods())
            .filter(each -> each.getName().equals(test))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no test " + test));
    return selectNestedMethod(List.of(subject), suite, method);
  }

  /** Runs the selected tests once. */
  public static TestExecutionSummary run(List<DiscoverySelector> selectors) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectors).build(), listener);
    return listener.getSummary();
  }

  /** Repeats the selected tests until one fails, and returns false if all attempts pass. */
  public static boolean failsWithin(int attempts, DiscoverySelector selector) {
    for (int attempt = 0; attempt < attempts; attempt++) {
      TestExecutionSummary summary = run(List.of(selector));
      assertThat(summary.getTestsFoundCount()).as("tests found").isPositive();
      if (summary.getTestsFailedCount() > 0) {
        return true;
      }
    }
    return false;
  }
}
