package dev.quoin.kv.consensus.group;

import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyPeers;
import dev.quoin.kv.tck.fault.PausablePlatform;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.replication.ReplicatedStore;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One group on three nodes, without servers or a transport for clients. The disks are in memory,
 * and lose power when a node is killed.
 */
final class GroupOfThree implements ReplicatedStore {
  private static final int SNAPSHOT_EVERY = 200;

  /** The fault injectors of a node, from one start to the next crash. */
  private record Environment(CrashableFiles disk, PausablePlatform process, FaultyPeers peers) {}

  private final LoopbackTransport network = LoopbackTransport.in(Platform.system());
  private final ConcurrentHashMap<String, TestNode> nodes = new ConcurrentHashMap<>();
  private final Map<String, Environment> environments = new ConcurrentHashMap<>();
  private final Map<String, CrashableFiles> disks = new ConcurrentHashMap<>();
  private final Set<String> cut = ConcurrentHashMap.newKeySet();

  GroupOfThree() {
    TestNode.MEMBERS.forEach(id -> start(id, new CrashableFiles()));
  }

  private void start(NodeId id, CrashableFiles disk) {
    PausablePlatform process = new PausablePlatform(Platform.system().withFiles(disk));
    FaultyPeers peers = new FaultyPeers(network.peer(), Platform.system().random());
    environments.put(id.name(), new Environment(disk, process, peers));
    new TestNode(id, Path.of("/data"), process.platform(), peers, nodes, SNAPSHOT_EVERY).connect();
  }

  private Environment environment(String node) {
    Environment found = environments.get(node);
    if (found == null) {
      throw new IllegalArgumentException("node: " + node + " (expected: " + nodes() + ")");
    }
    return found;
  }

  /** Returns a node, or null if it is not running. */
  @Nullable TestNode node(String name) {
    return nodes.get(name);
  }

  /** Returns whether one node can reach another, or itself. */
  boolean canReach(String from, String to) {
    return nodes.containsKey(to) && (from.equals(to) || !(cut.contains(from) || cut.contains(to)));
  }

  @Override
  public Set<Fault> faults() {
    return EnumSet.allOf(Fault.class);
  }

  @Override
  public List<String> nodes() {
    return TestNode.MEMBERS.stream().map(NodeId::name).toList();
  }

  @Override
  public Kv client() {
    return new GroupKv(this, nodes());
  }

  @Override
  public Kv client(String node) {
    return new GroupKv(this, List.of(node));
  }

  /** Simulates a power loss, which may lose unsynced writes. */
  @Override
  public void kill(String node) {
    Environment environment = environment(node);
    environment.peers.lose(100, 100);
    disks.put(node, environment.disk.afterPowerLoss(Platform.system().random().nextLong()));
    environment.process.resume();
    TestNode killed = nodes.get(node);
    if (killed != null) {
      killed.kill();
    }
  }

  @Override
  public void restart(String node) {
    CrashableFiles disk = disks.remove(node);
    if (disk != null) {
      start(new NodeId(node + "#1"), disk);
    }
  }

  @Override
  public void cut(String node) {
    cut.add(node);
    environment(node).peers.lose(100, 100);
  }

  @Override
  public void heal(String node) {
    environment(node).peers.lose(0, 0);
    cut.remove(node);
  }

  @Override
  public void pause(String node) {
    environment(node).process.pause();
  }

  @Override
  public void resume(String node) {
    environment(node).process.resume();
  }

  @Override
  public String describe() {
    StringBuilder text = new StringBuilder();
    nodes.forEach(
        (name, node) ->
            text.append(name)
                .append(cut.contains(name) ? " (cut off): " : ": ")
                .append(node.replica.status())
                .append(" members ")
                .append(node.replica.member().members())
                .append(" failures ")
                .append(node.failures)
                .append('\n'));
    return text.toString();
  }

  @Override
  public void close() {
    List.copyOf(nodes.values()).forEach(TestNode::close);
  }
}
