package dev.quoin.kv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Guava's conformance suite for {@link ConcurrentMap} on {@link TypedKeyspace#asMap}. */
final class MapViewTest {
  @Test
  void keyspaceMapViewPassesGuavaMapTestsExceptForSetValueAndToString(@TestKv Kv kv) {
    TypedKeyspace<String, String> keyspace = kv.keyspace("map").typed(Codec.utf8(), Codec.utf8());
    TestResult result = new TestResult();
    ConcurrentMapTestSuiteBuilder.using(
            new TestStringMapGenerator() {
              @Override
              protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                Map<String, String> map = keyspace.asMap();
                map.clear();
                for (Map.Entry<String, String> entry : entries) {
                  map.put(entry.getKey(), entry.getValue());
                }
                return map;
              }
            })
        .named("asMap")
        .withFeatures(
            MapFeature.GENERAL_PURPOSE,
            CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
            CollectionSize.ANY)
        .createTestSuite()
        .run(result);
    Stream<TestFailure> failed =
        Stream.concat(
            Collections.list(result.failures()).stream(),
            Collections.list(result.errors()).stream());
    assertThat(result.runCount()).isGreaterThan(900);
    // Entries do not support setValue, and toString omits them.
    assertThat(failed.map(TestFailure::toString))
        .allMatch(failure ->
            failure.matches(
                "(?s)(test(Iterator)?SetValue.*MapEntrySetTester|testToString.*MapToStringTester).*"));
  }

  @Test
  @Tag("integration")
  void updateThatConflictsForLongerThanTheTimeoutSucceeds(@TestKv Kv kv) {
    var counts = kv.keyspace("counts").typed(Codec.utf8(), Codec.int64());
    Map<String, Long> hurried = counts.withTimeout(Duration.ofMillis(500)).asMap();
    long endNanos = System.nanoTime() + Duration.ofSeconds(1).toNanos();

    assertThat(
            hurried.compute(
                "n",
                (key, old) -> System.nanoTime() - endNanos < 0 ? counts.increment(key, 1) : -1L))
        .isEqualTo(-1);
  }

  @Test
  void putAndRemoveSucceedAlthoughTheKeyChangesAfterEveryRead(@TestKv Kv kv) {
    drainBusyCounter(kv);
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), 1)) {
      drainBusyCounter(cluster.client());
    }
  }

  private static void drainBusyCounter(Kv kv) {
    TypedKeyspace<String, Long> rival = kv.keyspace("counts").typed(Codec.utf8(), Codec.int64());
    Codec<Long> incrementing =
        new Codec<>() {
          @Override
          public Bytes encode(Long value) {
            return Codec.int64().encode(value);
          }

          @Override
          public Long decode(Bytes bytes) {
            rival.increment("n", 1);
            return Codec.int64().decode(bytes);
          }
        };
    Map<String, Long> map = kv.keyspace("counts").typed(Codec.utf8(), incrementing).asMap();
    rival.put("n", 10L, Expiry.after(Duration.ofHours(1)));

    assertThat(map.put("n", 0L)).isEqualTo(11);
    assertThat(rival.get("n").orElseThrow().value()).isEqualTo(1);
    assertThat(rival.expiry("n")).isPresent();
    assertThat(map.remove("n")).isEqualTo(2);
    assertThat(rival.get("n").orElseThrow().value()).isEqualTo(1);
  }

  @Test
  void getAndDeleteRefusesAValueThatATransactionCannotRead(@TestKv Kv kv) {
    Keyspace pages = kv.keyspace("pages");
    Bytes key = Bytes.utf8("home");
    assertThat(pages.getAndDelete(key)).isEmpty();
    assertThat(pages.getAndPut(key, Bytes.copyOf(new byte[300_000]), Expiry.NEVER)).isEmpty();

    assertThatThrownBy(() -> pages.getAndDelete(key))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
    assertThat(pages.get(key)).isPresent();
  }
}
