package dev.quoin.kv.released;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Repeats {@link MixedClusterTest} for each release before the latest. */
@Tag("campaign")
@ParameterizedClass
@MethodSource("olderReleases")
final class OlderMixedClusterTest extends MixedClusterTest {
  OlderMixedClusterTest(Release release) {
    this.release = release;
  }

  static Stream<Release> olderReleases() {
    return Stream.of(Release.values()).filter(release -> release != Release.LATEST);
  }
}
