package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Stands in for a container runtime. Each container gets a directory for its mounts and its own
 * ports on the loopback address. Host names stay as they are, and resolve by a hosts file.
 */
final class LocalContainers implements AutoCloseable {
  private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+):(7[45]\\d\\d)\\b");

  private final Path directory;
  private final Map<String, Integer> ports = new HashMap<>();
  private final Map<String, List<String>> mounts = new HashMap<>();
  private final List<Node> nodes = new ArrayList<>();

  LocalContainers(Path directory) {
    assertThat(hostsFile()).as("-Djdk.net.hosts.file, which the pom sets").isRegularFile();
    this.directory = directory;
  }

  static Path hostsFile() {
    return Path.of(System.getProperty("jdk.net.hosts.file", "")).toAbsolutePath();
  }

  /** Returns the real port behind a container's port. */
  int port(String host, int port) {
    return ports.computeIfAbsent(host + ":" + port, address -> FreePorts.next(1));
  }

  /** Sends a port of a service to one container. */
  void route(String service, String host, int port) {
    ports.put(service + ":" + port, port(host, port));
  }

  /** Returns the real directory behind a container's mount point. */
  Path mount(String host, String path) throws IOException {
    mounts.computeIfAbsent(host, key -> new ArrayList<>()).add(path);
    return Files.createDirectories(directory.resolve(host + path));
  }

  /** Replaces the addresses and mounted paths that a container sees by the real ones. */
  String localize(String host, String text) {
    String local =
        ADDRESS
            .matcher(text)
            .replaceAll(address -> {
              String name = address.group(1).equals("0.0.0.0") ? host : address.group(1);
              return name + ":" + port(name, Integer.parseInt(address.group(2)));
            });
    return local.replaceAll(
        "(?<=^|\")(?=(" + String.join("|", mounts.get(host)) + ")/)",
        Matcher.quoteReplacement(directory.resolve(host).toString()));
  }

  Map<String, String> localize(String host, Map<String, String> environment) {
    Map<String, String> local = new HashMap<>(environment);
    local.replaceAll((name, value) -> localize(host, value));
    return local;
  }

  NodeConfig start(String host, String text, Map<String, String> environment) {
    NodeConfig config =
        NodeConfig.parse(localize(host, text), "quoin.conf", localize(host, environment));
    assertThat(config.store().data()).as("data is on a volume").startsWithRaw(directory);
    nodes.add(Node.start(config, NodeParts.discovered()));
    return config;
  }

  /** Returns the variables that the Dockerfile sets, which override any configuration file. */
  static Map<String, String> imageEnvironment() throws IOException {
    return Pattern.compile("\\b((?:QUOIN|KV)_\\w+)=(\\S+)")
        .matcher(Files.readString(Manifests.DEPLOY.resolve("Dockerfile")))
        .results()
        .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
  }

  @Override
  public void close() {
    nodes.parallelStream().forEach(node -> node.stop(Duration.ZERO));
  }
}
