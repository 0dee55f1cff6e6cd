package dev.quoin.kv.cli.dev;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.security.KeyFiles;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.net.BindException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node of the local cluster that {@code kv dev} runs.
 *
 * @param config the node's configuration file, as passed to {@code kv server}
 * @param port the port for the native protocol, RESP and JSON lines; gRPC uses {@code port + 1},
 *     peer traffic {@code port + 2} and HTTP {@code port + 3}
 */
record DevNode(String name, Path config, int port) {
  /** The distance between the base ports of consecutive nodes. */
  private static final int PORT_STRIDE = 10;

  private static final int PORTS_PER_NODE = 4;

  /** The offset of the HTTP port from a node's base port. */
  static final int HTTP_OFFSET = 3;

  private static final int MAX_PORT = 65_535;

  private static final int READINESS_TIMEOUT_MILLIS = 2_000;

  private static final String BACKUP_MARK = "# kv dev --backup";

  /**
   * Writes the configuration files of a cluster into a directory. Existing files are kept, because
   * the user may have edited them.
   *
   * @param firstPort the base port of the first node, or 0 to pick free ports
   * @throws UsageException if the directory holds a cluster that was created with different options
   */
  static List<DevNode> writeConfigs(
      Path directory, int count, String engine, int firstPort, DevSecurity security)
      throws IOException {
    int first = firstPort == 0 ? freePorts(count) : firstPort;
    if (first + PORT_STRIDE * (count - 1) + PORTS_PER_NODE - 1 > MAX_PORT) {
      throw new UsageException(
          "--port: %s with %s nodes (expected: at most %s)"
              .formatted(first, count, MAX_PORT - PORT_STRIDE * count));
    }
    Files.createDirectories(directory);
    String header =
        "# kv dev --nodes %s --engine %s --port %s%s"
            .formatted(count, engine, first, security.isEnabled() ? " --secure" : "");
    List<String> founders = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      founders.add("n%s = \"localhost:%s\"".formatted(i + 1, first + PORT_STRIDE * i + 2));
    }
    List<DevNode> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = "n" + (i + 1);
      Path config = directory.resolve("node-" + (i + 1) + ".conf");
      nodes.add(new DevNode(name, config, first + PORT_STRIDE * i));
      if (Files.exists(config)) {
        check(config, header);
      } else {
        String store =
            "engine = %s, data = %s"
                .formatted(quoted(engine), quoted(directory.resolve(name).toString()));
        String text =
            text(
                header,
                name,
                String.join(", ", founders),
                store,
                first + PORT_STRIDE * i,
                security);
        // A secure configuration contains the admin password, so only the owner may read it.
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (security.isEnabled()) {
          KeyFiles.writeSecret(config, content);
        } else {
          Files.write(config, content);
        }
      }
    }
    return nodes;
  }

  private static String text(
      String header, String name, String founders, String store, int port, DevSecurity security) {
    return """
    %s
    quoin {
      node    { name = %s }
      cluster { founders { %s } }
      store   { %s }
    }
    """
            .formatted(header, name, founders, store)
        + listeners(port, security)
        + security.settings(true);
  }

  /** Returns the listener configuration for a base port. Port 0 selects ephemeral ports. */
  static String listeners(int port, DevSecurity security) {
    return """
    quoin.listeners {
      main { transport = netty, endpoint = "localhost:%2$s"%1$s }
      grpc { transport = grpc, endpoint = "localhost:%3$s"%1$s }
      web  { transport = http, endpoint = "localhost:%4$s"%1$s }
    }
    """
        .formatted(
            security.listener(),
            port,
            port == 0 ? 0 : port + 1,
            port == 0 ? 0 : port + HTTP_OFFSET);
  }

  /** Returns the configuration line that enables backups, or "" if {@code location} is null. */
  static String backup(@Nullable String location) {
    return location == null
        ? ""
        : "quoin.backup { to = %s, log.interval = 1s } %s\n"
            .formatted(quoted(location), BACKUP_MARK);
  }

  /**
   * Adds, replaces or removes the backup line in the configuration file. Unlike the other options,
   * {@code --backup} may change between runs.
   */
  void backUpTo(@Nullable String location) throws IOException {
    String before = Files.readString(config);
    if (location != null || before.contains(BACKUP_MARK)) {
      Files.writeString(
          config,
          before
                  .lines()
                  .filter(line -> !line.endsWith(BACKUP_MARK))
                  .collect(Collectors.joining("\n", "", "\n"))
              + backup(location));
    }
  }

  /** Returns the environment without {@code QUOIN_*} settings. S3 credentials are kept. */
  static Map<String, String> withoutSettings(Map<String, String> environment) {
    Map<String, String> others = new HashMap<>(environment);
    others.keySet().removeIf(name -> name.startsWith("QUOIN_"));
    return others;
  }

  /** Rejects a configuration written with different options, as nodes persist peer addresses. */
  private static void check(Path config, String header) throws IOException {
    String found = Files.readString(config).lines().findFirst().orElse("");
    if (!found.equals(header)) {
      throw new UsageException(
          "%s was created by '%s'; use the same options or another --data directory"
              .formatted(config, found.replaceFirst("^#\\s*", "")));
    }
  }

  /** Returns {@code text} as a quoted HOCON string. */
  static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /** Returns a base port for which all ports of {@code count} nodes are currently free. */
  private static int freePorts(int count) {
    Random random = new Random();
    for (int attempt = 0; attempt < 1000; attempt++) {
      // Stay below the ephemeral range and above the ports that kv-tck's FreePorts gives to tests.
      int first = 20_000 + random.nextInt(10_000);
      boolean free = true;
      for (int i = 0; free && i < count * PORTS_PER_NODE; i++) {
        int port = first + PORT_STRIDE * (i / PORTS_PER_NODE) + i % PORTS_PER_NODE;
        free = isFree(new Endpoint("localhost", port));
      }
      if (free) {
        return first;
      }
    }
    throw new UsageException(
        "cannot find %s free ports; choose a base port with --port"
            .formatted(count * PORTS_PER_NODE));
  }

  private static boolean isFree(Endpoint endpoint) {
    try (ServerSocket socket =
        new ServerSocket(endpoint.port(), 1, InetAddress.getByName(endpoint.host()))) {
      return socket.isBound();
    } catch (UnknownHostException e) {
      // The node reports the unknown host when it starts.
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns whether a node without TLS, in whose file the user has enabled logins, can serve them.
   */
  boolean isReadyForLogins() {
    return passesReadinessCheck() && !isCreatingAdministrator();
  }

  /**
   * At its first start, a node is ready a moment before it has stored the configured administrator.
   */
  private boolean isCreatingAdministrator() {
    SecurityConfig security = NodeSettings.read(config, System.getenv()).config().security();
    if (security.password().isEmpty()) {
      return false;
    }
    var credentials = new Credentials(security.administrator(), security.password());
    try (KvClient client =
        DevSecurity.NONE
            .client()
            .credentials(() -> credentials)
            .endpoints("localhost:" + port)
            .build()) {
      client.ping();
      return false;
    } catch (KvException e) {
      // A rejection means that the account exists, and has another password by now.
      return e.code().isRetryable();
    }
  }

  private boolean passesReadinessCheck() {
    URI check = URI.create("http://localhost:%s/readyz".formatted(port + HTTP_OFFSET));
    try {
      var connection = (HttpURLConnection) check.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(READINESS_TIMEOUT_MILLIS);
      connection.setReadTimeout(READINESS_TIMEOUT_MILLIS);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      // The node does not listen yet.
      return false;
    }
  }

  /**
   * Checks that this node's ports are free. Otherwise another process would respond in its place.
   *
   * @throws KvException with {@code IN_USE} if a port is taken
   */
  void checkPorts() {
    NodeConfig parsed = NodeSettings.read(config, System.getenv()).config();
    List<Endpoint> endpoints = new ArrayList<>();
    parsed.listeners().forEach(listener -> endpoints.add(listener.options().endpoint()));
    if (parsed.cluster() != null) {
      endpoints.add(parsed.cluster().listen());
    }
    for (Endpoint endpoint : endpoints) {
      if (!isFree(endpoint)) {
        throw KvException.notApplied(
            ErrorCode.IN_USE,
            "%s cannot listen on %s: the port is in use".formatted(name, endpoint),
            new BindException("the port is in use"));
      }
    }
  }
}
