package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One block of a configuration, read setting by setting. What was not asked for when all has been
 * read is not known. Every refusal is INVALID_ARGUMENT with the place, what was found there and
 * what was expected.
 */
final class Settings {
  private static final String IDENTIFIER =
      "1 to 64 of A-Z a-z 0-9 . _ -, not beginning with . or -";

  /** What decoders put in the place of bytes that are not text. */
  private static final char LOST = '\uFFFD';

  private final String path;
  private final Config config;
  private final Set<String> asked = new TreeSet<>();

  Settings(String path, Config config) {
    this.path = path;
    this.config = config;
  }

  /** Returns the names of all settings and blocks in this one. */
  Set<String> names() {
    return new TreeSet<>(config.root().keySet());
  }

  /** Returns every setting in and below this block, ordered by name. */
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
    String text = read(name, "a text", () -> config.getString(quoted(name)));
    if (text.indexOf(LOST) >= 0) {
      throw unexpected(name, "text in UTF-8, and from the environment in the locale's encoding");
    }
    return text;
  }

  Path path(String name) {
    String text = name(name);
    try {
      Path path = Path.of(text);
      // Where the locale cannot say the name of the working directory, Java takes another one.
      if (path.isAbsolute() || System.getProperty("user.dir").indexOf(LOST) < 0) {
        return path;
      }
    } catch (InvalidPathException e) {
      // Told below.
    }
    throw unexpected(
        name,
        "a path whose whole name is text in %s, the encoding of the locale; LC_ALL=C.UTF-8 takes any"
            .formatted(System.getProperty("sun.jnu.encoding")));
  }

  /** Returns a text that can be the name of a node, a cluster and the like. */
  String identifier(String name) {
    String text = text(name);
    if (!isIdentifier(text)) {
      throw unexpected(name, IDENTIFIER);
    }
    return text;
  }

  /** Refuses a block of which one setting's own name can not be that of a node. */
  void checkNames() {
    for (String name : names()) {
      if (!isIdentifier(name)) {
        throw refusal(name, IDENTIFIER);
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

  /** Returns a text that is not empty. */
  String name(String name) {
    String text = text(name);
    if (text.isBlank()) {
      throw unexpected(name, "a text that is not empty");
    }
    return text;
  }

  boolean flag(String name) {
    return read(name, "true or false", () -> config.getBoolean(quoted(name)));
  }

  int number(String name, int least, int most) {
    String expected = "a number from " + least + " to " + most;
    int number = read(name, expected, () -> config.getInt(quoted(name)));
    if (number < least || number > most) {
      throw unexpected(name, expected);
    }
    return number;
  }

  int numberOrAuto(String name, int least, int most, int auto) {
    if (text(name).equals("auto")) {
      return auto;
    }
    String expected = "auto or a number from " + least + " to " + most;
    int number = read(name, expected, () -> config.getInt(quoted(name)));
    if (number < least || number > most) {
      throw unexpected(name, expected);
    }
    return number;
  }

  /** Returns a number of bytes. */
  long size(String name, long least, long most) {
    String expected = "a size from " + bytes(least) + " to " + bytes(most);
    long size = read(name, expected, () -> config.getBytes(quoted(name)));
    if (size < least || size > most) {
      throw unexpected(name, expected);
    }
    return size;
  }

  /** Returns a time that is more than nothing. */
  Duration duration(String name) {
    String expected = "a time such as 10s, more than 0";
    Duration time = read(name, expected, () -> config.getDuration(quoted(name)));
    if (time.isNegative() || time.isZero()) {
      throw unexpected(name, expected);
    }
    return time;
  }

  /** Returns a time between two others. */
  Duration duration(String name, Duration least, Duration most) {
    Duration time = duration(name);
    if (time.compareTo(least) < 0 || time.compareTo(most) > 0) {
      throw unexpected(
          name, "a time from %s ms to %s ms".formatted(least.toMillis(), most.toMillis()));
    }
    return time;
  }

  /** Returns an endpoint that others are told: of a port that is known before. */
  Endpoint knownEndpoint(String name) {
    Endpoint endpoint = endpoint(name);
    if (endpoint.port() == 0) {
      throw unexpected(name, "host:port with a port that the other nodes can know");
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

  /**
   * Returns one of some constants.
   *
   * @param besides what the caller takes as well, and has looked for
   */
  <E extends Enum<E>> E oneOf(String name, E[] choices, String besides) {
    String text = text(name);
    for (E choice : choices) {
      if (choice.name().equalsIgnoreCase(text)) {
        return choice;
      }
    }
    Stream<String> names = Stream.of(choices).map(choice -> choice.name().toLowerCase(Locale.ROOT));
    throw unexpected(name, "one of %s, %s".formatted(besides, String.join(", ", names.toList())));
  }

  /** Returns a block whose settings somebody else knows. */
  Map<String, String> free(String name) {
    Settings block = block(name);
    Map<String, String> settings = new TreeMap<>();
    for (String key : block.names()) {
      settings.put(key, block.text(key));
    }
    return settings;
  }

  /** Refuses what was not asked for so far, with the name that was probably meant. */
  void refuseOthers() {
    for (String name : names()) {
      if (!asked.contains(name)) {
        ConfigValue value = config.root().get(name);
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s: there is no setting %s.%s (%s)"
                .formatted(
                    value == null ? path : place(value.origin()),
                    path,
                    name,
                    Spelling.nearest(name, asked)
                        .map(meant -> "did you mean " + path + "." + meant + "?")
                        .orElse("expected: one of " + String.join(", ", asked))));
      }
    }
  }

  /** Returns the refusal of this block as a whole. */
  KvException refusal(String found, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "%s%s: %s (expected: %s)"
            .formatted(
                isDefault() ? "" : place(config.root().origin()) + ": ", path, found, expected));
  }

  /**
   * Returns whether nobody has set anything in this block, which then stands in no file of theirs.
   */
  private boolean isDefault() {
    return config.root().origin().filename() == null && config.root().origin().resource() != null;
  }

  /** Returns where a value stands: file and line, or a variable of the environment. */
  static String place(ConfigOrigin origin) {
    String file = origin.filename() != null ? origin.filename() : origin.resource();
    return file != null && origin.lineNumber() > 0
        ? file + ":" + origin.lineNumber()
        : origin.description();
  }

  private <T> T read(String name, String expected, Supplier<T> reading) {
    asked.add(name);
    try {
      return reading.get();
    } catch (ConfigException e) {
      throw unexpected(name, expected);
    }
  }

  /** Returns the refusal of one setting. */
  KvException unexpected(String name, String expected) {
    ConfigValue value = config.root().get(name);
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "%s: %s.%s: %s (expected: %s)"
            .formatted(
                value == null ? place(config.root().origin()) : place(value.origin()),
                path,
                name,
                value == null ? "missing" : Secrets.printable(name, value),
                expected));
  }

  private static String bytes(long bytes) {
    return bytes >= 1 << 20 && bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
  }

  private static String quoted(String name) {
    return ConfigUtil.quoteString(name);
  }
}
