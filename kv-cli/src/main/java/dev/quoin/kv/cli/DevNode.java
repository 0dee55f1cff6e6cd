package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
 * One of the nodes that {@code kv dev} runs: a cluster of them on this machine, each with a file of
 * its own configuration.
 *
 * @param name its name in the cluster
 * @param config its configuration, as {@code kv server} takes it
 * @param port where the native protocol, RESP and JSON lines are spoken; gRPC is one port higher,
 *     other nodes are heard on the next, and HTTP is spoken on the one after it
 */
record DevNode(String name, Path config, int port) {
  /** How far the ports of two nodes are apart. */
  private static final int STEP = 10;

  private static final int PORTS_EACH = 4;

  /** How far the port of HTTP is from the first one of a node. */
  static final int HTTP = 3;

  private static final int LAST_PORT = 65_535;

  private static final String BACKUP_MARK = "# kv dev --backup";

  /**
   * Lays a cluster out below a directory. Configuration files that are there are kept as they are,
   * since somebody may have changed them.
   *
   * @param firstPort the port of the first node, or 0 for any that are free
   * @throws UsageException if a cluster of other options is there
   */
  static List<DevNode> layOut(
      Path directory, int count, String engine, int firstPort, DevSecurity security)
      throws IOException {
    int first = firstPort == 0 ? freePorts(count) : firstPort;
    if (first + STEP * (count - 1) + PORTS_EACH - 1 > LAST_PORT) {
      throw new UsageException(
          "--port: %s with %s nodes (expected: at most %s)"
              .formatted(first, count, LAST_PORT - STEP * count));
    }
    Files.createDirectories(directory);
    String made =
        "# kv dev --nodes %s --engine %s --port %s%s"
            .formatted(count, engine, first, security.isOn() ? " --secure" : "");
    List<String> founders = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      founders.add("n%s = \"localhost:%s\"".formatted(i + 1, first + STEP * i + 2));
    }
    List<DevNode> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = "n" + (i + 1);
      Path config = directory.resolve("node-" + (i + 1) + ".conf");
      nodes.add(new DevNode(name, config, first + STEP * i));
      if (Files.exists(config)) {
        check(config, made);
      } else {
        String store =
            "engine = %s, data = %s"
                .formatted(quoted(engine), quoted(directory.resolve(name).toString()));
        String text =
            text(made, name, String.join(", ", founders), store, first + STEP * i, security);
        // With a password in it, it is for this user only.
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (security.isOn()) {
          KeyFiles.writeSecret(config, content);
        } else {
          Files.write(config, content);
        }
      }
    }
    return nodes;
  }

  private static String text(
      String made, String name, String founders, String store, int port, DevSecurity security) {
    return """
        %s
        quoin {
          node    { name = %s }
          cluster { founders { %s } }
          store   { %s }
        }
        """
            .formatted(made, name, founders, store)
        + listeners(port, security)
        + security.settings(true);
  }

  /** Returns the listeners of a node whose first port is given; 0 for any. */
  static String listeners(int port, DevSecurity security) {
    return """
        quoin.listeners {
          main { transport = netty, endpoint = "localhost:%2$s"%1$s }
          grpc { transport = grpc, endpoint = "localhost:%3$s"%1$s }
          web  { transport = http, endpoint = "localhost:%4$s"%1$s }
        }
        """
        .formatted(
            security.listener(), port, port == 0 ? 0 : port + 1, port == 0 ? 0 : port + HTTP);
  }

  /** Returns the line that has a node keep backups in a place; nothing for null. */
  static String backup(@Nullable String place) {
    return place == null
        ? ""
        : "quoin.backup { to = %s, log.interval = 1s } %s\n".formatted(quoted(place), BACKUP_MARK);
  }

  /** Adds, changes or removes that line: unlike other options, it may differ from run to run. */
  void backUpTo(@Nullable String place) throws IOException {
    String before = Files.readString(config);
    if (place != null || before.contains(BACKUP_MARK)) {
      Files.writeString(
          config,
          before
                  .lines()
                  .filter(line -> !line.endsWith(BACKUP_MARK))
                  .collect(Collectors.joining("\n", "", "\n"))
              + backup(place));
    }
  }

  /** Returns the variables that are no settings, such as the credentials of a bucket. */
  static Map<String, String> withoutSettings(Map<String, String> environment) {
    Map<String, String> others = new HashMap<>(environment);
    others.keySet().removeIf(name -> name.startsWith("QUOIN_"));
    return others;
  }

  /** The nodes of a cluster remember where the others are. */
  private static void check(Path config, String made) throws IOException {
    String found = Files.readString(config).lines().findFirst().orElse("");
    if (!found.equals(made)) {
      throw new UsageException(
          "%s was made by '%s' (expected: the same options, or another --data)"
              .formatted(config, found.replaceFirst("^#\\s*", "")));
    }
  }

  /** Returns text as a string of HOCON. */
  static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /** Returns the first port of so many nodes of which all are free now. */
  private static int freePorts(int count) {
    Random random = new Random();
    for (int attempt = 0; attempt < 1000; attempt++) {
      // Below the ephemeral ports, and above those that FreePorts of kv-tck gives to tests.
      int first = 20_000 + random.nextInt(10_000);
      boolean free = true;
      for (int i = 0; free && i < count * PORTS_EACH; i++) {
        free = isFree(first + STEP * (i / PORTS_EACH) + i % PORTS_EACH);
      }
      if (free) {
        return first;
      }
    }
    throw new UsageException("--port: 0 (expected: %s free ports)".formatted(count * PORTS_EACH));
  }

  private static boolean isFree(int port) {
    return isFree(new Endpoint("localhost", port));
  }

  private static boolean isFree(Endpoint endpoint) {
    try (ServerSocket socket =
        new ServerSocket(endpoint.port(), 1, InetAddress.getByName(endpoint.host()))) {
      return socket.isBound();
    } catch (UnknownHostException e) {
      // The node itself says so.
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Refuses to start beside whoever has a port of this node, and would answer in its place.
   *
   * @throws KvException IN_USE
   */
  void checkPorts() {
    NodeConfig its = NodeConfig.read(config, System.getenv());
    List<Endpoint> endpoints = new ArrayList<>();
    its.listeners().forEach(listener -> endpoints.add(listener.options().endpoint()));
    if (its.cluster() != null) {
      endpoints.add(its.cluster().listen());
    }
    for (Endpoint endpoint : endpoints) {
      if (!isFree(endpoint)) {
        throw KvException.notApplied(
            ErrorCode.IN_USE,
            "%s cannot listen at %s: the port is in use".formatted(name, endpoint));
      }
    }
  }
}
