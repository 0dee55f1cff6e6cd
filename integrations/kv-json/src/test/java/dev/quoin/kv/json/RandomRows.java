package dev.quoin.kv.json;

import java.io.File;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates values of the classes in {@link Rows}. */
@SuppressWarnings({"JavaUtilDate", "UnnecessaryStringBuilder"}) // Applications store them.
final class RandomRows {
  private final Random random;
  private final Map<Class<?>, Supplier<?>> scalars = new HashMap<>();

  RandomRows(Random random) {
    this.random = random;
    add(random::nextBoolean, boolean.class, Boolean.class);
    add(() -> (byte) random.nextInt(), byte.class);
    add(() -> (short) random.nextInt(), short.class);
    add(() -> oneOf(0, random.nextInt() >> random.nextInt(32)), int.class, Integer.class);
    add(() -> random.nextLong() >> random.nextInt(64), long.class, Long.class);
    add(
        () ->
            oneOf(
                Float.intBitsToFloat(random.nextInt()),
                random.nextFloat(),
                Float.MIN_VALUE,
                Float.NaN),
        float.class,
        Float.class);
    add(
        () ->
            oneOf(
                Double.longBitsToDouble(random.nextLong()),
                random.nextInt(9999) / 100.0,
                Double.MIN_VALUE,
                -1 / 0.0),
        double.class,
        Double.class);
    add(() -> oneOf('a', 'é', '"', '\n'), char.class, Character.class);
    add(this::text, String.class);
    add(() -> new StringBuilder(text()), StringBuilder.class);
    add(
        () -> BigDecimal.valueOf(random.nextInt(999) * 10L, random.nextInt(-9, 12)),
        BigDecimal.class);
    add(() -> new BigInteger(90, random), BigInteger.class);
    add(() -> new AtomicLong(random.nextInt()), AtomicLong.class);
    add(() -> oneOf(new UUID(random.nextLong(), random.nextLong()), new UUID(0, 0)), UUID.class);
    add(() -> URI.create("urn:row:" + random.nextInt(99)), URI.class);
    add(() -> new File("/rows/" + random.nextInt(99)), File.class);
    add(() -> Pattern.compile("a{" + random.nextInt(9) + "}"), Pattern.class);
    add(() -> oneOf(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1), Charset.class);
    add(() -> Currency.getInstance(oneOf("EUR", "JPY")), Currency.class);
    add(
        () ->
            Locale.forLanguageTag(
                oneOf(
                    "",
                    "en",
                    "en-US",
                    "und-DE",
                    "es-419",
                    "zh-Hant-TW",
                    "sr-Latn",
                    "de-CH-1901",
                    "th-TH-u-nu-thai",
                    "ja-JP-x-lvariant-JP",
                    "sr-Latn-RS-u-nu-latn")),
        Locale.class);
    add(() -> oneOf(OptionalInt.empty(), OptionalInt.of(random.nextInt())), OptionalInt.class);
    add(() -> oneOf(OptionalLong.empty(), OptionalLong.of(random.nextLong())), OptionalLong.class);
    add(
        () -> oneOf(OptionalDouble.empty(), OptionalDouble.of(random.nextDouble())),
        OptionalDouble.class);
    add(
        () -> value(oneOf(Integer.class, Long.class, Double.class, BigDecimal.class)),
        Number.class);
    add(
        () ->
            value(
                oneOf(
                    String.class,
                    Number.class,
                    Month.class,
                    Year.class,
                    Locale.class,
                    Instant.class,
                    java.sql.Date.class,
                    Rows.Size.class,
                    Rows.Point.class)),
        Object.class);
    add(() -> InetAddress.ofLiteral(oneOf("127.0.0.1", "::1")), InetAddress.class);
    add(
        () -> new InetSocketAddress(InetAddress.ofLiteral(oneOf("127.0.0.1", "::1")), 80),
        InetSocketAddress.class);
    add(RandomRows::url, URL.class);
    add(() -> Path.of("/rows/a b"), Path.class);
    add(() -> ByteBuffer.wrap((byte[]) value(byte[].class)), ByteBuffer.class);
    addTimes();
  }

  private void addTimes() {
    add(this::zoned, ZonedDateTime.class);
    add(() -> zoned().toInstant(), Instant.class);
    add(() -> zoned().toLocalDate(), LocalDate.class);
    add(() -> zoned().toLocalTime(), LocalTime.class);
    add(() -> zoned().toLocalDateTime(), LocalDateTime.class);
    add(() -> zoned().toOffsetDateTime(), OffsetDateTime.class);
    add(() -> zoned().toOffsetDateTime().toOffsetTime(), OffsetTime.class);
    add(() -> zoned().getZone(), ZoneId.class);
    add(() -> zoned().getOffset(), ZoneOffset.class);
    add(() -> oneOf(Year.from(zoned()), Year.of(random.nextInt(-99, 999))), Year.class);
    add(() -> YearMonth.from(zoned()), YearMonth.class);
    add(() -> MonthDay.from(zoned()), MonthDay.class);
    add(() -> Duration.between(zoned(), zoned()), Duration.class);
    add(() -> Period.between(zoned().toLocalDate(), zoned().toLocalDate()), Period.class);
    add(() -> Date.from(zoned().toInstant()), Date.class);
    add(() -> java.sql.Date.valueOf(zoned().toLocalDate()), java.sql.Date.class);
    add(() -> Time.valueOf(zoned().toLocalTime()), Time.class);
    add(() -> Timestamp.from(zoned().toInstant()), Timestamp.class);
    add(() -> GregorianCalendar.from(zoned()), Calendar.class);
    add(() -> TimeZone.getTimeZone(zoned().getZone()), TimeZone.class);
  }

  private void add(Supplier<?> values, Class<?>... types) {
    Stream.of(types).forEach(type -> scalars.put(type, values));
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static URL url() {
    try {
      return URI.create("file:/rows").toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(4); i > 0; i--) {
      text.append(oneOf("a", "Z", " ", "é", "€", "\"", "\\", "/", "\u001f", "\uD83D\uDE00"));
    }
    return text.toString();
  }

  private ZonedDateTime zoned() {
    long second =
        oneOf(
            0L, random.nextLong(70_000) * 86_400, random.nextLong(-2_000_000_000L, 5_000_000_000L));
    int nanos = oneOf(0, 120_000_000, 123_456_000, random.nextInt(1_000_000_000));
    return Instant.ofEpochSecond(second, nanos)
        .atZone(ZoneId.of(oneOf("Z", "UTC", "+05:30", "Europe/Berlin", "America/New_York")));
  }

  Object value(Type type) {
    if (type instanceof ParameterizedType generic) {
      return container((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
    }
    Class<?> raw = type instanceof Class<?> plain ? plain : Rows.Payment.class;
    if (scalars.containsKey(raw)) {
      return scalars.get(raw).get();
    } else if (raw.isEnum()) {
      return oneOf(raw.getEnumConstants());
    } else if (raw.isSealed()) {
      return value(oneOf(raw.getPermittedSubclasses()));
    } else if (raw.isArray()) {
      Object array = Array.newInstance(raw.getComponentType(), random.nextInt(3));
      for (int i = 0; i < Array.getLength(array); i++) {
        Array.set(array, i, value(raw.getComponentType()));
      }
      return array;
    }
    try {
      return object(raw);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot create a " + raw, e);
    }
  }

  private Object object(Class<?> type) throws ReflectiveOperationException {
    Constructor<?> constructor =
        Stream.of(type.getDeclaredConstructors())
            .min(Comparator.comparingInt(Constructor::getParameterCount))
            .orElseThrow();
    constructor.setAccessible(true);
    Object object =
        constructor.newInstance(
            Stream.of(constructor.getGenericParameterTypes()).map(this::valueOrNull).toArray());
    for (Field field : type.isRecord() ? List.<Field>of() : TypeIds.fields(type).toList()) {
      field.setAccessible(true);
      field.set(object, value(field.getGenericType()));
    }
    if (object instanceof Rows.External external) {
      external.kind = external.shape instanceof Rows.Circle ? "circle" : "square";
    }
    return object;
  }

  private @Nullable Object valueOrNull(Type type) {
    boolean isPrimitive = type instanceof Class<?> raw && raw.isPrimitive();
    return !isPrimitive && random.nextInt(8) == 0 ? null : value(type);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // The arguments say which enum it is.
  private Object container(Class<?> type, Type[] arguments) {
    int size = random.nextInt(3);
    if (type == Class.class) {
      return Rows.Point.class;
    } else if (type == Map.Entry.class) {
      return Map.entry(value(arguments[0]), value(arguments[1]));
    } else if (type == Optional.class) {
      return size == 0 ? Optional.empty() : Optional.of(value(arguments[0]));
    } else if (Map.class.isAssignableFrom(type)) {
      Map<Object, Object> map =
          type == EnumMap.class ? new EnumMap((Class) arguments[0]) : new LinkedHashMap<>();
      for (int i = 0; i < size; i++) {
        map.put(value(arguments[0]), value(arguments[1]));
      }
      return map;
    }
    Collection<Object> elements =
        type == EnumSet.class
            ? EnumSet.noneOf((Class) arguments[0])
            : type == Set.class ? new LinkedHashSet<>() : new ArrayList<>();
    for (int i = 0; i < size; i++) {
      elements.add(value(arguments[0]));
    }
    return elements;
  }

  /** Describes every field and class in a value, since few of the classes define equality. */
  static String contents(@Nullable Object value) {
    if (value == null) {
      return "null";
    }
    Object parts =
        switch (value) {
          case Optional<?> optional -> optional.map(RandomRows::contents);
          case Set<?> elements -> elements.stream().map(RandomRows::contents).sorted().toList();
          case Collection<?> elements -> elements.stream().map(RandomRows::contents).toList();
          case Map<?, ?> map ->
              map.entrySet().stream()
                  .map(it -> contents(it.getKey()) + "=" + contents(it.getValue()))
                  .toList();
          case ByteBuffer buffer -> StandardCharsets.ISO_8859_1.decode(buffer.duplicate());
          case Locale locale -> locale.toLanguageTag();
          case Path path -> path;
          case Charset charset -> charset;
          case Date date -> date.getTime();
          case Calendar calendar -> calendar.toInstant() + calendar.getTimeZone().getID();
          case TimeZone zone -> zone.getID();
          case Object[] array -> Stream.of(array).map(RandomRows::contents).toList();
          case Object array when array.getClass().isArray() ->
              Arrays.deepToString(new Object[] {array});
          case Object scalar when scalar instanceof Enum || TrustedTypes.isJdk(scalar.getClass()) ->
              scalar;
          default ->
              TypeIds.fields(value.getClass())
                  .map(field -> field.getName() + "=" + contents(read(field, value)))
                  .toList();
        };
    return value.getClass().getSimpleName() + ":" + parts;
  }

  private static @Nullable Object read(Field field, Object owner) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError("the field was made accessible", e);
    }
  }
}
