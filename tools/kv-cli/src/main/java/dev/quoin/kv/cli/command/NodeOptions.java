package dev.quoin.kv.cli.command;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for connecting to nodes: endpoints, transport, TLS and credentials. */
public final class NodeOptions {
  private static final String DEFAULT_ENDPOINT = "localhost:7400";

  /** The default endpoints of {@code kv dev}. All are probed, because a node may be down. */
  private static final List<String> DEV_ENDPOINTS =
      List.of(DEFAULT_ENDPOINT, "localhost:7410", "localhost:7420");

  private static final int CONNECT_MILLIS = 500;

  /** Limits retries to about half a second in total, because a user is waiting for the result. */
  private static final int ATTEMPTS = 6;

  /** In its own class, so that commands without a client do not start the logging system. */
  private static final class LostNodes {
    /** A field, because the logging system holds its loggers weakly. */
    private static final Logger LOG = Logger.getLogger("dev.quoin.kv.client.pool.Reachability");

    /** A command reports an unreachable node in its own output, if that matters. */
    static void silence() {
      LOG.setLevel(Level.OFF);
    }
  }

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Comma-separated node addresses (default: the 'kv dev' cluster at "
              + DEFAULT_ENDPOINT
              + ").")
  String @Nullable [] endpoints;

  @Option(
      names = "--transport",
      paramLabel = "NAME",
      description = "Transport: netty or grpc (default: netty).")
  @Nullable TransportKind transportKind;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "User name for authentication (default: $KV_USER).")
  @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Read the password from the first line of FILE (default: $KV_PASSWORD).")
  @Nullable Path passwordFile;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "Read an authentication token from the first line of FILE (default: $KV_TOKEN).")
  @Nullable Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = {
        "Use TLS and verify the nodes with the CA certificate in this PEM file (default: $KV_CA)."
      })
  @Nullable Path ca;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Client certificate for mutual TLS. Requires --key.")
  @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "Private key of the client certificate.")
  @Nullable Path key;

  /** Returns whether no connection or credential option was given. */
  public boolean isUnset() {
    return connectionOption() == null && user == null && passwordFile == null && tokenFile == null;
  }

  /**
   * Returns the name of an endpoint, transport or TLS option that was given, or null if none was.
   */
  @Nullable String connectionOption() {
    if (endpoints != null) {
      return "--endpoints";
    }
    if (transportKind != null) {
      return "--transport";
    }
    return ca != null ? "--ca" : certificate != null ? "--cert" : key != null ? "--key" : null;
  }

  /** Returns the value of an environment variable, or null if it is unset or empty. */
  private static @Nullable String variable(String name) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? null : value;
  }

  /**
   * Returns a client for interactive use, which gives up after a few attempts unless the node is
   * only busy.
   */
  KvClient client() {
    return KvClientBuilder.ForCommands.giveUpAfter(ATTEMPTS, builder()).build();
  }

  /** Returns a client for interactive use with the given request timeout. */
  public KvClient client(Duration timeout) {
    return KvClientBuilder.ForCommands.giveUpAfter(ATTEMPTS, builder()).timeout(timeout).build();
  }

  /** Returns a builder for a client that keeps retrying until a request times out. */
  KvClientBuilder builder() {
    LostNodes.silence();
    Map<String, @Nullable Object> settings = new HashMap<>(credentials());
    Object trusted = ca == null ? variable("KV_CA") : ca;
    if (trusted == null && (certificate != null || key != null)) {
      throw new UsageException(
          "%s requires --ca, because client certificates are used only with TLS"
              .formatted(certificate != null ? "--cert" : "--key"));
    }
    settings.put("quoin.tls.ca", trusted);
    settings.put("quoin.tls.certificate", certificate);
    settings.put("quoin.tls.key", key);
    TransportKind kind = transportKind == null ? TransportKind.NETTY : transportKind;
    return new StoreOpener(settings::get)
        .client(endpoints == null ? firstListening() : String.join(",", endpoints), kind::client);
  }

  /** Returns the settings for credentials. Options take precedence over environment variables. */
  private Map<String, Object> credentials() {
    if (user != null && tokenFile != null) {
      throw new UsageException("--user and --token-file cannot be used together");
    }
    String name = user == null ? variable("KV_USER") : user;
    if (passwordFile != null && (name == null || tokenFile != null)) {
      System.getLogger(NodeOptions.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "--password-file is ignored; it requires --user or KV_USER, and no --token-file");
    }
    if (tokenFile != null) {
      return Map.of("quoin.token-file", tokenFile);
    }
    String token = variable("KV_TOKEN");
    if (name == null) {
      return token == null ? Map.of() : Map.of("quoin.token", token);
    }
    if (user == null && token != null) {
      throw new UsageException("KV_USER and KV_TOKEN are both set; unset one of them");
    }
    if (passwordFile != null) {
      return Map.of("quoin.username", name, "quoin.password-file", passwordFile);
    }
    String password = System.getenv("KV_PASSWORD");
    if (password == null) {
      throw new UsageException(
          "no password for user " + name + "; use --password-file or set KV_PASSWORD");
    }
    return Map.of("quoin.username", name, "quoin.password", password);
  }

  /** Returns the first {@code kv dev} endpoint that accepts a connection, or else the default. */
  private String firstListening() {
    if (transportKind == null || transportKind == TransportKind.NETTY) {
      for (String endpoint : DEV_ENDPOINTS) {
        Endpoint at = Endpoint.parse(endpoint);
        try (Socket socket = new Socket()) {
          socket.connect(new InetSocketAddress(at.host(), at.port()), CONNECT_MILLIS);
          return endpoint;
        } catch (IOException e) {
          // Try the next endpoint.
        }
      }
    }
    return DEFAULT_ENDPOINT;
  }
}
