package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.DiscoverySelector;

/** Runs the storage kit on defective engines. A surviving mutant reveals an untested rule. */
@Tag("campaign")
@Tag("mutants")
class MutantsTest {
  /** Some defects appear only under a particular thread interleaving. */
  private static final int ATTEMPTS = 10;

  static List<Mutant> mutants() {
    return Stream.of(
            ReadMutants.all(), WriteMutants.all(), LifecycleMutants.all(), DeviceMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  @AfterEach
  void reset() throws IOException {
    LifecycleMutants.closeLeaked();
    MutantSubject.current = Mutant.reference();
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void conformanceKitDetectsEachDefectiveEngine(Mutant mutant) {
    MutantSubject.current = mutant.factory();
    assertThat(KitRunner.failsWithin(ATTEMPTS, selector(mutant)))
        .as("%s detects the defect: %s", mutant.test(), mutant.defect())
        .isTrue();
  }

  @Test
  void conformanceKitPassesAnEngineWithoutDefects() {
    MutantSubject.current =
        Mutant.of("none", MutantSubject.class, "", ForwardingEngine::new).factory();
    List<DiscoverySelector> selectors =
        mutants().stream().map(MutantsTest::selector).distinct().toList();
    assertThat(KitRunner.run(selectors).getFailures()).isEmpty();
  }

  @Test
  void crashTestSuiteDetectsAnEngineThatLosesWritesBufferedInMemory() {
    // A run loses no data if each of its crashes happens to follow a sync.
    assertThat(KitRunner.failsWithin(4, selectClass(CrashMutantSubject.class)))
        .as("CrashTck detects the lost writes")
        .isTrue();
  }

  private static DiscoverySelector selector(Mutant mutant) {
    return KitRunner.select(MutantSubject.class, mutant.suite(), mutant.test());
  }
}
