package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.quoin.kv.examples.HeapEngineFactory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.StorageEngineTck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The example engine fails exactly the kit's durability tests. The kit starts child processes. */
@Tag("integration")
class HeapEngineTest {
  /** Surefire does not select static nested classes. */
  static class Kit extends StorageEngineTck {
    @Override
    protected StorageEngineFactory factory() {
      return new HeapEngineFactory();
    }
  }

  private static TestExecutionSummary run(PostDiscoveryFilter filter) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Kit.class))
                .filters(filter)
                .build(),
            listener);
    return listener.getSummary();
  }

  @Test
  void heapEnginePassesEveryTestThatIsNotAboutDurability() {
    TestExecutionSummary summary = run(TagFilter.excludeTags("durability"));
    assertThat(summary.getFailures())
        .map(
            failure -> failure.getTestIdentifier().getDisplayName() + ": " + failure.getException())
        .isEmpty();
    assertThat(summary.getTestsSucceededCount()).isGreaterThan(140);
  }

  @Test
  void heapEnginePassesNoDurabilityTest() {
    TestExecutionSummary summary = run(TagFilter.includeTags("durability"));
    assertThat(summary.getTestsFailedCount()).isPositive();
    assertThat(summary.getTestsSucceededCount()).as("tests that are tagged without need").isZero();
  }
}
