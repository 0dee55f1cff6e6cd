package dev.quoin.kv.internal.wiring;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * One option of an engine or a transport: its name in a node's settings, its syntax, its range and
 * its default. {@link OptionValues} holds the values that were set. Immutable.
 */
public final class Setting<T> {
  /** The source of time, threads, randomness and files. */
  public static final Setting<Platform> PLATFORM = inCode(Platform.system());

  /** An engine's listener. */
  public static final Setting<StorageListener> LISTENER =
      inCode(StorageListener.logging()).checked(StorageListener::guarded);

  private static final long DAY_MILLIS = 86_400_000;

  /** Whether an engine only reads its files. */
  public static final Setting<Boolean> READ_ONLY = flag("read-only", false);

  /** The time after which an engine syncs buffered writes. */
  public static final Setting<Duration> SYNC_INTERVAL =
      upToADay("sync-interval-millis", "syncInterval (ms)", Duration.ofSeconds(1));

  /** Passes the setting, if it is present, to a consumer. */
  private interface Parser<T> {
    void read(SettingsReader reader, Consumer<T> target);
  }

  private final String name;
  private final T defaultValue;
  private final Parser<T> parser;
  private final UnaryOperator<T> check;

  private Setting(String name, T defaultValue, Parser<T> parser, UnaryOperator<T> check) {
    this.name = name;
    this.defaultValue = defaultValue;
    this.parser = parser;
    this.check = check;
  }

  private Setting(String name, T defaultValue, Parser<T> parser) {
    this(name, defaultValue, parser, value -> value);
  }

  /** Returns an option that only code can set. */
  public static <T> Setting<T> inCode(T defaultValue) {
    return new Setting<>("option", defaultValue, (reader, target) -> {});
  }

  public static Setting<Boolean> flag(String name, boolean defaultValue) {
    return new Setting<>(name, defaultValue, (reader, target) -> reader.flag(name, target));
  }

  public static Setting<String> text(String name, String defaultValue) {
    return new Setting<>(name, defaultValue, (reader, target) -> reader.text(name, target));
  }

  public static Setting<Integer> number(String name, int defaultValue) {
    return new Setting<>(
        name, defaultValue, (reader, target) -> reader.smallNumber(name, target::accept));
  }

  public static Setting<Double> decimal(String name, double defaultValue) {
    return new Setting<>(
        name, defaultValue, (reader, target) -> reader.decimal(name, target::accept));
  }

  public static Setting<Long> size(String name, long defaultBytes) {
    return new Setting<>(name, defaultBytes, (reader, target) -> reader.size(name, target::accept));
  }

  public static Setting<Integer> smallSize(String name, int defaultBytes) {
    return new Setting<>(
        name, defaultBytes, (reader, target) -> reader.smallSize(name, target::accept));
  }

  /** Returns a duration, in which a number without a unit has {@code bareUnit}. */
  public static Setting<Duration> duration(
      String name, ChronoUnit bareUnit, Duration defaultValue) {
    return new Setting<>(
        name, defaultValue, (reader, target) -> reader.duration(name, bareUnit, target));
  }

  /** Returns a duration from zero to one day, in milliseconds unless it has a unit. */
  public static Setting<Duration> upToADay(String name, String label, Duration defaultValue) {
    return duration(name, ChronoUnit.MILLIS, defaultValue)
        .within(label, Duration::toMillis, 0, DAY_MILLIS);
  }

  public static <T> Setting<T> choice(String name, Map<String, T> choices, T defaultValue) {
    return new Setting<>(
        name, defaultValue, (reader, target) -> reader.choice(name, choices, target));
  }

  /** Returns a copy that passes each value through a function, which may adjust or reject it. */
  public Setting<T> checked(UnaryOperator<T> next) {
    return new Setting<>(name, defaultValue, parser, value -> next.apply(check.apply(value)));
  }

  /** Returns a copy that rejects values out of a range. {@code label} names them in the error. */
  public Setting<T> within(String label, ToLongFunction<T> measure, long min, long max) {
    return checked(value -> {
      SettingsReader.inRange(label, measure.applyAsLong(value), min, max);
      return value;
    });
  }

  String name() {
    return name;
  }

  T defaultValue() {
    return defaultValue;
  }

  T check(T value) {
    return check.apply(Objects.requireNonNull(value, name));
  }

  void read(SettingsReader reader, Consumer<T> target) {
    parser.read(reader, value -> target.accept(check(value)));
  }
}
