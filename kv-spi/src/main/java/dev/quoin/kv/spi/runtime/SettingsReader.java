package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.LocatedSettings;
import dev.quoin.kv.spi.internal.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/**
 * Parses the string settings that an engine or transport factory receives. The factory calls one
 * method for each setting that it supports, and then {@link #end} to reject unknown settings. An
 * invalid setting fails with {@code INVALID_ARGUMENT}. If the map comes from a node's
 * configuration, the message starts with the file and line. Not thread-safe.
 */
public final class SettingsReader {
  private final String owner;
  private final LocatedSettings settings;
  private final Map<String, String> unread;
  private final TreeSet<String> known = new TreeSet<>();

  /**
   * Creates a reader for the given settings.
   *
   * @param owner the component being configured, such as "engine mmap", for error messages
   */
  public SettingsReader(String owner, Map<String, String> settings) {
    this.owner = owner;
    this.settings = LocatedSettings.copyOf(settings);
    this.unread = new TreeMap<>(settings);
  }

  /** Passes the setting to {@code target} as a {@code long}, if it is present. */
  public SettingsReader number(String name, LongConsumer target) {
    return read(
        name,
        value -> {
          try {
            target.accept(Long.parseLong(value));
          } catch (NumberFormatException e) {
            throw invalid(name, value, "a whole number");
          }
        });
  }

  /** Passes the setting to {@code target} as an {@code int}, if it is present. */
  public SettingsReader smallNumber(String name, IntConsumer target) {
    return number(name, narrowing(name, target));
  }

  private static LongConsumer narrowing(String name, IntConsumer target) {
    return value -> target.accept((int) inRange(name, value, Integer.MIN_VALUE, Integer.MAX_VALUE));
  }

  /** Passes a size such as "4096" or "64 MiB" to {@code target} in bytes, if it is present. */
  public SettingsReader size(String name, LongConsumer target) {
    return read(
        name,
        value -> {
          Long bytes = Units.bytes(value);
          if (bytes == null) {
            throw invalid(name, value, "a whole number of bytes, or a size such as 64 MiB");
          }
          target.accept(bytes);
        });
  }

  /** Like {@link #size}, for a size that must fit an {@code int}. */
  public SettingsReader smallSize(String name, IntConsumer target) {
    return size(name, narrowing(name, target));
  }

  /**
   * Passes a duration such as "500ms" or "2 minutes" to {@code target}, if it is present.
   *
   * @param bareUnit the unit of a number that has none, from milliseconds to days
   */
  public SettingsReader duration(String name, ChronoUnit bareUnit, Consumer<Duration> target) {
    return read(
        name,
        value -> {
          Duration time = Units.duration(value, bareUnit);
          if (time == null) {
            throw invalid(name, value, "a duration in ms, s, m, h or d, such as 10s");
          }
          target.accept(time);
        });
  }

  /** Passes the setting to {@code target} as a {@code double}, if it is present. */
  public SettingsReader decimal(String name, DoubleConsumer target) {
    return read(
        name,
        value -> {
          try {
            target.accept(Double.parseDouble(value));
          } catch (NumberFormatException e) {
            throw invalid(name, value, "a number");
          }
        });
  }

  /** Passes the setting to {@code target} unchanged, if it is present. */
  public SettingsReader text(String name, Consumer<String> target) {
    return read(name, target);
  }

  /** Passes the setting, "true" or "false", to {@code target}, if it is present. */
  public SettingsReader flag(String name, Consumer<Boolean> target) {
    return choice(name, new TreeMap<>(Map.of("true", true, "false", false)), target);
  }

  /** Passes the choice that the setting names to {@code target}, if the setting is present. */
  public <T> SettingsReader choice(
      String name, Map<String, ? extends T> choices, Consumer<? super T> target) {
    return read(
        name,
        value -> {
          T chosen = choices.get(value);
          if (chosen == null) {
            throw invalid(name, value, String.join(" or ", new TreeSet<>(choices.keySet())));
          }
          target.accept(chosen);
        });
  }

  /** Throws {@code INVALID_ARGUMENT} if any setting has not been read, listing the known ones. */
  public void end() {
    if (!unread.isEmpty()) {
      String name = unread.keySet().iterator().next();
      throw located(
          name, invalid("setting of " + owner, name, "one of " + String.join(", ", known)));
    }
  }

  /**
   * Returns {@code value} if it is between {@code min} and {@code max}, inclusive.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if it is out of range
   */
  public static long inRange(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw invalid(
          name, String.valueOf(value), max == Long.MAX_VALUE ? ">= " + min : min + " to " + max);
    }
    return value;
  }

  private SettingsReader read(String name, Consumer<String> reader) {
    known.add(name);
    String value = unread.remove(name);
    if (value != null) {
      try {
        reader.accept(value);
      } catch (KvException e) {
        throw located(name, withSettingName(name, e.code(), e));
      } catch (IllegalArgumentException e) {
        throw located(name, withSettingName(name, ErrorCode.INVALID_ARGUMENT, e));
      }
    }
    return this;
  }

  private KvException located(String name, KvException e) {
    String location = settings.location(name);
    return location == null
        ? e
        : KvException.notApplied(e.code(), location + ": " + e.getMessage(), e);
  }

  /** Adds the setting's name to an error from an options class, which uses Java property names. */
  private KvException withSettingName(String name, ErrorCode code, RuntimeException e) {
    String message = String.valueOf(e.getMessage());
    return e instanceof KvException invalid && message.startsWith(name + ":")
        ? invalid
        : KvException.notApplied(code, "setting %s of %s: %s".formatted(name, owner, message), e);
  }

  private static KvException invalid(String name, String value, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, name + ": " + value + " (expected: " + expected + ")");
  }
}
