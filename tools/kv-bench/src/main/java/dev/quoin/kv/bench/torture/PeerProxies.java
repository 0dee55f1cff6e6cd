package dev.quoin.kv.bench.torture;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.fault.Proxy;
import dev.quoin.kv.tck.fault.Proxy.Lane;
import dev.quoin.kv.tck.fault.Proxy.Way;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Proxies the traffic between nodes through this process, so that it can be blocked or delayed.
 * Each direction between two nodes is controlled separately, regardless of which node opened the
 * connection.
 */
final class PeerProxies implements AutoCloseable {
  private final List<String> nodes;
  private final Map<String, Lane> lanes = new HashMap<>();
  private final List<Proxy> proxies = new ArrayList<>();

  PeerProxies(List<String> nodes) {
    this.nodes = List.copyOf(nodes);
    for (String from : nodes) {
      for (String to : nodes) {
        lanes.put(from + to, new Lane());
      }
    }
  }

  /** Starts a proxy in front of a node's peer endpoint, and returns the proxy's endpoint. */
  Endpoint startProxy(String node, Endpoint endpoint) throws IOException {
    Proxy proxy = new Proxy(endpoint, hello -> way(caller(hello), node));
    proxies.add(proxy);
    return proxy.endpoint();
  }

  /** Returns the connecting node's name, which ends its handshake, or "" if no name matches. */
  private String caller(byte[] hello) {
    String text = new String(hello, StandardCharsets.ISO_8859_1);
    return nodes.stream().filter(text::endsWith).findFirst().orElse("");
  }

  private Way way(String caller, String node) {
    return caller.isEmpty() ? new Way() : new Way(lane(caller, node), lane(node, caller));
  }

  private Lane lane(String from, String to) {
    Lane lane = lanes.get(from + to);
    if (lane == null) {
      throw new IllegalArgumentException(
          "no link from " + from + " to " + to + "; the nodes are " + nodes);
    }
    return lane;
  }

  /** Blocks all traffic from a node to its peers. */
  void blockOutgoing(String node) {
    nodes.forEach(other -> lane(node, other).hold());
  }

  /** Blocks all traffic to a node from its peers. */
  void blockIncoming(String node) {
    nodes.forEach(other -> lane(other, node).hold());
  }

  /** Delays the traffic between a node and its peers in both directions. */
  void delay(String node, long millis) {
    for (String other : nodes) {
      lane(node, other).delay(millis);
      lane(other, node).delay(millis);
    }
  }

  /** Removes all blocks and delays. */
  void heal() {
    for (Lane lane : lanes.values()) {
      lane.delay(0);
      lane.resume();
    }
  }

  @Override
  public void close() throws IOException {
    heal();
    for (Proxy proxy : proxies) {
      proxy.close();
    }
  }
}
