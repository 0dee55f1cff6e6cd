package dev.quoin.kv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TypedKeyspace;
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
        .allMatch(
            failure ->
                failure.matches(
                    "(?s)(test(Iterator)?SetValue.*MapEntrySetTester|testToString.*MapToStringTester).*"));
  }

  @Test
  @Tag("integration")
  void updateThatAlwaysConflictsEndsAfterTheTimeout(@TestKv Kv kv) {
    var counts = kv.keyspace("counts").typed(Codec.utf8(), Codec.int64());
    Map<String, Long> hurried = counts.withTimeout(Duration.ofMillis(500)).asMap();

    assertThatThrownBy(() -> hurried.compute("n", (key, old) -> counts.increment(key, 1)))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT));
  }

  @Test
  @Tag("integration")
  void updateThatLosesToOtherMapUpdatesOutlastsTheTimeout(@TestKv Kv kv) {
    Map<String, Long> map =
        kv.keyspace("counts")
            .withTimeout(Duration.ofMillis(500))
            .typed(Codec.utf8(), Codec.int64())
            .asMap();
    long endNanos = System.nanoTime() + Duration.ofSeconds(1).toNanos();

    assertThat(
            map.compute(
                "n",
                (key, old) ->
                    System.nanoTime() - endNanos < 0 ? map.merge(key, 1L, Long::sum) : -1L))
        .isEqualTo(-1);
  }
}
