package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class FailureHintsTest {
  /** Only the test below runs this class, because Surefire skips static nested classes. */
  @ExtendWith(FailureHints.class)
  static final class Failing {
    @Test
    void fixtureTestRecordsFourRandomSeedsAndThenFailsOnPurpose() {
      for (int seed = 1; seed <= 4; seed++) {
        FailureHints.recordSeed("seed " + seed);
      }
      throw new AssertionError("expected failure");
    }
  }

  @Test
  void failedTestReportsTheLastThreeRandomSeedsItUsed() {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(request().selectors(selectClass(Failing.class)).build(), listener);
    Throwable failure = listener.getSummary().getFailures().get(0).getException();
    assertThat(failure.getSuppressed())
        .extracting(Throwable::getMessage)
        .startsWith("seed 2", "seed 3", "seed 4");
  }
}
