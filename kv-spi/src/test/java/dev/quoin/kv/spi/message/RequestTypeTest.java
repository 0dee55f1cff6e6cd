package dev.quoin.kv.spi.message;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Scan;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestTypeTest {
  @Test
  void requestTypeEnumHasOneSameNamedConstantPerRequestClass() {
    assertThat(Stream.of(RequestType.values()).map(RequestType::label))
        .containsExactlyInAnyOrderElementsOf(labels(Request.class).distinct().toList());
  }

  @Test
  void updateOperationEnumHasOneSameNamedConstantPerOperationClass() {
    assertThat(Stream.of(Edit.Type.values()).map(type -> type.name().toLowerCase(Locale.ROOT)))
        .containsExactlyInAnyOrderElementsOf(labels(Edit.class).toList());
  }

  @Test
  void protocolFeaturesHaveDistinctBits() {
    assertThat(Stream.of(Feature.values()).map(Feature::bit).filter(bit -> bit != 0))
        .doesNotHaveDuplicates()
        .allMatch(bit -> Integer.bitCount(bit) == 1);
  }

  @Test
  void requestRequiresTheFeaturesThatItUses() {
    assertThat(features(new Request.Scan("a", Scan.all(), 1, true))).isEmpty();
    assertThat(features(new Request.RaiseLimits("a", 4096, 0)))
        .containsExactly(Feature.RAISED_LIMITS);
  }

  private static Stream<Feature> features(Request request) {
    return Stream.of(Feature.values()).filter(feature -> feature.isNeededBy(request));
  }

  private static Stream<String> labels(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(RequestTypeTest::labels)
        : Stream.of(
            type.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "_").toLowerCase(Locale.ROOT));
  }
}
