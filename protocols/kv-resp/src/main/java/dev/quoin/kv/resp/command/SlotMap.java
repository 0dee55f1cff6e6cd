package dev.quoin.kv.resp.command;

import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Presents the cluster to Redis Cluster clients, which route each hash slot to one node. In Quoin
 * any node can execute any command, and shards use a different hash, so slots serve only to spread
 * the load. Each node gets slots in proportion to the number of shards it leads. A node that leads
 * no shard is shown as a replica of one that does.
 */
final class SlotMap {
  static final int SLOTS = 16_384;

  /** The transport name under which the shard map lists each node's RESP port. */
  private static final String WIRE = "netty";

  /**
   * A node as Redis clients see it.
   *
   * @param id the Redis node ID: 40 hexadecimal digits
   * @param port the client port
   * @param slots the node's slots, or null if it is shown as a replica
   */
  record Member(String name, String id, String host, int port, @Nullable Slots slots) {}

  /** An inclusive range of slots. */
  record Slots(int first, int last) {}

  private final List<Member> all = new ArrayList<>();
  private final List<Member> leaders = new ArrayList<>();
  private final Map<Member, Member> followed = new HashMap<>();

  SlotMap(ShardMap map) {
    Map<String, Endpoint> nodes = new TreeMap<>();
    map.nodes()
        .values()
        .forEach(node -> {
          Endpoint endpoint = node.endpoints().get(WIRE);
          if (endpoint != null) {
            nodes.put(node.name(), endpoint);
          }
        });
    Map<String, Integer> led = new HashMap<>();
    for (ShardMap.Pool pool : map.pools().values()) {
      pool.shards().forEach(shard -> led.merge(String.valueOf(shard.leader()), 1, Integer::sum));
    }
    int total = nodes.keySet().stream().mapToInt(name -> led.getOrDefault(name, 0)).sum();
    int before = 0;
    int first = 0;
    for (Map.Entry<String, Endpoint> node : nodes.entrySet()) {
      // If no shard has a leader, as during elections, divide the slots evenly.
      before += total == 0 ? 1 : led.getOrDefault(node.getKey(), 0);
      int next = (int) ((long) SLOTS * before / (total == 0 ? nodes.size() : total));
      Member member =
          member(
              map.clusterId(),
              node.getKey(),
              node.getValue(),
              next > first ? new Slots(first, next - 1) : null);
      all.add(member);
      if (next > first) {
        leaders.add(member);
      }
      first = next;
    }
    for (Member member : all) {
      if (member.slots() == null) {
        followed.put(member, leaders.get(followed.size() % leaders.size()));
      }
    }
  }

  private static Member member(
      String cluster, String name, Endpoint endpoint, @Nullable Slots slots) {
    // Redis reports IP addresses. Some clients try only the first address of a host name.
    String host = endpoint.host().equals("localhost") ? "127.0.0.1" : endpoint.host();
    return new Member(name, id(cluster + "/" + name), host, endpoint.port(), slots);
  }

  private static String id(String name) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-1").digest(name.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-1 is not available", e);
    }
  }

  /** Returns all nodes, sorted by name. */
  List<Member> all() {
    return all;
  }

  /** Returns the nodes that have slots. */
  List<Member> leaders() {
    return leaders;
  }

  /** Returns the node that {@code member} is shown as a replica of, or null if it has slots. */
  @Nullable Member primaryOf(Member member) {
    return followed.get(member);
  }

  /** Returns the nodes that are shown as replicas of {@code leader}. */
  List<Member> followers(Member leader) {
    return all.stream().filter(member -> leader.equals(followed.get(member))).toList();
  }
}
