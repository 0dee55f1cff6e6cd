package dev.quoin.kv.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.UUID;

/** The objects of {@code keys-of-java-17.tsv}, by name. */
final class SampleKeys {
  record Position(float x, double y) {}

  record Weights(Map<Float, Integer> floats, Map<Double, Integer> doubles) {}

  record Series(List<Float> floats, List<Double> doubles, Optional<Double> last) {}

  record Account(String tenant, long number, boolean isOpen, UUID id, DayOfWeek billedOn) {}

  record Amount(BigDecimal exact, BigInteger units, Currency currency) {}

  record Times(Instant at, LocalDate day, ZonedDateTime local, Duration span, Date date) {}

  record Report(Year year, Month month, Locale locale, TimeZone zone, URI source) {}

  private SampleKeys() {}

  /** Returns objects for whose numbers Java 17 chooses other digits than later releases do. */
  static Map<String, Object> withOtherDigits() {
    Map<String, Object> keys = new LinkedHashMap<>();
    keys.put("large float", 1.2345679E8f);
    keys.put("large double", 2e23);
    keys.put("large float in a record", new Position(1.2345679E8f, 1));
    keys.put("large double in a record", new Position(1, 2e23));
    keys.put("large float as a map's key", new Weights(Map.of(1.2345679E8f, 1), Map.of()));
    keys.put("large double as a map's key", new Weights(Map.of(), Map.of(2e23, 1)));
    keys.put("large elements", new Series(List.of(1.2345679E8f), List.of(2e23), Optional.of(2e23)));
    return keys;
  }

  static Map<String, Object> others() {
    Map<String, Object> keys = new LinkedHashMap<>();
    keys.put("text", "é \"\\/\u0001 \uD83D\uDE00");
    keys.put("long", Long.MIN_VALUE);
    keys.put("fractions", new Position(0.1f, 59.913868));
    keys.put("whole numbers", new Position(100, 9_999_999));
    keys.put("exponents", new Position(1e7f, 1e-4));
    keys.put("zeros", new Position(0, -0.0));
    keys.put("maxima", new Position(Float.MAX_VALUE, Double.MAX_VALUE));
    keys.put("minima", new Position(Float.MIN_VALUE, Double.MIN_VALUE));
    keys.put("not finite", new Position(Float.NaN, Double.NEGATIVE_INFINITY));
    keys.put("map keys", new Weights(Map.of(0.1f, 1), Map.of(1e21, 2)));
    keys.put("map keys that are not finite", new Weights(Map.of(Float.NaN, 1), Map.of()));
    keys.put("elements", new Series(List.of(1.5f), List.of(1.7e12, 0.001), Optional.empty()));
    keys.put("account", new Account("oslo", 17, true, new UUID(1, -2), DayOfWeek.MONDAY));
    keys.put(
        "amount",
        new Amount(
            new BigDecimal("1.50E+30"), BigInteger.TEN.pow(30), Currency.getInstance("EUR")));
    keys.put(
        "times",
        new Times(
            Instant.parse("2026-01-02T03:04:05.000000006Z"),
            LocalDate.of(2026, 1, 2),
            ZonedDateTime.parse("2026-07-02T03:04+02:00[Europe/Berlin]"),
            Duration.ofMinutes(90),
            Date.from(Instant.ofEpochMilli(1234))));
    keys.put(
        "report",
        new Report(
            Year.of(2026),
            Month.MARCH,
            Locale.US,
            TimeZone.getTimeZone("Europe/Berlin"),
            URI.create("urn:report:1")));
    return keys;
  }
}
