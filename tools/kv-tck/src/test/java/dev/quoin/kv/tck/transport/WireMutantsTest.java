package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.KitRunner;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.DiscoverySelector;

/** Runs the transport kit on defective transports. A surviving mutant reveals an untested rule. */
@Tag("campaign")
@Tag("mutants")
class WireMutantsTest {
  private static final String TIMEOUT = "quoin.tck.patience";

  static List<WireMutant> mutants() {
    return Stream.of(
            MessageMutants.all(), CallMutants.all(), ConnectionMutants.all(), PeerMutants.all())
        .flatMap(List::stream)
        .toList();
  }

  /** Some defects appear only if a call ends while the server is handling it. */
  private static final int ATTEMPTS = 30;

  /** Many mutants are detected by a timeout, so the default would make this test slow. */
  @BeforeEach
  void shortenTimeout() {
    System.setProperty(TIMEOUT, "1");
  }

  @AfterEach
  void reset() {
    System.clearProperty(TIMEOUT);
    ConnectionMutants.stopLeakedThreads();
    WireMutantSubject.current = WireMutant.Decorators.UNCHANGED;
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void conformanceKitDetectsEachDefectiveTransport(WireMutant mutant) {
    WireMutantSubject.current = mutant.decorators();
    assertThat(KitRunner.failsWithin(ATTEMPTS, selector(mutant)))
        .as("%s detects the defect: %s", mutant.test(), mutant.defect())
        .isTrue();
  }

  @Test
  void conformanceKitPassesATransportWithoutDefects() {
    System.clearProperty(TIMEOUT);
    WireMutantSubject.current =
        new WireMutant.Decorators(
            Forwarding.Server::new, Forwarding.Client::new, Forwarding.Peers::new);
    List<DiscoverySelector> selectors =
        mutants().stream().map(WireMutantsTest::selector).distinct().toList();
    assertThat(KitRunner.run(selectors).getFailures()).isEmpty();
  }

  private static DiscoverySelector selector(WireMutant mutant) {
    return KitRunner.select(WireMutantSubject.class, mutant.suite(), mutant.test());
  }
}
