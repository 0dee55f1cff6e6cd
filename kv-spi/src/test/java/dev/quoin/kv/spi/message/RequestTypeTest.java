package dev.quoin.kv.spi.message;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.PutOptions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestTypeTest {
  @Test
  void requestTypeEnumHasOneSameNamedConstantPerRequestClass() {
    assertThat(Stream.of(RequestType.values()).map(RequestType::label))
        .containsExactlyInAnyOrderElementsOf(labels(Request.class).toList());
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
  void requestRequiresTheProtocolFeaturesThatItsNestedOperationsUse() {
    Bytes key = Bytes.utf8("k");
    Request plain = new Request.Put("a", key, key, PutOptions.ALWAYS);
    Request expiring =
        new Request.Put("a", key, key, PutOptions.ALWAYS.expiresAfter(Duration.ofDays(1)));
    Request strong =
        new Request.Delete("a", key, DeleteOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
    Request lease = new Request.Update("a", key, new Edit.Lease(Edit.Lease.Action.RENEW, 1, 1));

    assertThat(features(plain)).isEmpty();
    assertThat(features(new Request.Many(List.of(plain, expiring, strong))))
        .containsExactly(Feature.UPDATES, Feature.EVENTUAL_POOLS);
    assertThat(features(new Request.Transact(List.of(), List.of(expiring), List.of(lease))))
        .containsExactly(Feature.TRANSACTIONS, Feature.LEASES);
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
