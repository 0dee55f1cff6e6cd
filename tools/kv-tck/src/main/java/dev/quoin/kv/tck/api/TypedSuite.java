package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.AsyncTypedKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.TypedPage;
import dev.quoin.kv.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests typed keyspaces and their map view. */
abstract class TypedSuite extends KvSuite {
  private static final Instant NEXT_CENTURY = Instant.parse("2100-01-01T00:00:00Z");

  private TypedKeyspace<String, Long> ages;

  @SuppressWarnings("NullAway.Init") // initialized in openTyped
  TypedSuite(KvTck subject) {
    super(subject);
  }

  @BeforeEach
  void openTyped() {
    ages = users.typed(Codec.utf8(), Codec.int64());
  }

  @Test
  void typedKeyspaceEncodesValuesOnWriteAndDecodesThemOnRead() {
    Version first = ages.put("Alice", 30L);
    assertThat(ages.get("Alice")).contains(new TypedEntry<>("Alice", 30L, first));
    assertThat(users.get(utf8("Alice")).orElseThrow().value()).isEqualTo(utf8("30"));
    assertThat(ages.get("Bob")).isEmpty();
    assertThat(ages.putIfAbsent("Alice", 31L)).isEmpty();
    Version second = ages.compareAndSet("Alice", first, 31L).orElseThrow();
    refused(ErrorCode.CONDITION_FAILED, () -> ages.put("Alice", 32L, PutOptions.ifVersion(first)));
    refused(ErrorCode.CONDITION_FAILED, () -> ages.delete("Alice", DeleteOptions.ifVersion(first)));
    Version both = ages.batch(batch -> batch.put("Bob", 40L).put("Carol", 50L).delete("Dan"));
    assertThat(ages.getAll(List.of("Carol", "Dan", "Alice")))
        .containsExactly(
            Map.entry("Carol", new TypedEntry<>("Carol", 50L, both)),
            Map.entry("Alice", new TypedEntry<>("Alice", 31L, second)));
    assertThat(ages.count(ages.range("Alice", "Carol"))).isEqualTo(2);
    assertThat(ages.delete("Alice")).isTrue();
    assertThat(ages.deleteRange(KeyRange.all())).isEqualTo(2);
  }

  @Test
  void asyncTypedKeyspaceReturnsDecodedResultsAndCodecFailures() {
    AsyncTypedKeyspace<String, Long> async = ages.async();
    Version first = async.put("Alice", 30L).join();
    TypedEntry<String, Long> alice = new TypedEntry<>("Alice", 30L, first);
    assertThat(async.get("Alice").join()).contains(alice);
    assertThat(async.getAll(List.of("Bob", "Alice")).join()).isEqualTo(Map.of("Alice", alice));
    assertThat(async.scan(Scan.all()).join()).isEqualTo(new TypedPage<>(List.of(alice), null));
    assertThat(async.putIfAbsent("Alice", 1L).join()).isEmpty();
    assertThat(async.compareAndSet("Alice", first, 31L).join()).isPresent();
    async.batch(batch -> batch.put("Bob", 1L).delete("Alice")).join();
    assertThat(async.delete("Bob").join()).isTrue();
    assertThat(async.count(KeyRange.all()).join()).isZero();

    users.put(utf8("Alice"), utf8("thirty"));
    for (CompletableFuture<?> failing :
        List.of(
            async.get("Alice"),
            async.scan(Scan.all()),
            async.put("\uD800", 1L),
            async.putIfAbsent("\uD800", 1L, Expiry.NEVER))) {
      assertThat(failing.handle((answer, failure) -> failure).join())
          .isInstanceOfSatisfying(
              KvException.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    }
  }

  @Test
  void aDecodingFailureNamesTheKey() {
    users.put(utf8("Alice"), utf8("thirty"));
    String message = "keyspace users, key Alice: the codec cannot decode a value of 6 bytes";
    assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> ages.get("Alice")))
        .hasMessageStartingWith(message)
        .hasCauseInstanceOf(NumberFormatException.class);
    refused(ErrorCode.INVALID_ARGUMENT, () -> ages.getAll(List.of("Alice")));
    refused(ErrorCode.INVALID_ARGUMENT, () -> ages.stream().toList());
    refused(ErrorCode.INVALID_ARGUMENT, () -> ages.asMap().merge("Alice", 1L, Long::sum));
    assertThat(ages.keys(Scan.all())).containsExactly("Alice");
    refused(ErrorCode.INVALID_ARGUMENT, () -> ages.stream(Scan.all().keysOnly()));
    users.put(Bytes.copyOf(new byte[] {(byte) 0xFF}), utf8("1"));
    assertThat(refused(ErrorCode.INVALID_ARGUMENT, () -> ages.keys(Scan.all()).toList()))
        .hasMessageStartingWith(
            "keyspace users, key \\xff: the codec cannot decode a key of 1 bytes");
  }

  @Test
  void scanStreamsFetchPagesLazily() {
    TypedKeyspace<Long, String> rows = users.typed(Codec.orderedInt64(), Codec.utf8());
    rows.batch(batch -> {
      for (long i = -50; i < 50; i++) {
        batch.put(i, "row " + i);
      }
    });
    Scan smallPages = Scan.all().pageBytes(100);
    assertThat(rows.scan(smallPages).next()).isNotNull();
    assertThat(rows.keys(smallPages)).hasSize(100).isSorted();
    assertThat(rows.stream(smallPages.reversed().limit(2)).map(TypedEntry::value))
        .containsExactly("row 49", "row 48");
    assertThat(rows.keys(Scan.range(rows.range(-2L, 2L)))).containsExactly(-2L, -1L, 0L, 1L);

    List<Long> seen = new ArrayList<>();
    rows.stream(smallPages)
        .peek(entry -> rows.put(49L, "written meanwhile"))
        .filter(entry -> entry.key() == 49)
        .forEach(entry -> seen.add((long) entry.value().length()));
    assertThat(seen).containsExactly((long) "written meanwhile".length());
  }

  @Test
  @SuppressWarnings("NullAway") // Passes null on purpose.
  void mapViewRejectsANullFunctionEvenWhenUnused() {
    ConcurrentMap<String, Long> map = ages.asMap();
    assertThatNullPointerException().isThrownBy(() -> map.replaceAll(null));
    assertThatNullPointerException().isThrownBy(() -> map.merge("a", 1L, null));
    assertThatNullPointerException().isThrownBy(() -> map.computeIfPresent("a", null));
    assertThat(map).isEmpty();
    map.put("a", 1L);
    assertThatNullPointerException().isThrownBy(() -> map.computeIfAbsent("a", null));
  }

  @Test
  void mapViewOfAKeyspaceFollowsTheConcurrentMapContract() {
    ConcurrentMap<String, Long> map = ages.asMap();
    assertThat(map).isEmpty();
    assertThat(map.put("a", 1L)).isNull();
    assertThat(map.put("a", 2L)).isEqualTo(1);
    assertThat(map.putIfAbsent("a", 3L)).isEqualTo(2);
    assertThat(map.putIfAbsent("b", 3L)).isNull();
    assertThat(map.replace("c", 4L)).isNull();
    assertThat(map.replace("a", 2L, 5L)).isTrue();
    assertThat(map.replace("a", 2L, 6L)).isFalse();
    assertThat(map.computeIfAbsent("c", key -> 7L)).isEqualTo(7);
    assertThat(map.computeIfAbsent("c", key -> 8L)).isEqualTo(7);
    assertThat(map.computeIfAbsent("d", key -> null)).isNull();
    assertThat(map.computeIfPresent("d", (key, value) -> 1L)).isNull();
    assertThat(map.compute("c", (key, value) -> value == null ? 0 : value + 1)).isEqualTo(8);
    assertThat(map.merge("d", 9L, Long::sum)).isEqualTo(9);
    assertThat(map.merge("d", 9L, (one, other) -> null)).isNull();
    assertThat(map).hasSize(3).isEqualTo(new TreeMap<>(Map.of("a", 5L, "b", 3L, "c", 8L)));
    map.replaceAll((key, value) -> value * 10);
    assertThat(map.values()).containsExactly(50L, 30L, 80L);

    assertThat(map.remove("a", 5L)).isFalse();
    assertThat(map.remove("a", 50L)).isTrue();
    assertThat(map.remove("a")).isNull();
    assertThat(map.keySet()).containsExactly("b", "c").contains("b").doesNotContain("a");
    assertThat(map.entrySet().remove(Map.entry("b", 3L))).isFalse();
    assertThat(map.entrySet().removeIf(entry -> entry.getValue() == 30)).isTrue();
    assertThat(map.keySet().remove("c")).isTrue();
    map.putAll(Map.of("x", 1L, "y", 2L));
    assertThat(map.containsKey("x")).isTrue();
    map.clear();
    assertThat(users.count(KeyRange.all())).isZero();
    assertThatThrownBy(() -> map.put("a", null)).isInstanceOf(NullPointerException.class);
  }

  @Test
  void typedKeyspaceIncrementsCountersAndSetsAndReadsExpiryTimes() {
    assumeUpdates();
    assertThat(ages.increment("Alice", 30)).isEqualTo(30);
    assertThat(ages.async().increment("Alice", 1).join()).isEqualTo(31);
    assertThat(ages.get("Alice").orElseThrow().value()).isEqualTo(31);
    assertThat(ages.expiry("Alice")).isEmpty();
    assertThat(ages.expire("Alice", Expiry.at(NEXT_CENTURY))).isTrue();
    assertThat(ages.async().expiry("Alice").join()).contains(NEXT_CENTURY);
    assertThat(ages.async().expire("Bob", Expiry.NEVER).join()).isFalse();

    ages.asMap().merge("Alice", 1L, Long::sum);
    assertThat(ages.expiry("Alice")).contains(NEXT_CENTURY);
    ages.asMap(Expiry.NEVER).merge("Alice", 1L, Long::sum);
    assertThat(ages.expiry("Alice")).isEmpty();
    assertThat(ages.asMap().values().stream().mapToLong(age -> age).sum()).isEqualTo(33);
    assertThat(ages.putIfAbsent("Alice", 1L, Expiry.at(NEXT_CENTURY))).isEmpty();
    assertThat(ages.putIfAbsent("Bob", 1L, Expiry.at(NEXT_CENTURY))).isPresent();
    assertThat(ages.async().putIfAbsent("Bob", 1L, Expiry.NEVER).join()).isEmpty();
    assertThat(ages.expiry("Bob")).contains(NEXT_CENTURY);
    ages.asMap(Expiry.at(NEXT_CENTURY)).putAll(Map.of("Alice", 7L));
    assertThat(ages.expiry("Alice")).contains(NEXT_CENTURY);
  }

  @Test
  void concurrentMergeAndComputeOnTheMapViewLoseNoUpdate() {
    ConcurrentMap<String, Long> map = ages.asMap();
    List<CompletableFuture<Void>> counters = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      counters.add(
          CompletableFuture.runAsync(
              () -> {
                for (int n = 0; n < 100; n++) {
                  map.merge("visits", 1L, Long::sum);
                  map.compute("last", (key, value) -> value == null ? 1L : null);
                }
              },
              task -> new Thread(task).start()));
    }
    counters.forEach(CompletableFuture::join);
    assertThat(map).isEqualTo(Map.of("visits", 400L));
  }
}
