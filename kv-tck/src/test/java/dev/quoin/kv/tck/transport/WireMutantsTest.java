package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedMethod;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * The kit is run against wires that are broken on purpose. A mutant that survives is a rule that
 * nobody checks.
 */
@Tag("campaign")
class WireMutantsTest {
  private static final String TIMEOUT = "quoin.tck.patience";

  static List<WireMutant> mutants() {
    return Stream.of(MessageMutants.all(), CallMutants.all(), EndMutants.all(), PeerMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  /** Some defects show only when a call ends in the very moment in which it is carried out. */
  private static final int ATTEMPTS = 30;

  /** What never comes is not to be waited for as long as usual, once for every mutant. */
  @BeforeEach
  void beImpatient() {
    System.setProperty(TIMEOUT, "1");
  }

  @AfterEach
  void clean() {
    System.clearProperty(TIMEOUT);
    EndMutants.endLeaked();
    WireMutantSubject.current = WireMutant.Wire.SOUND;
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void kitDetectsEachDefectiveTransport(WireMutant mutant) {
    long failed = 0;
    for (int attempt = 0; failed == 0 && attempt < ATTEMPTS; attempt++) {
      TestExecutionSummary summary = run(mutant.wire(), List.of(selector(mutant)));
      assertThat(summary.getTestsFoundCount()).as("tests found").isPositive();
      failed = summary.getTestsFailedCount();
    }
    assertThat(failed)
        .as("survived: %s; %s did not notice", mutant.defect(), mutant.test())
        .isPositive();
  }

  /** What mutants are wrapped in, without the defect: nothing may be wrong with it. */
  @Test
  void kitPassesAForwardingTransportWithoutDefects() {
    System.clearProperty(TIMEOUT);
    WireMutant.Wire healthy =
        new WireMutant.Wire(Forwarding.Server::new, Forwarding.Client::new, Forwarding.Peers::new);
    List<DiscoverySelector> selectors =
        mutants().stream().map(WireMutantsTest::selector).distinct().toList();
    assertThat(run(healthy, selectors).getFailures()).isEmpty();
  }

  private static TestExecutionSummary run(WireMutant.Wire wire, List<DiscoverySelector> selectors) {
    WireMutantSubject.current = wire;
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectors).build(), listener);
    return listener.getSummary();
  }

  /** Selects the one test that must notice. */
  private static DiscoverySelector selector(WireMutant mutant) {
    Method test =
        Arrays.stream(mutant.suite().getSuperclass().getDeclaredMethods())
            .filter(method -> method.getName().equals(mutant.test()))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no test " + mutant.test()));
    return selectNestedMethod(List.of(WireMutantSubject.class), mutant.suite(), test);
  }
}
