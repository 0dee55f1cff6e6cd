package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.cluster.LocalCluster;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Does harm to one node of a cluster at a time, and undoes it. */
final class Nemesis implements AutoCloseable {
  private static final int KILLED = 0;
  private static final int STILL = 4;
  private static final int LONGEST_MILLIS = 5_000;
  private static final int LONGEST_DELAY_MILLIS = 100;

  /** How long a node may take to notice that its disk is full. */
  private static final int FULL_MILLIS = 8_000;

  /** How long one that noticed may take to end: two seconds for its calls, and the closing. */
  private static final int ENDING_MILLIS = 4_000;

  private final LocalCluster cluster;
  private final List<String> nodes;
  private final String last;
  private final Links links;
  private final @Nullable SmallDisk disk;
  private final SplittableRandom random;
  private final Disturbances disturbances;

  /**
   * Makes what has done nothing yet.
   *
   * @param disk that of the last node, if it may be filled
   */
  Nemesis(
      LocalCluster cluster,
      @Nullable SmallDisk disk,
      SplittableRandom random,
      Disturbances disturbances) {
    this.cluster = cluster;
    this.nodes = cluster.nodes();
    this.last = nodes.get(nodes.size() - 1);
    this.links = new Links(nodes);
    this.disk = disk;
    this.random = random;
    this.disturbances = disturbances;
  }

  /** Waits until all nodes are well. */
  interface Rest {
    void await() throws IOException, InterruptedException;
  }

  /**
   * Starts one node after the other anew, so that the others reach it through {@link Links}, and
   * that the last one has its data where the disk can be filled.
   */
  void prepare(Rest rest) throws IOException, InterruptedException {
    for (String node : nodes) {
      prepare(node);
      rest.await();
    }
  }

  private void prepare(String node) throws IOException {
    cluster.stop(node);
    String endpoint = cluster.peerEndpoint(node);
    Endpoint reached = links.before(node, Endpoint.parse(endpoint));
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

  /** Does what can be done to any node; {@link #prepare} is for the others. */
  void nextOfProcess() throws IOException, InterruptedException {
    next(random.nextBoolean() ? KILLED : STILL);
  }

  void next() throws IOException, InterruptedException {
    next(random.nextInt(disk == null ? 9 : 10));
  }

  private void next(int kind) throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(random.nextInt(500, 3_000));
    String victim = nodes.get(random.nextInt(nodes.size()));
    int lasts = random.nextInt(100, LONGEST_MILLIS);
    switch (kind) {
      case KILLED, 1, 2, 3 -> {
        disturbances.add("kill -9", victim);
        cluster.kill(victim);
        TimeUnit.MILLISECONDS.sleep(lasts / 2);
        cluster.restart(victim);
      }
      case STILL -> {
        disturbances.add("held still", victim + ", " + lasts + " ms");
        cluster.pause(victim, true);
        TimeUnit.MILLISECONDS.sleep(lasts);
        cluster.pause(victim, false);
      }
      case 5 -> {
        links.silence(victim);
        links.deafen(victim);
        cut("cut off", victim, lasts);
      }
      case 6 -> {
        links.silence(victim);
        cut("not heard", victim, lasts);
      }
      case 7 -> {
        links.deafen(victim);
        cut("hears nothing", victim, lasts);
      }
      case 8 -> {
        int millis = random.nextInt(1, LONGEST_DELAY_MILLIS);
        links.delay(victim, millis);
        cut("slow links", victim + ", " + millis + " ms", lasts);
      }
      default -> fillDisk();
    }
  }

  private void cut(String kind, String victim, int millis) throws InterruptedException {
    disturbances.add(kind, victim + ", " + millis + " ms");
    TimeUnit.MILLISECONDS.sleep(millis);
    links.mend();
  }

  private void fillDisk() throws IOException, InterruptedException {
    if (disk == null) {
      return;
    }
    disturbances.add("disk full", last);
    disk.fill();
    boolean ended = ends(last, FULL_MILLIS);
    disk.free();
    if (ended || ends(last, ENDING_MILLIS)) {
      cluster.restart(last);
    }
  }

  private boolean ends(String node, int millis) throws InterruptedException {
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
