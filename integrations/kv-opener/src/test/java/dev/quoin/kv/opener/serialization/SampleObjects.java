package dev.quoin.kv.opener.serialization;

import dev.quoin.kv.Codec;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Objects that applications use as cache keys and values. Run with an earlier release on its JDK,
 * this class prints the name, the key and the stored value of each.
 */
@SuppressWarnings("JavaUtilDate") // Applications still use it.
final class SampleObjects {
  static final Codec<Object> CODEC =
      SerializationCodec.of(
          SampleObjects.class.getClassLoader(), List.of("dev.quoin.**"), "trusted");

  private static final Instant TIME = Instant.parse("2026-07-01T12:30:15.123456789Z");

  private record Order(String customer, long number, List<Double> prices) implements Serializable {}

  private SampleObjects() {}

  /** Returns the objects whose keys are the same in every release. */
  static Map<String, Object> stable() {
    Map<String, Object> all = new TreeMap<>();
    all.put("text", "Grüße 😀");
    all.put("long text", "x".repeat(300));
    all.put("numbers", List.of((byte) 1, (short) 2, 3, 4L, 'c', true));
    all.put("float", 1.2345679E8f);
    all.put("double", 2e23);
    all.put("BigDecimal", new BigDecimal("19.90"));
    all.put("BigInteger", BigInteger.TEN.pow(30));
    all.put("UUID", new UUID(1, 2));
    all.put("URI", URI.create("urn:isbn:0451450523"));
    all.put("Locale", Locale.forLanguageTag("de-CH"));
    all.put("Currency", Currency.getInstance("EUR"));
    all.put("Date", Date.from(TIME));
    all.put("Instant", TIME);
    all.put("Duration", Duration.ofMinutes(90));
    all.put("Period", Period.of(1, 2, 3));
    all.put("LocalDate", LocalDate.of(2026, 7, 1));
    all.put("LocalTime", LocalTime.of(12, 30));
    all.put("LocalDateTime", LocalDateTime.ofInstant(TIME, ZoneOffset.UTC));
    all.put("OffsetDateTime", OffsetDateTime.ofInstant(TIME, ZoneOffset.ofHours(2)));
    all.put("ZonedDateTime", ZonedDateTime.ofInstant(TIME, ZoneId.of("Europe/Berlin")));
    all.put("ZoneId", ZoneId.of("America/New_York"));
    all.put("SimpleTimeZone", new SimpleTimeZone(3_600_000, "Office"));
    all.put("parts of dates", List.of(Year.of(2026), YearMonth.of(2026, 7), MonthDay.of(7, 1)));
    all.put("enums", List.of(DayOfWeek.MONDAY, EnumSet.of(DayOfWeek.FRIDAY)));
    all.put("BitSet", BitSet.valueOf(new long[] {5}));
    all.put("bytes", new byte[] {1, 2, 3});
    all.put("array", new String[] {"a", "b"});
    all.put("lists", List.of(List.of(1), new ArrayList<>(List.of(2, 3))));
    all.put("sets", List.of(Set.of("a", "b"), new TreeSet<>(Set.of(1, 2))));
    all.put("maps", List.of(Map.of("a", 1, "b", 2), new HashMap<>(Map.of(1, "a"))));
    all.put("record", new Order("ann", 7, List.of(0.1, 2e23)));
    return all;
  }

  /** Returns the objects whose keys depended on the JDK in preview 14. */
  static Map<String, Object> zoned() {
    GregorianCalendar calendar = new GregorianCalendar(berlin(), Locale.GERMANY);
    calendar.setTimeInMillis(TIME.toEpochMilli());
    return new TreeMap<>(Map.of("TimeZone", berlin(), "Calendar", calendar));
  }

  private static TimeZone berlin() {
    return TimeZone.getTimeZone("Europe/Berlin");
  }

  public static void main(String[] arguments) {
    for (Map<String, Object> objects : List.of(stable(), zoned())) {
      objects.forEach((name, object) -> {
        String value = Base64.getEncoder().encodeToString(CODEC.encode(object).toByteArray());
        System.out.println(name + "\t" + ObjectKeys.digest(object) + "\t" + value);
      });
    }
  }
}
