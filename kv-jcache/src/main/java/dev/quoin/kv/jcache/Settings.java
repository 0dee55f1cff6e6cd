package dev.quoin.kv.jcache;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.spi.codec.SerializationCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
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
      byte[] bytes = in.readAllBytes();
      // Editors on Windows save UTF-16, or UTF-8 with a byte order mark.
      boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xFE) == 0xFE;
      String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
      Properties file = new Properties();
      file.load(new StringReader(text.startsWith("\uFEFF") ? text.substring(1) : text));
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

  /** Returns the expiry of the entries in a cache that has JCache's default policy. */
  Expiry defaultExpiry() {
    String seconds = get("quoin.default-ttl-seconds");
    try {
      return seconds == null
          ? Expiry.NEVER
          : Expiry.after(Duration.ofSeconds(Long.parseLong(seconds)));
    } catch (IllegalArgumentException e) {
      throw new CacheException(
          "quoin.default-ttl-seconds: " + seconds + " (expected: a positive integer)", e);
    }
  }

  String keyspace() {
    return Objects.requireNonNullElse(get("quoin.keyspace"), "jcache");
  }

  /** Returns a codec that trusts the configured patterns and the packages of the cache's types. */
  SerializationCodec codec(Class<?> keyType, Class<?> valueType) {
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
      return SerializationCodec.of(loader, patterns, TRUSTED_CLASSES);
    } catch (IllegalArgumentException e) {
      throw new CacheException(TRUSTED_CLASSES + " is malformed: " + e.getMessage(), e);
    }
  }
}
