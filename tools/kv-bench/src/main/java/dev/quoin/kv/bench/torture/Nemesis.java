package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Injects faults into one cluster node at a time, and then heals them. */
final class Nemesis implements AutoCloseable {
  private static final int KILLED = 0;
  private static final int PAUSED = 4;
  private static final int MAX_FAULT_MILLIS = 5_000;
  private static final int MAX_DELAY_MILLIS = 100;

  /** How long a node may take to detect a full disk. */
  private static final int DETECT_FULL_MILLIS = 8_000;

  /**
   * How long a node may take to exit after it detects a full disk: two seconds to finish its calls,
   * plus the time to close.
   */
  private static final int EXIT_MILLIS = 4_000;

  private final LocalCluster cluster;
  private final List<String> nodes;
  private final String last;
  private final PeerProxies links;
  private final @Nullable SmallDisk disk;
  private final SplittableRandom random;
  private final FaultLog faultLog;

  /** Creates a nemesis. {@code disk} is the last node's, or null for no disk-full faults. */
  Nemesis(
      LocalCluster cluster, @Nullable SmallDisk disk, SplittableRandom random, FaultLog faultLog) {
    this.cluster = cluster;
    this.nodes = cluster.nodes();
    this.last = nodes.getLast();
    this.links = new PeerProxies(nodes);
    this.disk = disk;
    this.random = random;
    this.faultLog = faultLog;
  }

  /** Waits until the cluster has recovered. */
  interface RecoveryWait {
    void await() throws IOException, InterruptedException;
  }

  /**
   * Restarts each node so that its peers reach it through {@link PeerProxies}. Also moves the last
   * node's data directory to the small disk, if there is one.
   */
  void prepare(RecoveryWait recovery) throws IOException, InterruptedException {
    for (String node : nodes) {
      prepare(node);
      recovery.await();
    }
  }

  private void prepare(String node) throws IOException {
    cluster.stop(node);
    String endpoint = cluster.peerEndpoint(node);
    Endpoint reached = links.startProxy(node, Endpoint.parse(endpoint));
    for (String each : nodes) {
      cluster.reconfigure(each, text -> text.replace("\"" + endpoint + "\"", quoted(reached)));
    }
    cluster.reconfigure(
        node, text -> text + "quoin.cluster.peer.endpoint = \"%s\"%n".formatted(endpoint));
    if (disk != null && node.equals(last)) {
      cluster.reconfigure(
          node, text -> text + "quoin.store.data = \"%s\"%n".formatted(disk.data()));
    }
    cluster.restart(node);
  }

  private static String quoted(Endpoint endpoint) {
    return "\"" + endpoint + "\"";
  }

  /**
   * Kills or pauses a random node. Unlike {@link #next()}, this does not require {@link #prepare}.
   */
  void nextProcessFault() throws IOException, InterruptedException {
    next(random.nextBoolean() ? KILLED : PAUSED);
  }

  void next() throws IOException, InterruptedException {
    next(random.nextInt(disk == null ? 9 : 10));
  }

  private void next(int kind) throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(random.nextInt(500, 3_000));
    String victim = nodes.get(random.nextInt(nodes.size()));
    int durationMillis = random.nextInt(100, MAX_FAULT_MILLIS);
    switch (kind) {
      case KILLED, 1, 2, 3 -> {
        faultLog.add("kill -9", victim);
        cluster.kill(victim);
        TimeUnit.MILLISECONDS.sleep(durationMillis / 2);
        cluster.restart(victim);
      }
      case PAUSED -> {
        faultLog.add("paused", victim + ", " + durationMillis + " ms");
        cluster.pause(victim, true);
        TimeUnit.MILLISECONDS.sleep(durationMillis);
        cluster.pause(victim, false);
      }
      case 5 -> {
        links.blockOutgoing(victim);
        links.blockIncoming(victim);
        cut("isolated", victim, durationMillis);
      }
      case 6 -> {
        links.blockOutgoing(victim);
        cut("outgoing traffic blocked", victim, durationMillis);
      }
      case 7 -> {
        links.blockIncoming(victim);
        cut("incoming traffic blocked", victim, durationMillis);
      }
      case 8 -> {
        int millis = random.nextInt(1, MAX_DELAY_MILLIS);
        links.delay(victim, millis);
        cut("slow links", victim + ", " + millis + " ms", durationMillis);
      }
      default -> fillDisk();
    }
  }

  private void cut(String kind, String victim, int millis) throws InterruptedException {
    faultLog.add(kind, victim + ", " + millis + " ms");
    TimeUnit.MILLISECONDS.sleep(millis);
    links.heal();
  }

  private void fillDisk() throws IOException, InterruptedException {
    if (disk == null) {
      return;
    }
    faultLog.add("disk full", last);
    disk.fill();
    boolean ended = exitsWithin(last, DETECT_FULL_MILLIS);
    disk.free();
    if (ended || exitsWithin(last, EXIT_MILLIS)) {
      cluster.restart(last);
    }
  }

  private boolean exitsWithin(String node, int millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (cluster.isRunning(node) && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    return !cluster.isRunning(node);
  }

  @Override
  public void close() throws IOException {
    links.close();
  }
}
