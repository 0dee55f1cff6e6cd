package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Route;
import dev.quoin.kv.Scan;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.Usage;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Creating, measuring and dropping keyspaces. */
abstract class KeyspaceSuite extends KvSuite {
  private static final TupleCodec<String> DEVICES = TupleCodec.ofComponent(String.class);

  KeyspaceSuite(KvTck subject) {
    super(subject);
  }

  private Keyspace create(Route route) {
    assumeSupported(() -> kv.createKeyspace("day", route));
    return kv.keyspace("day");
  }

  private static Bytes reading(String device, long time) {
    return DEVICES.encode(device).concat(TupleCodec.ofComponent(Long.class).encode(time));
  }

  @Test
  void creatingAgainKeepsTheEntriesButNeedsTheSameRoute() {
    create(Route.prefix(2)).put(key(1), key(1));
    kv = subject.reopened(kv);
    assertThat(create(Route.prefix(2)).count(KeyRange.all())).isOne();
    assertThat(refused(ErrorCode.CONDITION_FAILED, () -> kv.createKeyspace("day", Route.tag())))
        .hasMessageContainingAll("prefix:2", "tag");
    refused(ErrorCode.INVALID_ARGUMENT, () -> kv.createKeyspace("other", Route.prefix(0)));
    refused(ErrorCode.INVALID_ARGUMENT, () -> kv.createKeyspace("no/name", Route.single()));
    assertThat(kv.keyspaces()).contains("day").doesNotContain("other");
  }

  @Test
  void raisedLimitsLastAndAreNeverLowered() {
    Bytes longKey = Bytes.copyOf(new byte[2_000]);
    Bytes largeValue = Bytes.copyOf(new byte[2 << 20]);
    users.put(key(1), key(1));
    assertThat(refused(ErrorCode.TOO_LARGE, () -> users.put(longKey, key(1))).getMessage())
        .contains("480");

    assumeSupported(() -> kv.raiseLimits("users", 2_000, 0));
    users.put(longKey, key(2));
    refused(ErrorCode.TOO_LARGE, () -> users.put(longKey, largeValue));
    refused(ErrorCode.TOO_LARGE, () -> users.get(longKey.concat(key(1))));
    assertThat(kv.raiseLimits("users", 500, 2 << 20)).isEqualTo(new SizeLimits(2_000, 2 << 20));

    kv = subject.reopened(kv);
    kv.keyspace("users").put(longKey, largeValue);
    assertThat(kv.keyspace("users").get(key(1))).isPresent();
    refused(ErrorCode.TOO_LARGE, () -> kv.keyspace("other").put(longKey, key(1)));
    refused(ErrorCode.INVALID_ARGUMENT, () -> kv.raiseLimits("users", 4_097, 0));
    refused(ErrorCode.INVALID_ARGUMENT, () -> kv.raiseLimits("users", 0, -1));
  }

  @Test
  void droppingRemovesTheEntriesAndTheRouteAndMayBeRepeated() {
    Keyspace day = create(Route.whole());
    day.put(key(1), key(1));
    kv.dropKeyspace("day");
    kv.dropKeyspace("day");
    assertThat(kv.keyspaces()).doesNotContain("day");
    assertThat(day.get(key(1))).isEmpty();

    create(Route.single()).batch(Batch.builder().put(key(2), key(2)).put(key(3), key(3)).build());
    assertThat(day.count(KeyRange.all())).isEqualTo(2);
    refused(ErrorCode.INVALID_ARGUMENT, () -> kv.dropKeyspace("no/name"));
  }

  @Test
  void tupleRouteAllowsABatchOfOneFirstComponent() {
    Keyspace day = create(Route.tuple());
    List<String> devices = List.of("a", "a\0", "a\0b", "ab", "a much longer name");
    for (String device : devices) {
      day.batch(
          Batch.builder().put(reading(device, 1), key(1)).put(reading(device, 2), key(2)).build());
    }
    Batch mixed =
        Batch.builder().put(reading("a", 3), key(3)).put(reading("ab", 3), key(3)).build();
    refused(ErrorCode.CROSS_SHARD, () -> day.batch(mixed));

    kv = subject.reopened(kv);
    for (String device : devices) {
      assertThat(kv.keyspace("day").scan(Scan.range(DEVICES.prefix(device))).entries())
          .extracting(Entry::key)
          .containsExactly(reading(device, 1), reading(device, 2));
    }
  }

  @Test
  void usageAddsUpTheKeysAndValuesOfUnexpiredEntries() {
    assumeSupported(() -> assertThat(users.usage(KeyRange.all())).isEqualTo(new Usage(0, 0)));
    Keyspace day = create(Route.whole());
    for (int i = 0; i < 20; i++) {
      day.put(key(i), utf8("x".repeat(i)));
    }
    day.put(key(20), key(20), Expiry.at(Instant.ofEpochMilli(1)));

    assertThat(day.usage(KeyRange.all())).isEqualTo(new Usage(20, 20 * 6 + 190));
    assertThat(day.async().usage(KeyRange.of(key(1), key(3))).join()).isEqualTo(new Usage(2, 15));
    assertThat(day.typed(Codec.utf8(), Codec.utf8()).usage(KeyRange.of(key(3), key(3))))
        .isEqualTo(new Usage(0, 0));
  }
}
