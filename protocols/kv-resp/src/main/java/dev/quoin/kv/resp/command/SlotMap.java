package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Presents the cluster to one Redis Cluster client: a single master has all hash slots, and the
 * other nodes are its replicas. Every node answers DBSIZE, KEYS and SCAN for the whole cluster, and
 * clients add up the answers of all masters, so a second master would count each key twice.
 *
 * <p>The master is one of the nodes that lead a shard, because a node that stops or is cut off soon
 * leads none. Rendezvous hashing of the client's address chooses among them. All nodes therefore
 * give a client the same answer, different hosts use different nodes, and a node that gains or
 * loses its shards moves only its own clients.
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
   */
  record Member(String name, String id, String host, int port) {}

  private final List<Member> all = new ArrayList<>();
  private final @Nullable Member master;

  /** Creates the view of the client at the IP address {@code client}. */
  SlotMap(ShardMap map, String client) {
    for (ShardMap.Node node : new TreeMap<>(map.nodes()).values()) {
      Endpoint endpoint = node.endpoints().get(WIRE);
      if (endpoint != null) {
        all.add(member(map.clusterId(), node.name(), endpoint));
      }
    }
    Set<@Nullable String> leaders = new HashSet<>();
    for (ShardMap.Pool pool : map.pools().values()) {
      pool.shards().forEach(shard -> leaders.add(shard.leader()));
    }
    // If no shard has a leader, as during elections, the hash alone decides.
    this.master =
        all.stream()
            .max(
                Comparator.comparing((Member member) -> leaders.contains(member.name()))
                    .thenComparingLong(
                        member -> KeyHash.of(Bytes.utf8(client + "/" + member.name()))))
            .orElse(null);
  }

  private static Member member(String cluster, String name, Endpoint endpoint) {
    // Redis reports IP addresses. Some clients try only the first address of a host name.
    String host = endpoint.host().equals("localhost") ? "127.0.0.1" : endpoint.host();
    return new Member(name, id(cluster + "/" + name), host, endpoint.port());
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

  /** Returns the node that has all slots, or null if no node has advertised its port yet. */
  @Nullable Member master() {
    return master;
  }

  /** Returns the other nodes, sorted by name. */
  List<Member> replicas() {
    return all.stream().filter(member -> !member.equals(master)).toList();
  }
}
