package dev.quoin.kv;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingDouble;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsFirst;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.apple.foundationdb.tuple.Tuple;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TupleCodecTest {
  private record OrderId(String shop, long number) {}

  private record ByCustomer(String customer, OrderId order) {}

  private record Small(byte number) {}

  private record Initial(char letter) {}

  private record Chain(int number, Chain next) {}

  private record All(
      boolean flag,
      String text,
      Bytes bytes,
      DayOfWeek day,
      int small,
      Long large,
      Instant time,
      LocalDate date,
      UUID id) {}

  private static final Comparator<All> ORDER =
      Comparator.comparing(All::flag)
          .thenComparing(key -> key.text().codePoints().toArray(), Arrays::compare)
          .thenComparing(All::bytes)
          .thenComparing(key -> key.day().name())
          .thenComparingInt(All::small)
          .thenComparing(All::large)
          .thenComparing(All::time)
          .thenComparing(All::date)
          .thenComparing(key -> key.id().toString());

  private record Offer(
      @Nullable BigDecimal price,
      @Nullable Double longitude,
      @Nullable Float weight,
      @Nullable OrderId order,
      @Nullable LocalDateTime local,
      @Nullable OffsetDateTime zoned,
      @Nullable String text) {}

  /** Adding zero turns -0.0 into 0.0. */
  private static final Comparator<Offer> OFFER_ORDER =
      comparing(Offer::price, nullsFirst(naturalOrder()))
          .thenComparing(Offer::longitude, nullsFirst(comparingDouble(value -> value + 0.0)))
          .thenComparing(Offer::weight, nullsFirst(comparingDouble(value -> value + 0.0f)))
          .thenComparing(
              Offer::order,
              nullsFirst(
                  comparing(OrderId::shop, nullsFirst(Comparator.<String>naturalOrder()))
                      .thenComparingLong(OrderId::number)))
          .thenComparing(Offer::local, nullsFirst(naturalOrder()))
          .thenComparing(Offer::zoned, nullsFirst(OffsetDateTime.timeLineOrder()))
          .thenComparing(Offer::text, nullsFirst(naturalOrder()));

  private static final double[] SPECIAL = {
    0.0,
    -0.0,
    1,
    -1,
    Double.MIN_VALUE,
    -Double.MAX_VALUE,
    Double.NaN,
    Double.POSITIVE_INFINITY,
    Double.NEGATIVE_INFINITY
  };

  private static final int[] CODE_POINTS = {0, 1, 'a', 0xFF, 0xFFFD, 0xFFFF, 0x1F600};

  private final TupleCodec<OrderId> ids = TupleCodec.of(OrderId.class);
  private final TupleCodec<All> all = TupleCodec.of(All.class);
  private final SplittableRandom random = new SplittableRandom(92);

  /** Returns a number near a power of two, where the encoded length changes. */
  private long number() {
    long near = (1L << random.nextInt(Long.SIZE)) + random.nextInt(-1, 2);
    long value = random.nextBoolean() ? near : random.nextLong() >> random.nextInt(Long.SIZE);
    return random.nextBoolean() ? value : -value;
  }

  private All randomKey() {
    StringBuilder text = new StringBuilder();
    random
        .ints(random.nextInt(4), 0, CODE_POINTS.length)
        .forEach(index -> text.appendCodePoint(CODE_POINTS[index]));
    byte[] bytes = new byte[random.nextInt(4)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt(-1, 2);
    }
    return new All(
        random.nextBoolean(),
        text.toString(),
        Bytes.copyOf(bytes),
        DayOfWeek.of(random.nextInt(1, 8)),
        (int) number(),
        number(),
        Instant.ofEpochSecond(number() >> 10, random.nextInt(1_000_000_000)),
        LocalDate.ofEpochDay(number() >> 26),
        new UUID(number(), number()));
  }

  /**
   * Returns a key with the first components of {@code a}, so that a later one decides the order.
   */
  private static All mix(All a, All b, int shared) {
    return new All(
        (shared > 0 ? a : b).flag(),
        (shared > 1 ? a : b).text(),
        (shared > 2 ? a : b).bytes(),
        (shared > 3 ? a : b).day(),
        (shared > 4 ? a : b).small(),
        (shared > 5 ? a : b).large(),
        (shared > 6 ? a : b).time(),
        (shared > 7 ? a : b).date(),
        (shared > 8 ? a : b).id());
  }

  @Test
  void componentsConcatenateToTheirRecord() {
    TupleCodec<String> shops = TupleCodec.ofComponent(String.class);
    TupleCodec<Long> numbers = TupleCodec.ofComponent(long.class);
    TupleCodec<OrderId> ids = TupleCodec.ofComponent(OrderId.class);

    assertThat(shops.encode("oslo").concat(numbers.encode(17L)))
        .isEqualTo(ids.encode(new OrderId("oslo", 17)));
    assertThat(numbers.decode(numbers.encode(-17L))).isEqualTo(-17);
    assertThat(shops.prefix("oslo")).isEqualTo(ids.prefix("oslo"));
    assertThatThrownBy(() -> shops.prefix(17)).hasMessageContaining("String");
    assertThatThrownBy(() -> TupleCodec.ofComponent(Character.class))
        .hasMessageContaining("Character");
  }

  @Test
  void byteOrderEqualsValueOrder() {
    for (int i = 0; i < 50_000; i++) {
      All one = randomKey();
      All other = mix(one, randomKey(), i % 10);

      assertThat(Integer.signum(all.encode(one).compareTo(all.encode(other))))
          .as("%s and %s", one, other)
          .isEqualTo(Integer.signum(ORDER.compare(one, other)));
      assertThat(all.decode(all.encode(one))).isEqualTo(one);
    }
  }

  @Test
  void bytesEqualThoseOfFoundationDb() {
    for (int i = 0; i < 50_000; i++) {
      All key = randomKey();
      Instant time = key.time();
      Tuple expected =
          Tuple.from(
              key.flag(),
              key.text(),
              key.bytes().toByteArray(),
              key.day().name(),
              key.small(),
              key.large(),
              time.getEpochSecond(),
              time.getNano(),
              key.date().toEpochDay(),
              key.id());

      assertThat(all.encode(key)).as("%s", key).isEqualTo(Bytes.copyOf(expected.pack()));
    }
  }

  private <T> @Nullable T orNull(Supplier<T> value) {
    return random.nextInt(6) == 0 ? null : value.get();
  }

  private double real() {
    return random.nextBoolean()
        ? SPECIAL[random.nextInt(SPECIAL.length)]
        : Double.longBitsToDouble(random.nextLong());
  }

  private BigDecimal decimal() {
    BigDecimal value =
        BigDecimal.valueOf(
            random.nextBoolean() ? random.nextInt(-120, 120) : number(), random.nextInt(-2, 4));
    return random.nextInt(8) == 0
        ? value.pow(3).scaleByPowerOfTen(random.nextInt(-300, 300))
        : value;
  }

  private ZoneOffset offset() {
    return ZoneOffset.ofTotalSeconds(random.nextInt(-72, 73) * 900);
  }

  private LocalDateTime localTime() {
    return LocalDateTime.ofEpochSecond(
        random.nextBoolean() ? number() >> 10 : random.nextInt(-99_999, 99_999),
        random.nextInt(3) * 499_999_999,
        ZoneOffset.UTC);
  }

  /**
   * Returns an offer whose first components equal those of {@code a}, in another scale or offset.
   */
  private Offer offerAfter(Offer a, int shared) {
    BigDecimal price = a.price();
    OffsetDateTime zoned = a.zoned();
    return new Offer(
        shared > 0
            ? price == null ? null : price.setScale(price.scale() + random.nextInt(4))
            : orNull(this::decimal),
        shared > 1 ? a.longitude() : orNull(this::real),
        shared > 2
            ? a.weight()
            : orNull(() ->
                random.nextBoolean() ? (float) real() : Float.intBitsToFloat(random.nextInt())),
        shared > 3
            ? a.order()
            : orNull(() -> new OrderId(orNull(() -> "\0".repeat(random.nextInt(3))), number())),
        shared > 4 ? a.local() : orNull(this::localTime),
        shared > 5
            ? zoned == null ? null : zoned.withOffsetSameInstant(offset())
            : orNull(() -> localTime().atOffset(offset())),
        shared > 6 ? a.text() : orNull(() -> "\0".repeat(random.nextInt(3))));
  }

  @Test
  void numbersTimesAndNullsSortAsTheirValues() {
    TupleCodec<Offer> offers = TupleCodec.of(Offer.class).allowingNulls();
    Offer one = new Offer(null, null, null, null, null, null, null);
    for (int i = 0; i < 100_000; i++) {
      Offer other = offerAfter(one, i % 8);

      assertThat(Integer.signum(offers.encode(one).compareTo(offers.encode(other))))
          .as("%s and %s", one, other)
          .isEqualTo(Integer.signum(OFFER_ORDER.compare(one, other)));
      assertThat(offers.decode(offers.encode(one))).usingComparator(OFFER_ORDER).isEqualTo(one);
      assertThat(offers.prefix(one.price()).contains(offers.encode(other)))
          .isEqualTo(nullsFirst(BigDecimal::compareTo).compare(one.price(), other.price()) == 0);
      one = other;
    }
  }

  @Test
  void floatingPointNumbersAndNullsHaveTheBytesOfFoundationDb() {
    TupleCodec<Offer> offers = TupleCodec.of(Offer.class).allowingNulls();
    for (int i = 0; i < 10_000; i++) {
      double longitude = random.nextGaussian() * number() + 0.0;
      float weight = (float) longitude;

      assertThat(offers.encode(new Offer(null, longitude, weight, null, null, null, "a")))
          .isEqualTo(
              Bytes.copyOf(
                  Tuple.from(null, longitude, weight, null, null, null, null, "a").pack()));
      All key = randomKey();
      assertThat(all.allowingNulls().encode(key)).isEqualTo(all.encode(key));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 4014",
    "9.5, 40150115016000",
    "-100, 4013fe13fcf4ff",
    "0.01234, 40150113fe0d2300"
  })
  void decimalKeepsItsStoredForm(BigDecimal value, String hex) {
    TupleCodec<BigDecimal> decimals = TupleCodec.ofComponent(BigDecimal.class);
    Bytes bytes = Bytes.copyOf(HexFormat.of().parseHex(hex));

    assertThat(decimals.encode(value.setScale(9))).isEqualTo(bytes);
    assertThat(decimals.decode(bytes)).isEqualTo(value);
  }

  @Test
  void extremeTimesAreReadBack() {
    TupleCodec<OffsetDateTime> zoned = TupleCodec.ofComponent(OffsetDateTime.class);
    TupleCodec<LocalDateTime> local = TupleCodec.ofComponent(LocalDateTime.class);
    for (OffsetDateTime time : List.of(OffsetDateTime.MIN, OffsetDateTime.MAX)) {
      assertThat(zoned.decode(zoned.encode(time))).isEqualTo(time);
      assertThat(local.decode(local.encode(time.toLocalDateTime())))
          .isEqualTo(time.toLocalDateTime());
    }
  }

  private List<OrderId> within(KeyRange range) {
    List<OrderId> keys = new ArrayList<>();
    for (String shop : List.of("osl", "oslo", "oslo\0", "oslo2")) {
      Stream.of(-1, 2, 9, 10).forEach(number -> keys.add(new OrderId(shop, number)));
    }
    return keys.stream().filter(key -> range.contains(ids.encode(key))).toList();
  }

  @Test
  void prefixEndsAtAComponentBoundary() {
    assertThat(within(ids.prefix("oslo"))).hasSize(4).allMatch(key -> key.shop().equals("oslo"));
    assertThat(within(ids.prefix("oslo", 9))).containsExactly(new OrderId("oslo", 9));
    assertThat(ids.prefix()).isEqualTo(KeyRange.all());
  }

  @Test
  void rangeIncludesItsStartAndExcludesItsEnd() {
    assertThat(within(ids.range(List.of("oslo", 2), List.of("oslo", 10))))
        .containsExactly(new OrderId("oslo", 2), new OrderId("oslo", 9));
    assertThat(within(ids.range(List.of(), List.of("oslo")))).hasSize(4);
    assertThat(within(ids.range(List.of("oslo"), List.of()))).hasSize(12);
  }

  @Test
  void nestedRecordIsStoredAsItsComponents() {
    TupleCodec<ByCustomer> codec = TupleCodec.of(ByCustomer.class);
    ByCustomer key = new ByCustomer("ann", new OrderId("oslo", 7));

    assertThat(codec.encode(key)).isEqualTo(Bytes.copyOf(Tuple.from("ann", "oslo", 7).pack()));
    assertThat(codec.decode(codec.encode(key))).isEqualTo(key);
  }

  @Test
  void unsupportedRecordIsRejectedWhenTheCodecIsCreated() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TupleCodec.of(Initial.class))
        .withMessageContaining("Initial.letter has type char");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TupleCodec.of(Chain.class))
        .withMessageContaining("does not contain itself");
  }

  @Test
  @SuppressWarnings("NullAway") // The null is the invalid input.
  void invalidComponentIsNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ids.encode(new OrderId(null, 1)))
        .withMessageContaining("OrderId.shop: null");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ids.prefix("oslo", "7"))
        .withMessageContaining("OrderId.number: a value of type String");
    assertThatIllegalArgumentException().isThrownBy(() -> ids.prefix("oslo", 7, 8));
    assertThatExceptionOfType(KvException.class)
        .isThrownBy(() -> ids.prefix("\uD800"))
        .withMessageContaining("unpaired surrogate");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "15",
        "1414",
        "1500",
        "13ff",
        "160001",
        "1580",
        "1cffffffffffffffff",
        "026100"
      })
  void bytesThatNoKeyEncodesToAreRejected(String hex) {
    Bytes bytes = Bytes.copyOf(HexFormat.of().parseHex(hex));

    assertThatIllegalArgumentException().isThrownBy(() -> TupleCodec.of(Small.class).decode(bytes));
  }

  @Test
  void closedRangeRunsFromAKeyToTheEndOfAPrefix() {
    TupleCodec<OrderId> codec = TupleCodec.of(OrderId.class);
    List<OrderId> all =
        List.of(
            new OrderId("bergen", 5),
            new OrderId("oslo", 1),
            new OrderId("oslo", 2),
            new OrderId("oslo", Long.MAX_VALUE),
            new OrderId("oslo\0", 0),
            new OrderId("oslofjord", 0));
    Function<KeyRange, List<OrderId>> within =
        range -> all.stream().filter(id -> range.contains(codec.encode(id))).toList();

    assertThat(within.apply(codec.rangeClosed(List.of("oslo", 2), List.of("oslo"))))
        .isEqualTo(all.subList(2, 4));
    assertThat(within.apply(codec.rangeClosed(List.of("oslo"), List.of("oslo", 2))))
        .isEqualTo(all.subList(1, 3));
    assertThat(within.apply(codec.rangeClosed(List.of(), List.of()))).isEqualTo(all);
    assertThat(codec.rangeClosed(List.of("oslo", 2), List.of("bergen")).isEmpty()).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.rangeClosed(List.of("oslo"), List.of(2)));
  }
}
