package dev.quoin.kv.spi.routing;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.TupleCodec;
import java.math.BigDecimal;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TupleRouteTest {
  private static final RouteRule RULE = RouteRule.tuple();

  /** The bytes that end, escape or start an element. */
  private static final byte[] SIGNIFICANT = {0, -1, 1, 2, 0x13, 0x14, 0x15, 0x26, 0x40, 'a'};

  private final SplittableRandom random = new SplittableRandom(190);

  private Bytes bytes(int maxLength) {
    byte[] bytes = new byte[random.nextInt(maxLength + 1)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = SIGNIFICANT[random.nextInt(SIGNIFICANT.length)];
    }
    return Bytes.copyOf(bytes);
  }

  private Bytes element() {
    long number = random.nextLong() >> random.nextInt(64);
    return switch (random.nextInt(8)) {
      case 0 -> TupleCodec.ofComponent(String.class).encode(bytes(5).toUtf8());
      case 1 -> TupleCodec.ofComponent(Bytes.class).encode(bytes(5));
      case 2 -> TupleCodec.ofComponent(Long.class).encode(number);
      case 3 -> TupleCodec.ofComponent(Float.class).encode((float) number);
      case 4 -> TupleCodec.ofComponent(Double.class).encode((double) number);
      case 5 -> TupleCodec.ofComponent(Boolean.class).encode(number < 0);
      case 6 -> TupleCodec.ofComponent(UUID.class).encode(new UUID(number, random.nextLong()));
      default ->
          TupleCodec.ofComponent(BigDecimal.class)
              .encode(BigDecimal.valueOf(number, random.nextInt(-400, 400)));
    };
  }

  @Test
  void routeIsTheFirstElementOfEveryType() {
    for (int i = 0; i < 20_000; i++) {
      Bytes first = element();
      assertThat(RULE.routeOf(first)).isEqualTo(first);
      assertThat(RULE.routeOf(first.concat(element()))).isEqualTo(first);
      KeyRange prefix = KeyRange.of(first, first.concat(Bytes.copyOf(new byte[] {-1})));
      assertThat(RULE.keyOfRange(prefix)).isEqualTo(first);
    }
  }

  @Test
  void keyThatIsNoTupleIsRoutedWhole() {
    for (String key : List.of("user:1", "\2unterminated", "0short")) {
      assertThat(RULE.routeOf(utf8(key))).isEqualTo(utf8(key));
    }
  }

  @Test
  void rangeWithOneRouteContainsNoKeyOfAnother() {
    int confined = 0;
    for (int i = 0; i < 100_000; i++) {
      Bytes common = bytes(4);
      List<Bytes> keys = Stream.generate(() -> common.concat(bytes(3))).limit(3).sorted().toList();
      KeyRange range = new KeyRange(keys.get(0), keys.get(2));
      Bytes sample = RULE.keyOfRange(range);
      if (sample != null && range.contains(keys.get(1))) {
        confined++;
        assertThat(RULE.routeOf(keys.get(1))).as("%s", keys).isEqualTo(RULE.routeOf(sample));
      }
    }
    assertThat(confined).isGreaterThan(1_000);
  }
}
