package dev.quoin.kv;

import static java.util.Map.entry;

import dev.quoin.kv.TupleField.Integral;
import dev.quoin.kv.TupleField.Plain;
import dev.quoin.kv.tuple.TupleReader;
import dev.quoin.kv.tuple.TupleWriter;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The types of tuple components other than records, and the elements that each is stored as. */
final class TupleTypes {
  static final String NAMES =
      "an integer, float, double, BigDecimal, boolean, String, Bytes, UUID, Instant, LocalDate, LocalDateTime, OffsetDateTime, enum or record";

  private static final int MAX_NANO = 999_999_999;
  private static final Instant FIRST_IN_UTC = LocalDateTime.MIN.toInstant(ZoneOffset.UTC);
  private static final Instant LAST_IN_UTC = LocalDateTime.MAX.toInstant(ZoneOffset.UTC);

  private static final Map<Class<?>, TupleField> BUILT_IN =
      Map.ofEntries(
          entry(Long.class, new Integral(Long.MIN_VALUE, Long.MAX_VALUE, value -> value)),
          entry(
              Integer.class,
              new Integral(Integer.MIN_VALUE, Integer.MAX_VALUE, value -> (int) value)),
          entry(
              Short.class, new Integral(Short.MIN_VALUE, Short.MAX_VALUE, value -> (short) value)),
          entry(Byte.class, new Integral(Byte.MIN_VALUE, Byte.MAX_VALUE, value -> (byte) value)),
          plain(Float.class, TupleWriter::float32, TupleReader::float32),
          plain(Double.class, TupleWriter::float64, TupleReader::float64),
          plain(BigDecimal.class, TupleWriter::decimal, TupleReader::decimal),
          plain(Boolean.class, TupleWriter::flag, TupleReader::flag),
          plain(String.class, TupleTypes::writeText, TupleTypes::readText),
          plain(
              Bytes.class,
              (out, bytes) -> out.bytes(UnsafeBytes.exactArray(bytes)),
              in -> UnsafeBytes.wrap(in.bytes())),
          plain(UUID.class, TupleWriter::uuid, TupleReader::uuid),
          plain(
              LocalDate.class,
              (out, date) -> out.integer(date.toEpochDay()),
              in ->
                  LocalDate.ofEpochDay(
                      in.integer(LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay()))),
          plain(
              Instant.class,
              TupleTypes::writeInstant,
              in -> readInstant(in, Instant.MIN, Instant.MAX)),
          plain(
              LocalDateTime.class,
              (out, time) -> writeInstant(out, time.toInstant(ZoneOffset.UTC)),
              in ->
                  LocalDateTime.ofInstant(
                      readInstant(in, FIRST_IN_UTC, LAST_IN_UTC), ZoneOffset.UTC)),
          plain(
              OffsetDateTime.class,
              (out, time) -> writeInstant(out, time.toInstant()),
              TupleTypes::readOffsetTime));

  private TupleTypes() {}

  /** Returns the field for a class that is not primitive, or null if there is none. */
  static @Nullable TupleField field(Class<?> type) {
    return type.isEnum() ? ofEnum(type) : BUILT_IN.get(type);
  }

  private static <T> Map.Entry<Class<?>, TupleField> plain(
      Class<T> type, BiConsumer<TupleWriter, T> writer, Function<TupleReader, T> reader) {
    return entry(type, new Plain<>(type, writer, reader));
  }

  private static <E> TupleField ofEnum(Class<E> type) {
    Map<String, E> constants = new HashMap<>();
    for (E constant : type.getEnumConstants()) {
      constants.put(((Enum<?>) constant).name(), constant);
    }
    return new Plain<>(
        type,
        (out, constant) -> writeText(out, ((Enum<?>) constant).name()),
        in -> {
          String name = readText(in);
          E constant = constants.get(name);
          if (constant == null) {
            throw new IllegalArgumentException(type.getName() + " has no constant " + name);
          }
          return constant;
        });
  }

  private static void writeText(TupleWriter out, String text) {
    out.string(UnsafeBytes.exactArray(Bytes.utf8(text)));
  }

  private static String readText(TupleReader in) {
    return Codec.utf8().decode(UnsafeBytes.wrap(in.string()));
  }

  private static void writeInstant(TupleWriter out, Instant time) {
    out.integer(time.getEpochSecond());
    out.integer(time.getNano());
  }

  private static Instant readInstant(TupleReader in, Instant min, Instant max) {
    return Instant.ofEpochSecond(
        in.integer(min.getEpochSecond(), max.getEpochSecond()), in.integer(0, MAX_NANO));
  }

  /** Returns the time in UTC, except for the first and last 18 hours, which have no date there. */
  private static OffsetDateTime readOffsetTime(TupleReader in) {
    Instant time = readInstant(in, OffsetDateTime.MIN.toInstant(), OffsetDateTime.MAX.toInstant());
    if (time.isBefore(FIRST_IN_UTC)) {
      return time.atOffset(ZoneOffset.MAX);
    }
    return time.atOffset(time.isAfter(LAST_IN_UTC) ? ZoneOffset.MIN : ZoneOffset.UTC);
  }
}
