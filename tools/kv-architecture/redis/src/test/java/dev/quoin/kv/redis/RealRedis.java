package dev.quoin.kv.redis;

import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisException;

/** Runs Redis itself: one server, or three primaries with a replica each. */
final class RealRedis {
  private static final int PRIMARIES = 3;
  private static final int SLOTS = 16_384;

  private final List<Process> processes = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();

  private RealRedis() {}

  static Servers start(String program, Path directory, boolean isCluster) throws Exception {
    RealRedis redis = new RealRedis();
    Servers servers =
        new Servers(
            redis.ports,
            index -> kill(redis.processes.get(index)),
            () -> redis.processes.forEach(RealRedis::kill));
    try {
      for (int i = 0; i < (isCluster ? 2 * PRIMARIES : 1); i++) {
        redis.launch(program, directory, isCluster);
        redis.until(i, node -> node.ping().equals("PONG"));
      }
      if (isCluster) {
        redis.formCluster();
      }
      return servers;
    } catch (Exception | AssertionError e) {
      servers.close();
      throw e;
    }
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }

  private void launch(String program, Path directory, boolean isCluster) throws IOException {
    int port = FreePorts.next(2);
    Path config =
        Files.writeString(
            directory.resolve(port + ".conf"),
            """
            bind %1$s
            port %2$s
            dbfilename %2$s.rdb
            repl-diskless-sync-delay 0
                repl-ping-replica-period 1
            cluster-config-file %2$s.nodes
            cluster-port %3$s
            cluster-enabled %4$s
            cluster-node-timeout 1000
            """
                .formatted(Servers.HOST, port, port + 1, isCluster ? "yes" : "no"));
    ports.add(port);
    processes.add(
        new ProcessBuilder(program, config.toString())
            .directory(directory.toFile())
            .redirectOutput(directory.resolve(port + ".log").toFile())
            .start());
  }

  private void formCluster() throws Exception {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      try (Jedis node = new Jedis(Servers.HOST, ports.get(i))) {
        ids.add(node.clusterMyId());
        if (i < PRIMARIES) {
          node.clusterAddSlotsRange(SLOTS * i / PRIMARIES, SLOTS * (i + 1) / PRIMARIES - 1);
        }
        node.sendCommand(
            Protocol.Command.CLUSTER,
            "MEET",
            Servers.HOST,
            String.valueOf(ports.get(0)),
            String.valueOf(ports.get(0) + 1));
      }
    }
    for (int i = PRIMARIES; i < ports.size(); i++) {
      String primary = ids.get(i - PRIMARIES);
      until(i, node -> node.clusterReplicate(primary).equals("OK"));
      until(i, node -> node.info().contains("master_link_status:up"));
    }
    for (int i = 0; i < ports.size(); i++) {
      until(i, node -> node.clusterInfo().contains("cluster_state:ok") && listsReplicas(node));
    }
  }

  /** Jedis knows only the nodes in this reply, which omits a replica until it has received data. */
  private static boolean listsReplicas(Jedis node) {
    List<?> ranges = (List<?>) node.sendCommand(Protocol.Command.CLUSTER, "SLOTS");
    return ranges.stream().allMatch(range -> ((List<?>) range).size() == 4);
  }

  private void until(int index, Predicate<Jedis> condition) throws Exception {
    Awaits.until(
        "Redis to start",
        () -> {
          try (Jedis node = new Jedis(Servers.HOST, ports.get(index))) {
            return condition.test(node);
          } catch (JedisException notYet) {
            return false;
          }
        });
  }
}
