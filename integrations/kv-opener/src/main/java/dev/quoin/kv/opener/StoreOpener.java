package dev.quoin.kv.opener;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.internal.wiring.EngineEvents;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens an embedded store or a client from the {@code quoin.*} settings. A method throws {@code
 * INVALID_ARGUMENT} if its settings are unusable.
 */
public final class StoreOpener {
  /** The engine of a new store unless the user chooses another. */
  public static final String DEFAULT_ENGINE = "mmap";

  /** The settings that this class reads. */
  public static final Set<String> SETTINGS =
      Set.of(
          "quoin.durability",
          "quoin.engine",
          "quoin.password",
          "quoin.password-file",
          "quoin.timeout",
          "quoin.tls.ca",
          "quoin.tls.certificate",
          "quoin.tls.key",
          "quoin.token",
          "quoin.token-file",
          "quoin.username");

  /** Those of the settings that only a client uses. */
  public static final List<String> CLIENT_SETTINGS =
      SETTINGS.stream()
          .filter(
              name -> !Set.of("quoin.durability", "quoin.engine", "quoin.timeout").contains(name))
          .sorted()
          .toList();

  /** An embedded store, and the engine that it owns. */
  public record Embedded(EmbeddedKv kv, StorageEngine engine) {}

  private final Function<String, @Nullable Object> source;

  /** Reads settings by their full names, as text or typed values. Null and "" mean not set. */
  public StoreOpener(Function<String, @Nullable Object> source) {
    this.source = source;
  }

  /** Opens or creates a store with the engine that {@code quoin.engine} names. */
  public Embedded embed(Path directory, Map<String, String> tuning, @Nullable ClassLoader loader) {
    return embed(directory, engine(loader), tuning, StorageListener.logging());
  }

  /** Opens or creates a store. The engine takes its own settings from {@code tuning}. */
  public Embedded embed(
      Path directory,
      StorageEngineFactory factory,
      Map<String, String> tuning,
      StorageListener listener) {
    EmbeddedOptions timed = EmbeddedOptions.defaults().timeout(timeout());
    EmbeddedOptions options = isSet("quoin.durability") ? timed.durability(durability()) : timed;
    EngineEvents events = new EngineEvents();
    StorageEngine engine =
        factory.open(directory, Platform.system(), StorageListener.both(listener, events), tuning);
    return new Embedded(EmbeddedKv.open(engine, options, events), engine);
  }

  /** Configures a client. The transport is created last, so that a bad setting cannot leak it. */
  public KvClientBuilder client(
      String endpoints, Function<@Nullable Tls, ClientTransport> transport) {
    warnIfChanged("quoin.durability", Durability.SYNC.name());
    warnIfChanged("quoin.engine", DEFAULT_ENGINE);
    return KvClient.builder()
        .endpoints(endpoints)
        .timeout(timeout())
        .credentials(credentials())
        .transport(transport.apply(tls()));
  }

  /** Configures a member's client. It keeps its own credentials unless others are set. */
  public void configure(KvClientBuilder client) {
    client.timeout(timeout());
    if (Stream.of("quoin.username", "quoin.token", "quoin.token-file", "quoin.password-file")
        .anyMatch(this::isSet)) {
      client.credentials(credentials());
    }
  }

  /** Warns of an embedded store's setting on a client. The starter always passes the defaults. */
  private void warnIfChanged(String name, String defaultValue) {
    if (isSet(name) && !text(name).equalsIgnoreCase(defaultValue)) {
      System.getLogger(StoreOpener.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "{0}={1} is ignored, because it applies only to an embedded store; configure the nodes instead",
              name,
              text(name));
    }
  }

  /** Returns a new transport for the native protocol, with TLS unless {@code tls} is null. */
  public static ClientTransport netty(@Nullable Tls tls) {
    return NettyTransport.client(NettyOptions.builder().tls(tls).build());
  }

  /** Returns the client's credentials, which follow the changes of a token or password file. */
  Supplier<Credentials> credentials() {
    String user = text("quoin.username");
    String password = text("quoin.password");
    String token = text("quoin.token").strip();
    Path tokenFile = path("quoin.token-file");
    Path passwordFile = path("quoin.password-file");
    Path file = tokenFile != null ? tokenFile : passwordFile;
    if (file == null) {
      Credentials fixed =
          token.isEmpty() ? new Credentials(user, password) : Credentials.ofToken(token);
      return () -> fixed;
    }
    if (tokenFile == null && user.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "quoin.password-file is set, but the user name is missing; set quoin.username");
    }
    boolean isAmbiguous = tokenFile != null && (!user.isEmpty() || passwordFile != null);
    if (isAmbiguous || !password.isEmpty() || !token.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "set only quoin.token-file, or only quoin.username and quoin.password-file");
    }
    return new CredentialsFile(user, file);
  }

  /** Returns the TLS configuration from PEM files, or null if none is set. */
  @Nullable Tls tls() {
    Path certificate = path("quoin.tls.certificate");
    Path key = path("quoin.tls.key");
    Path ca = path("quoin.tls.ca");
    return certificate == null && key == null && ca == null
        ? null
        : Tls.open(new TlsFiles(certificate, key, ca));
  }

  /** Returns the time limit of a call. A number without a unit is in seconds. */
  Duration timeout() {
    if (source.apply("quoin.timeout") instanceof Duration given) {
      return given;
    }
    String value = text("quoin.timeout");
    Duration time = Units.duration(value.isEmpty() ? "10s" : value, ChronoUnit.SECONDS);
    if (time == null || time.compareTo(Duration.ZERO) <= 0) {
      throw invalid("quoin.timeout", value, "a positive duration, such as 10s");
    }
    return time;
  }

  Durability durability() {
    String value = text("quoin.durability");
    return value.isEmpty()
        ? Durability.SYNC
        : Arrays.stream(Durability.values())
            .filter(each -> each.name().equalsIgnoreCase(value))
            .findFirst()
            .orElseThrow(() -> invalid("quoin.durability", value, "none, buffered or sync"));
  }

  /** Returns the installed engines by name. */
  public static SortedMap<String, StorageEngineFactory> engines(@Nullable ClassLoader loader) {
    SortedMap<String, StorageEngineFactory> engines = new TreeMap<>();
    ServiceLoader.load(StorageEngineFactory.class, loader)
        .forEach(found -> engines.put(found.name(), found));
    return engines;
  }

  /** Returns the named engine, or null. The default needs no scan of the class path. */
  public static @Nullable StorageEngineFactory find(String name, @Nullable ClassLoader loader) {
    return name.equals(DEFAULT_ENGINE) ? new MmapEngineFactory() : engines(loader).get(name);
  }

  String engineName() {
    return isSet("quoin.engine") ? text("quoin.engine") : DEFAULT_ENGINE;
  }

  private StorageEngineFactory engine(@Nullable ClassLoader loader) {
    String name = engineName();
    StorageEngineFactory factory = find(name, loader);
    if (factory == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the storage engine '%s' is not on the class path; set quoin.engine to one of %s, or add the engine's module, such as dev.quoin:kv-storage-rocks"
              .formatted(name, engines(loader).keySet()));
    }
    return factory;
  }

  /** Returns whether a setting has a value. */
  public boolean isSet(String name) {
    return !text(name).isBlank();
  }

  private String text(String name) {
    Object value = source.apply(name);
    return value == null ? "" : value.toString();
  }

  private @Nullable Path path(String name) {
    if (source.apply(name) instanceof Path given) {
      return given;
    }
    String value = text(name);
    return value.isBlank() ? null : Path.of(value.strip());
  }

  private static KvException invalid(String name, String value, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, name + ": " + value + " (expected: " + expected + ")");
  }
}
