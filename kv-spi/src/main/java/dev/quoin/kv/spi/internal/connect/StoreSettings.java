package dev.quoin.kv.spi.internal.connect;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code quoin.*} settings with which integrations open a store. A method throws {@code
 * INVALID_ARGUMENT} if its settings are unusable.
 */
public final class StoreSettings {
  private final Function<String, @Nullable String> source;

  /** Reads settings by their full names. One that is null or empty is not set. */
  public StoreSettings(Function<String, @Nullable String> source) {
    this.source = source;
  }

  /** Returns the client's credentials, which follow the changes of a token or password file. */
  public Supplier<Credentials> credentials() {
    String user = text("quoin.username");
    String password = text("quoin.password");
    String token = text("quoin.token");
    Path tokenFile = path("quoin.token-file");
    Path passwordFile = path("quoin.password-file");
    Path file = tokenFile != null ? tokenFile : passwordFile;
    if (file == null) {
      Credentials fixed =
          token.isEmpty() ? new Credentials(user, password) : Credentials.ofToken(token);
      return () -> fixed;
    }
    boolean isComplete =
        tokenFile != null ? user.isEmpty() && passwordFile == null : !user.isEmpty();
    if (!isComplete || !password.isEmpty() || !token.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "set only quoin.token-file, or only quoin.username and quoin.password-file");
    }
    try {
      return new CredentialsFile(user, file);
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "cannot read the credentials in " + file + ": " + e, e);
    }
  }

  /** Returns the TLS configuration from PEM files, or null if none is set. */
  public @Nullable Tls tls() {
    Path certificate = path("quoin.tls.certificate");
    Path key = path("quoin.tls.key");
    Path ca = path("quoin.tls.ca");
    return certificate == null && key == null && ca == null
        ? null
        : Tls.open(new TlsFiles(certificate, key, ca));
  }

  /** Returns the time limit of a call. A number without a unit is in seconds. */
  public Duration timeout() {
    String value = text("quoin.timeout");
    Duration time = Units.duration(value.isEmpty() ? "10s" : value, ChronoUnit.SECONDS);
    if (time == null || time.compareTo(Duration.ZERO) <= 0) {
      throw invalid("quoin.timeout", value, "a positive duration, such as 10s");
    }
    return time;
  }

  /** Returns the durability of an embedded store. */
  public Durability durability() {
    String value = text("quoin.durability");
    return value.isEmpty()
        ? Durability.BUFFERED
        : Arrays.stream(Durability.values())
            .filter(each -> each.name().equalsIgnoreCase(value))
            .findFirst()
            .orElseThrow(() -> invalid("quoin.durability", value, "none, buffered or sync"));
  }

  /** Finds the engine that {@code quoin.engine} names. */
  public static StorageEngineFactory engine(String name, @Nullable ClassLoader loader) {
    Map<String, StorageEngineFactory> engines = new TreeMap<>();
    ServiceLoader.load(StorageEngineFactory.class, loader)
        .forEach(found -> engines.put(found.name(), found));
    StorageEngineFactory factory = engines.get(name);
    if (factory == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the storage engine '%s' is not on the class path; set quoin.engine to one of %s, or add the engine's module, such as dev.quoin:kv-storage-rocks"
              .formatted(name, engines.keySet()));
    }
    return factory;
  }

  /** Decodes a text file. Editors on Windows save UTF-16, or UTF-8 with a byte order mark. */
  public static String decode(byte[] bytes) {
    boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xFE) == 0xFE;
    String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Returns whether a setting has a value. */
  public boolean isSet(String name) {
    return !text(name).isBlank();
  }

  private String text(String name) {
    String value = source.apply(name);
    return value == null ? "" : value;
  }

  private @Nullable Path path(String name) {
    String value = text(name);
    return value.isBlank() ? null : Path.of(value.strip());
  }

  private static KvException invalid(String name, String value, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, name + ": " + value + " (expected: " + expected + ")");
  }
}
