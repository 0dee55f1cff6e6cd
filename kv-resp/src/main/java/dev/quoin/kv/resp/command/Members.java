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
 * The nodes of a cluster as clients of Redis Cluster see them, who send each hash slot to one node.
 * Here any node carries out any command, and the slot of a key tells nothing of its shard, as the
 * two go by different hashes: so slots only say whom to ask. It is those that lead shards, in
 * proportion to how many. Whoever leads none is shown as the replica of one that does.
 */
final class Members {
  static final int SLOTS = 16_384;

  /** The wire by which the map knows this port. */
  private static final String WIRE = "netty";

  /**
   * A node.
   *
   * @param name its name
   * @param id what clients know it by: 40 hexadecimal digits
   * @param host where clients find it
   * @param port the port
   * @param slots the slots it is asked for, or null if it is shown as a replica
   */
  record Member(String name, String id, String host, int port, @Nullable Slots slots) {}

  /** Slots that follow each other, both ends included. */
  record Slots(int first, int last) {}

  private final List<Member> all = new ArrayList<>();
  private final List<Member> leaders = new ArrayList<>();
  private final Map<Member, Member> followed = new HashMap<>();

  Members(ShardMap map) {
    Map<String, Endpoint> nodes = new TreeMap<>();
    map.nodes()
        .values()
        .forEach(
            node -> {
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
      // Without leaders, as while they are elected, all nodes are as good.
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
    // Redis tells addresses; of a name that has several, some clients try only the first.
    String host = endpoint.host().equals("localhost") ? "127.0.0.1" : endpoint.host();
    return new Member(name, id(cluster + "/" + name), host, endpoint.port(), slots);
  }

  private static String id(String name) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-1").digest(name.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  /** Returns all nodes, in the order of their names. */
  List<Member> all() {
    return all;
  }

  /** Returns the nodes that have slots. */
  List<Member> leaders() {
    return leaders;
  }

  /** Returns whose replica a node is shown as, or null if it has slots. */
  @Nullable Member followedBy(Member member) {
    return followed.get(member);
  }

  /** Returns the nodes that are shown as replicas of one. */
  List<Member> followers(Member leader) {
    return all.stream().filter(member -> leader.equals(followed.get(member))).toList();
  }
}
