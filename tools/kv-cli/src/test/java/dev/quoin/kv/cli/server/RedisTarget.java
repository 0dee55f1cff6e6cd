package dev.quoin.kv.cli.server;

import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A server for Redis clients, in child processes: Redis itself, a standalone node or a cluster. */
abstract class RedisTarget implements AutoCloseable {
  static final String HOST = "localhost";

  final String name;

  /** The directory that {@code kv certs create} has filled. */
  final Path certs;

  final int port = FreePorts.next(9);
  final int tlsPort = port + 1;

  private RedisTarget(String name, Path certs) {
    this.name = name;
    this.certs = certs;
  }

  static RedisTarget redis(Path directory, Path certs) {
    return new Redis(directory, certs);
  }

  static RedisTarget quoin(Path directory, Path certs, int nodes) {
    return new Quoin(directory, certs, nodes);
  }

  abstract void start() throws Exception;

  /** Stops Quoin's first node with SIGTERM, and starts it again. Redis keeps running. */
  abstract void restart() throws Exception;

  @Override
  public abstract void close();

  /** Waits until every shard accepts writes. */
  final void awaitReady() throws Exception {
    Awaits.until(
        name + " accepts writes",
        () -> {
          try (Jedis jedis = new Jedis(HOST, port)) {
            for (int i = 0; i < 20; i++) {
              jedis.set("ready:" + i, "1");
              jedis.del("ready:" + i);
            }
            return true;
          } catch (JedisException notYet) {
            return false;
          }
        });
  }

  private static final class Redis extends RedisTarget {
    private final Path directory;
    private Process process;

    Redis(Path directory, Path certs) {
      super("Redis", certs);
      this.directory = directory;
    }

    @Override
    void start() throws IOException {
      String text =
          """
          bind 127.0.0.1
          port %d
          save ""
          tls-port %d
          tls-cert-file "%s"
          tls-key-file "%s"
          tls-auth-clients no
          """
              .formatted(port, tlsPort, certs.resolve("node.pem"), certs.resolve("node.key"));
      Path config = Files.writeString(directory.resolve("redis.conf"), text);
      try {
        process =
            new ProcessBuilder("redis-server", config.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("redis.log").toFile())
                .start();
      } catch (IOException e) {
        throw new AssertionError("redis-server is missing; run .ci/install redis-server", e);
      }
    }

    @Override
    void restart() {}

    @Override
    public void close() {
      if (process != null) {
        process.destroyForcibly().onExit().join();
      }
    }
  }

  /** Each node has three ports: for clients, for clients with TLS, and for its peers. */
  private static final class Quoin extends RedisTarget {
    private final Path directory;
    private final int nodes;
    private final Map<Integer, NodeProcess> processes = new ConcurrentHashMap<>();

    Quoin(Path directory, Path certs, int nodes) {
      super(nodes == 1 ? "standalone" : "cluster", certs);
      this.directory = directory.resolve(name);
      this.nodes = nodes;
    }

    @Override
    void start() throws IOException {
      Files.createDirectories(directory);
      // The nodes start in parallel, because a founder listens only after it has reached the rest.
      List<CompletableFuture<Void>> starting = new ArrayList<>();
      for (int i = 0; i < nodes; i++) {
        int node = i;
        Files.writeString(file(node, ".conf"), config(node));
        starting.add(
            CompletableFuture.runAsync(() -> serve(node), task -> new Thread(task).start()));
      }
      CompletableFuture.allOf(starting.toArray(CompletableFuture<?>[]::new)).join();
    }

    private Path file(int node, String suffix) {
      return directory.resolve("n" + node + suffix);
    }

    private String config(int node) {
      String text =
          """
          quoin.store { engine = mmap, data = "%s" }
          quoin.listeners.main.endpoint = "localhost:%d"
          quoin.listeners.secure { endpoint = "localhost:%d", tls { certificate = "%s", key = "%s" } }
          """
              .formatted(
                  file(node, ""),
                  port + 3 * node,
                  tlsPort + 3 * node,
                  certs.resolve("node.pem"),
                  certs.resolve("node.key"));
      String founders =
          IntStream.range(0, nodes)
              .mapToObj(i -> "n%d = \"localhost:%d\"".formatted(i, port + 3 * i + 2))
              .collect(Collectors.joining(", "));
      // With the longest heartbeat interval, a pause on a busy machine starts no election.
      String cluster =
          """
          quoin.node.name = n%d
          quoin.cluster { founders { %s }, shards = 3, heartbeat = 1s }
          """
              .formatted(node, founders);
      return nodes == 1 ? text : text + cluster;
    }

    private void serve(int node) {
      try {
        processes.put(node, NodeProcess.serve(file(node, ".conf"), Map.of(), file(node, ".err")));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    void restart() throws Exception {
      processes.get(0).stop();
      serve(0);
      awaitReady();
    }

    @Override
    public void close() {
      processes.values().forEach(NodeProcess::close);
    }
  }
}
