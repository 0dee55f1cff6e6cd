package dev.quoin.kv.spi.routing;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteRuleTest {
  @ParameterizedTest
  @CsvSource({
    "whole, user:1, user:1",
    "single, user:1, ''",
    "prefix:4, user:1, user",
    "prefix:4, use, use",
    "prefix:4, user, user",
    "tag, {cart7}:3, cart7",
    "tag, a{b}c{d}, b",
    "tag, a{b{c}d, b{c",
    "tag, a}b{c}, c",
    "tag, a{}b{c}, a{}b{c}",
    "tag, a{b, a{b",
    "tag, user:1, user:1",
  })
  void shardRoutingRuleExtractsThePartOfAKeyThatDeterminesItsShard(
      String rule, String key, String route) {
    assertThat(RouteRule.parse(rule).routeOf(utf8(key))).isEqualTo(utf8(route));
  }

  @ParameterizedTest
  @ValueSource(strings = {"whole", "tag", "single", "prefix:1", "prefix:480"})
  void routeRuleRoundTripsThroughParseAndToString(String text) {
    assertThat(RouteRule.parse(text).toString()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "Whole",
        "prefix",
        "prefix:",
        "prefix:0",
        "prefix:08",
        "prefix:481",
        "prefix:x"
      })
  void parseRejectsMalformedRouteRules(String text) {
    assertThatThrownBy(() -> RouteRule.parse(text))
        .hasMessageContaining("route: " + text)
        .hasMessageContaining("(expected: ")
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void batchValidationThrowsACrossShardErrorIfKeysHaveDifferentRoutingKeys() {
    RouteRule.tag().checkOneRoute("k", utf8("{a}1"), utf8("{a}2"));
    RouteRule.tag().checkOneRoute("k", utf8("{a}1"), utf8("a"));
    RouteRule.single().checkOneRoute("k", utf8("1"), utf8("2"));
    RouteRule.whole().checkOneRoute("k", utf8("1"), utf8("1"));
    assertThatThrownBy(() -> RouteRule.prefix(2).checkOneRoute("k", utf8("aa1"), utf8("ab1")))
        .hasMessage(
            "keyspace k, route prefix:2: keys aa1 and ab1 have different routes and cannot be in"
                + " one batch; use a transaction")
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.CROSS_SHARD);
  }

  @Test
  void shardHashIsComputedFromTheRouteNotTheWholeKey() {
    assertThat(RouteRule.tag().hash(1, utf8("{a}1"))).isEqualTo(KeyHash.of(utf8("a")));
    assertThat(RouteRule.tag().hash(1, utf8("{a}1")))
        .isEqualTo(RouteRule.whole().hash(2, utf8("a")));
    assertThat(RouteRule.single().hash(3, utf8("x"))).isEqualTo(KeyHash.ofKeyspace(3));
  }

  @Test
  void commonPrefixReturnsThePrefixSharedByAllKeysInARange() {
    assertThat(RouteRule.commonPrefix(KeyRange.all())).isEqualTo(Bytes.EMPTY);
    assertThat(RouteRule.commonPrefix(KeyRange.lessThan(utf8("b")))).isEqualTo(Bytes.EMPTY);
    assertThat(RouteRule.commonPrefix(KeyRange.atLeast(utf8("b")))).isEqualTo(Bytes.EMPTY);
    assertThat(RouteRule.commonPrefix(KeyRange.prefix(utf8("ab")))).isEqualTo(utf8("ab"));
    assertThat(RouteRule.commonPrefix(KeyRange.single(utf8("ab")))).isEqualTo(utf8("ab"));
    assertThat(RouteRule.commonPrefix(KeyRange.of(utf8("ab1"), utf8("ab9")))).isEqualTo(utf8("ab"));
    Bytes highest = Bytes.copyOf(new byte[] {-1, -1});
    assertThat(RouteRule.commonPrefix(KeyRange.atLeast(highest))).isEqualTo(highest);
  }

  @Test
  void routingKeyDerivedFromAKeyRangeEqualsThatOfEveryKeyInTheRange() {
    long seed = Long.getLong("quoin.tck.seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    List<RouteRule> rules =
        List.of(RouteRule.whole(), RouteRule.tag(), RouteRule.single(), RouteRule.prefix(2));
    int[] checked = new int[rules.size()];
    for (int i = 0; i < 30_000; i++) {
      Bytes one = key(random);
      KeyRange range =
          switch (random.nextInt(3)) {
            case 0 -> KeyRange.prefix(one);
            case 1 -> KeyRange.atLeast(one);
            default -> KeyRange.of(one, key(random));
          };
      Bytes prefix = RouteRule.commonPrefix(range);
      Bytes inside = random.nextBoolean() ? one.concat(key(random)) : key(random);
      for (int r = 0; r < rules.size(); r++) {
        Bytes route = rules.get(r).routeOfPrefix(prefix);
        if (route != null && range.contains(inside)) {
          checked[r]++;
          assertThat(rules.get(r).routeOf(inside))
              .as("seed %d, %s, %s of %s", seed, rules.get(r), inside, range)
              .isEqualTo(route);
        }
      }
    }
    assertThat(checked[0]).as("seed %d", seed).isZero();
    assertThat(checked[1]).as("seed %d", seed).isGreaterThan(50);
    assertThat(checked[2]).as("seed %d", seed).isGreaterThan(5_000);
    assertThat(checked[3]).as("seed %d", seed).isGreaterThan(1_000);
  }

  private static Bytes key(SplittableRandom random) {
    byte[] alphabet = {'{', '}', 'a', 'b', -1};
    byte[] key = new byte[random.nextInt(6)];
    for (int i = 0; i < key.length; i++) {
      key[i] = alphabet[random.nextInt(alphabet.length)];
    }
    return Bytes.copyOf(key);
  }
}
