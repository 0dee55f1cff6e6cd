package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.LocatedSettings;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and validates the settings in one configuration block. It tracks which settings were read,
 * so that the rest can be rejected as unknown. Every error is INVALID_ARGUMENT, and gives the
 * location, the value and what was expected.
 */
final class Settings {
  private static final String IDENTIFIER =
      "1 to 64 letters, digits, '.', '_' or '-', not starting with '.' or '-'";

  /** The character that decoders substitute for invalid bytes. */
  private static final char REPLACEMENT_CHAR = '\uFFFD';

  private final String path;
  private final Config config;
  private final Set<String> consumed = new TreeSet<>();

  Settings(String path, Config config) {
    this.path = path;
    this.config = config;
  }

  /** Returns a copy from which nothing has been read. */
  Settings unread() {
    return new Settings(path, config);
  }

  /** Returns the names of the settings and blocks directly in this block. */
  Set<String> names() {
    return new TreeSet<>(config.root().keySet());
  }

  /** Returns a modifiable copy of all values, by their paths below this block. */
  Map<String, ConfigValue> values() {
    Map<String, ConfigValue> values = new TreeMap<>();
    config.entrySet().forEach(each -> values.put(each.getKey(), each.getValue()));
    return values;
  }

  List<EffectiveSetting> effective() {
    return config.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(each -> effective(each.getKey(), each.getValue()))
        .toList();
  }

  private EffectiveSetting effective(String name, ConfigValue value) {
    String source =
        Layers.isDefault(value.origin()) ? EffectiveSetting.DEFAULT : place(value.origin());
    return new EffectiveSetting(path + "." + name, Secrets.printable(name, value), source);
  }

  Settings block(String name) {
    return read(
        name,
        "a block",
        () -> new Settings(path + "." + name, config.getObject(quoted(name)).toConfig()));
  }

  String text(String name) {
    String text = read(name, "a string", () -> config.getString(quoted(name)));
    if (text.indexOf(REPLACEMENT_CHAR) >= 0) {
      throw unexpected(
          name, "text in UTF-8, or in the locale's encoding for an environment variable");
    }
    return text;
  }

  Path path(String name) {
    String text = name(name);
    try {
      Path path = Path.of(text);
      // If the locale cannot encode the working directory's name, Java resolves relative paths
      // against the wrong directory.
      if (path.isAbsolute() || System.getProperty("user.dir").indexOf(REPLACEMENT_CHAR) < 0) {
        return path;
      }
    } catch (InvalidPathException e) {
      // Reported below.
    }
    throw unexpected(
        name,
        "a path whose absolute form is valid in the locale's encoding, %s; set LC_ALL=C.UTF-8 to allow any path"
            .formatted(System.getProperty("sun.jnu.encoding")));
  }

  /** Returns a string that is valid as the name of a node, cluster or user. */
  String identifier(String name) {
    String text = text(name);
    if (!isIdentifier(text)) {
      throw unexpected(name, IDENTIFIER);
    }
    return text;
  }

  /** Returns a list of strings. A string, as from a variable, is split at commas and spaces. */
  List<String> words(String name, String expected) {
    return read(
        name,
        expected,
        () ->
            config.getAnyRef(quoted(name)) instanceof String text
                ? Pattern.compile("[\\s,]+")
                    .splitAsStream(text.strip())
                    .filter(each -> !each.isEmpty())
                    .toList()
                : config.getStringList(quoted(name)));
  }

  /** Like {@link #words}, for a list of identifiers. */
  List<String> identifiers(String name, String expected) {
    List<String> all = words(name, expected);
    if (!all.stream().allMatch(Settings::isIdentifier)) {
      throw unexpected(name, expected);
    }
    return all;
  }

  /** Checks that every key in this block is a valid node name. */
  void checkNames() {
    for (String name : names()) {
      if (!isIdentifier(name)) {
        throw invalid(name, IDENTIFIER);
      }
    }
  }

  private static boolean isIdentifier(String text) {
    try {
      Arguments.checkName("name", text);
      return true;
    } catch (KvException e) {
      return false;
    }
  }

  /** Returns a string that is not blank. */
  String name(String name) {
    String text = text(name);
    if (text.isBlank()) {
      throw unexpected(name, "a non-empty string");
    }
    return text;
  }

  /** Returns whether the user has set the value at a path below this block. */
  boolean isSet(String relativePath) {
    return !Layers.isDefault(config.getValue(relativePath).origin());
  }

  boolean flag(String name) {
    return read(name, "true or false", () -> config.getBoolean(quoted(name)));
  }

  int number(String name, int min, int max) {
    return number(name, min, max, "a number");
  }

  private int number(String name, int min, int max, String kind) {
    String expected = kind + " from " + min + " to " + max;
    int number = read(name, expected, () -> config.getInt(quoted(name)));
    if (number < min || number > max) {
      throw unexpected(name, expected);
    }
    return number;
  }

  int numberOrAuto(String name, int min, int max, int auto) {
    return text(name).equals("auto") ? auto : number(name, min, max, "auto or a number");
  }

  /** Returns a number of bytes. */
  long size(String name, long min, long max) {
    String expected = "a size from " + bytes(min) + " to " + bytes(max);
    long size = read(name, expected, () -> config.getBytes(quoted(name)));
    if (size < min || size > max) {
      throw unexpected(name, expected);
    }
    return size;
  }

  /** Returns a positive duration. */
  Duration duration(String name) {
    String expected = "a positive duration, such as 10s";
    Duration time = read(name, expected, () -> config.getDuration(quoted(name)));
    if (time.isNegative() || time.isZero()) {
      throw unexpected(name, expected);
    }
    return time;
  }

  /** Returns a duration within inclusive bounds. */
  Duration duration(String name, Duration min, Duration max) {
    Duration time = duration(name);
    if (time.compareTo(min) < 0 || time.compareTo(max) > 0) {
      throw unexpected(
          name, "a duration from %s ms to %s ms".formatted(min.toMillis(), max.toMillis()));
    }
    return time;
  }

  /** Returns a duration of 0 to {@code max} days. A number without a unit means days. */
  Duration days(String name, int max) {
    Duration time = Units.duration(text(name), ChronoUnit.DAYS);
    if (time == null || time.isNegative() || time.compareTo(Duration.ofDays(max)) > 0) {
      throw unexpected(name, "0 to " + max + " days, such as 7 or 36h");
    }
    return time;
  }

  /** Returns an endpoint that other nodes connect to, which therefore cannot have port 0. */
  Endpoint fixedEndpoint(String name) {
    Endpoint endpoint = endpoint(name);
    if (endpoint.port() == 0) {
      throw unexpected(name, "host:port with a port other than 0");
    }
    return endpoint;
  }

  Endpoint endpoint(String name) {
    try {
      return Endpoint.parse(text(name));
    } catch (KvException e) {
      throw unexpected(name, "host:port, such as localhost:7400");
    }
  }

  String oneOf(String name, Collection<String> choices) {
    String text = text(name);
    if (!choices.contains(text)) {
      throw unexpected(name, "one of " + String.join(", ", choices));
    }
    return text;
  }

  /** Returns an enum constant. The error message also lists {@code alternative} as valid. */
  <E extends Enum<E>> E oneOf(String name, E[] choices, String alternative) {
    String text = text(name);
    for (E choice : choices) {
      if (choice.name().equalsIgnoreCase(text)) {
        return choice;
      }
    }
    Stream<String> names = Stream.of(choices).map(choice -> choice.name().toLowerCase(Locale.ROOT));
    throw unexpected(
        name, "one of %s, %s".formatted(alternative, String.join(", ", names.toList())));
  }

  /** Returns a block of settings that an engine or transport interprets. */
  Map<String, String> freeForm(String name) {
    Settings block = block(name);
    Map<String, String> settings = new TreeMap<>();
    Map<String, String> locations = new TreeMap<>();
    block
        .config
        .root()
        .forEach((key, value) -> {
          settings.put(key, block.text(key));
          locations.put(key, place(value.origin()));
        });
    return new LocatedSettings(settings, locations);
  }

  /** Rejects any setting that has not been read, suggesting the name that was probably meant. */
  void rejectUnknown() {
    for (String name : names()) {
      if (!consumed.contains(name)) {
        ConfigValue value = config.root().get(name);
        throw error(
            "%s: unknown setting %s.%s (%s)"
                .formatted(
                    value == null ? path : place(value.origin()),
                    path,
                    name,
                    Spelling.nearest(name, consumed)
                        .map(meant -> "did you mean " + path + "." + meant + "?")
                        .orElse("expected: one of " + String.join(", ", consumed))));
      }
    }
  }

  /** Returns an error about this block as a whole. */
  KvException invalid(String found, String expected) {
    return error(
        "%s%s: %s (expected: %s)"
            .formatted(
                isDefault() ? "" : place(config.root().origin()) + ": ", path, found, expected));
  }

  /** Returns whether this block has only default values, and so no location in the user's file. */
  private boolean isDefault() {
    return config.root().origin().filename() == null && config.root().origin().resource() != null;
  }

  /** Returns the location of a value: a file and line, or an environment variable. */
  static String place(ConfigOrigin origin) {
    String file = origin.filename() != null ? origin.filename() : origin.resource();
    return file != null && origin.lineNumber() > 0
        ? file + ":" + origin.lineNumber()
        : origin.description();
  }

  private <T> T read(String name, String expected, Supplier<T> reading) {
    consumed.add(name);
    try {
      return reading.get();
    } catch (ConfigException e) {
      throw unexpected(name, expected);
    }
  }

  /** Returns an error about the value of one setting. */
  KvException unexpected(String name, String expected) {
    ConfigValue value = config.root().get(name);
    return error(
        "%s: %s.%s: %s (expected: %s)"
            .formatted(
                value == null ? place(config.root().origin()) : place(value.origin()),
                path,
                name,
                value == null ? "missing" : Secrets.printable(name, value),
                expected));
  }

  static KvException error(String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
  }

  private static String bytes(long bytes) {
    return bytes >= 1 << 20 && bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
  }

  private static String quoted(String name) {
    return ConfigUtil.quoteString(name);
  }
}
