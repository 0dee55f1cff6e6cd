package dev.quoin.kv.jcache;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.opener.TextFile;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.spi.internal.Units;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a cache manager. A setting is taken from the given properties, from the
 * properties file that the URI names, or from the system properties, in that order.
 *
 * @param namespace separates the caches of different managers in one store
 */
record Settings(URI uri, ClassLoader loader, Properties given, Properties file, String namespace) {
  static final String TRUSTED_CLASSES = "quoin.trusted-classes";
  private static final String CONNECT_AT_STARTUP = "quoin.connect-at-startup";
  private static final String ENGINE_PREFIX = "quoin.engine-settings.";
  private static final Set<String> NAMES =
      Set.of(
          CONNECT_AT_STARTUP,
          "quoin.data",
          "quoin.default-ttl-seconds",
          "quoin.endpoints",
          "quoin.keyspace",
          BoundedCaches.NAMES,
          BoundedCaches.MAX_ENTRIES,
          BoundedCaches.MAX_BYTES,
          NearCaches.MAX_STALENESS,
          NearCaches.MAX_ENTRIES,
          QuoinCachingProvider.KV,
          QuoinCachingProvider.PRIVATE,
          TRUSTED_CLASSES);

  static Settings of(URI uri, ClassLoader loader, Properties given) {
    boolean isFile = uri.toString().endsWith(".properties");
    // The location of a file differs between the processes that share a cache.
    return new Settings(
        uri,
        loader,
        given,
        isFile ? read(uri, loader) : new Properties(),
        isFile || uri.equals(QuoinCachingProvider.DEFAULT_URI) ? "" : uri.toString());
  }

  private static Properties read(URI uri, ClassLoader loader) {
    String scheme = uri.getScheme();
    try (InputStream in =
        scheme == null || scheme.equals("classpath")
            ? loader.getResourceAsStream(uri.getSchemeSpecificPart().replaceFirst("^/+", ""))
            : uri.toURL().openStream()) {
      if (in == null) {
        throw new CacheException("Cannot find " + uri + " on the class path");
      }
      Properties file = new Properties();
      file.load(new StringReader(TextFile.decode(in.readAllBytes())));
      return file;
    } catch (IOException | IllegalArgumentException e) {
      throw new CacheException("Cannot read the cache settings in " + uri + ": " + e, e);
    }
  }

  /** Returns a setting without surrounding spaces, or null if it is absent or blank. */
  @Nullable String get(String name) {
    String value = given.getProperty(name, file.getProperty(name, System.getProperty(name)));
    return value == null || value.isBlank() ? null : value.strip();
  }

  /** Logs misspelled names. Skips the system properties, which other parts of Quoin read too. */
  void warnOfUnknownNames() {
    Set<String> known = new TreeSet<>(NAMES);
    known.addAll(StoreOpener.SETTINGS);
    for (Properties source : List.of(given, file)) {
      for (String name : source.stringPropertyNames()) {
        if (name.startsWith("quoin.") && !name.startsWith(ENGINE_PREFIX) && !known.contains(name)) {
          Resources.LOG.log(
              System.Logger.Level.WARNING,
              "Ignoring the unknown setting " + Escapes.of(name) + "; the settings are " + known);
        }
      }
    }
  }

  /** Logs the settings that this manager does not use. Skips the system properties too. */
  void warnOfUnused() {
    warn(
        given.entrySet().stream()
            .filter(each -> !(each.getValue() instanceof String))
            .map(each -> each.getKey().toString())
            .filter(name -> !name.equals(QuoinCachingProvider.KV)),
        "only strings are read; use Properties.setProperty");
    if (given.containsKey(QuoinCachingProvider.KV)) {
      warn(
          names()
              .filter(name ->
                  StoreOpener.SETTINGS.contains(name)
                      || name.startsWith(ENGINE_PREFIX)
                      || Set.of("quoin.data", "quoin.endpoints").contains(name)),
          "quoin.kv is a store that is already open");
    } else if (get("quoin.endpoints") == null) {
      warn(names().filter(StoreOpener.CLIENT_SETTINGS::contains), "quoin.endpoints is not set");
    } else {
      warn(names().filter(name -> name.startsWith(ENGINE_PREFIX)), "the store is not embedded");
      if (get("quoin.token") != null) {
        warn(
            names().filter(Set.of("quoin.username", "quoin.password")::contains),
            "quoin.token is set");
      }
    }
    if (get(NearCaches.MAX_STALENESS) == null) {
      warn(
          names().filter(NearCaches.MAX_ENTRIES::equals), NearCaches.MAX_STALENESS + " is not set");
    }
  }

  /** Logs the settings in which a later request for the same manager differs. */
  void warnOfDifferences(Properties later) {
    warn(
        later.entrySet().stream()
            .filter(each ->
                !each.getValue().equals(given.get(each.getKey()))
                    && !each.getValue().equals(get(each.getKey().toString())))
            .map(each -> each.getKey().toString()),
        "the manager " + uri + " is already open; use another URI, or quoin.private-manager=true");
  }

  private Stream<String> names() {
    return Stream.of(given, file)
        .flatMap(source -> source.stringPropertyNames().stream())
        .filter(name -> get(name) != null);
  }

  private static void warn(Stream<String> names, String cause) {
    List<String> ours =
        names.filter(name -> name.startsWith("quoin.")).distinct().sorted().toList();
    if (!ours.isEmpty()) {
      Resources.LOG.log(
          System.Logger.Level.WARNING,
          "Ignoring " + String.join(", ", ours) + ", because " + cause);
    }
  }

  /** Returns false if the manager must open without waiting for its nodes. */
  boolean connectsAtStartup() {
    return !"false".equalsIgnoreCase(get(CONNECT_AT_STARTUP));
  }

  StoreOpener opener() {
    return new StoreOpener(this::get);
  }

  /** Returns the settings under {@code quoin.engine-settings}, without that prefix. */
  Map<String, String> engineSettings() {
    Map<String, String> found = new TreeMap<>();
    for (Properties source : List.of(given, file, System.getProperties())) {
      for (String name : source.stringPropertyNames()) {
        String value = name.startsWith(ENGINE_PREFIX) ? get(name) : null;
        if (value != null) {
          found.put(name.substring(ENGINE_PREFIX.length()), value);
        }
      }
    }
    return found;
  }

  /** Returns the expiry of the entries in a cache that has JCache's default policy. */
  Expiry defaultExpiry() {
    String seconds = get("quoin.default-ttl-seconds");
    if (seconds == null) {
      return Expiry.NEVER;
    }
    try {
      Duration time = Units.duration(seconds, ChronoUnit.SECONDS);
      return Expiry.after(time != null ? time : Duration.ofSeconds(Long.parseLong(seconds)));
    } catch (IllegalArgumentException e) {
      throw new CacheException(
          "quoin.default-ttl-seconds: "
              + seconds
              + " (expected: a positive integer, or a duration such as 10m)",
          e);
    }
  }

  String keyspace() {
    return Objects.requireNonNullElse(get("quoin.keyspace"), "jcache");
  }

  /**
   * Returns a codec that trusts the configured patterns and the packages of the cache's types.
   *
   * @param holdsState whether a value of a changed class is still read, instead of counting as
   *     absent
   */
  SerializationCodec codec(Class<?> keyType, Class<?> valueType, boolean holdsState) {
    String configured = get(TRUSTED_CLASSES);
    List<String> patterns =
        new ArrayList<>(configured == null ? List.of() : List.of(configured.split("[,;]", -1)));
    for (Class<?> type : List.of(keyType, valueType)) {
      if (!type.getPackageName().matches("javax?\\..*")) {
        patterns.add(
            type.getPackageName().isEmpty() ? type.getName() : type.getPackageName() + ".*");
      }
    }
    try {
      SerializationCodec codec = SerializationCodec.of(loader, patterns, TRUSTED_CLASSES);
      return holdsState ? codec : codec.rejectingChangedClasses();
    } catch (IllegalArgumentException e) {
      throw new CacheException(TRUSTED_CLASSES + " is malformed: " + e.getMessage(), e);
    }
  }
}
