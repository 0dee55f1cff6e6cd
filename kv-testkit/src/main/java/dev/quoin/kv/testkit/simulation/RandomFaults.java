package dev.quoin.kv.testkit.simulation;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Does harm to nodes and ways at random, several at a time, and undoes each after a while. */
final class RandomFaults {
  private static final int LONGEST_PAUSE_MILLIS = 900;
  private static final int LONGEST_FAULT_MILLIS = 3_000;
  private static final int LONGEST_SPLIT_MILLIS = 4_000;
  private static final long LONGEST_DELAY_NANOS = 1_000_000_000;
  private static final long MAX_STEP_SECONDS = 86_400;

  private final VirtualCluster cluster;
  private final World world;
  private final SplittableRandom random;
  private int faults;
  private boolean hasRotten;
  private boolean hasLostDisk;
  private boolean isClockWrong;
  private boolean over;

  RandomFaults(VirtualCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random().split();
  }

  /** Leaves out the faults that only a majority of three can mask: lost disks and wrong clocks. */
  void assumeNoRedundancy() {
    hasRotten = true;
    isClockWrong = true;
  }

  /** Returns whether a node has begun anew with an empty disk. */
  boolean hasLostDisk() {
    return hasLostDisk;
  }

  int faults() {
    return faults;
  }

  /** Begins, or goes on. */
  void next() {
    if (!over) {
      faults++;
      disturb(cluster.node(pick(cluster.nodes())));
      after(random.nextInt(1, LONGEST_PAUSE_MILLIS), this::next);
    }
  }

  /** Does something later, unless all harm has ended by then, and with it what it was. */
  private void after(int millis, Runnable task) {
    Runnable unlessOver =
        () -> {
          if (!over) {
            task.run();
          }
        };
    var unused = world.time().schedule(unlessOver, Duration.ofMillis(millis));
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private void disturb(SimulatedNode node) {
    if (!node.isRunning()) {
      return;
    }
    // Often so short that whatever was under way is still on its way.
    int lasts = random.nextInt(1, random.nextInt(3) == 0 ? 60 : LONGEST_FAULT_MILLIS);
    switch (random.nextInt(19)) {
      case 0, 1 -> {
        cluster.losePower(node.name);
        after(lasts, () -> start(node));
      }
      case 2 -> {
        cluster.kill(node.name);
        after(lasts, () -> start(node));
      }
      case 3 -> {
        cluster.pause(node.name);
        after(lasts, () -> resume(node));
      }
      case 4 -> {
        cluster.cut(node.name);
        after(lasts, cluster::mend);
      }
      case 5, 6 -> oneWay(node, lasts);
      case 7 -> {
        world.trace().say(node.name + " syncs slowly");
        node.slowSyncs(random.nextLong(LONGEST_DELAY_NANOS));
        after(lasts, () -> endSlowSyncs(node));
      }
      case 8 -> {
        world.trace().say(node.name + " cannot sync any more");
        node.failSyncs();
        after(lasts, () -> replace(node));
      }
      case 9 -> {
        world.trace().say(node.name + " has a disk that is soon full");
        node.fillDisk(random.nextLong(200_000));
        after(lasts, () -> makeRoom(node));
      }
      case 10 -> {
        world.trace().say("clients of " + node.name + " are disconnected");
        node.disconnect();
      }
      case 11 -> {
        if (random.nextInt(4) == 0) {
          world.trace().say("the power is gone everywhere");
          cluster.nodes().forEach(this::losePowerBriefly);
        }
      }
      case 12 -> {
        if (cluster.nodes().size() > 3) {
          cluster.split(new TreeSet<>(List.of(node.name, pick(cluster.nodes()))));
          after(LONGEST_SPLIT_MILLIS, cluster::mend);
        }
      }
      case 13 -> {
        // One disk in a run, as what is on two of three is all there is.
        if (!hasRotten) {
          hasRotten = true;
          hasLostDisk = true;
          node.rot();
        }
      }
      case 14 -> {
        cluster.cutLink(node.name, pick(cluster.nodes()));
        after(lasts, cluster::mend);
      }
      case 15, 16 -> {
        cluster.cutClients(node.name, random.nextInt(4) > 0);
        after(lasts, cluster::mend);
      }
      case 17 -> stepClock(node, lasts);
      default -> {
        // A while without a further fault.
      }
    }
  }

  /** One clock at a time, so that a majority is right. */
  private void stepClock(SimulatedNode node, int lasts) {
    if (isClockWrong) {
      return;
    }
    isClockWrong = true;
    node.setClock(Duration.ofSeconds(random.nextLong(-MAX_STEP_SECONDS, MAX_STEP_SECONDS)));
    after(
        lasts,
        () -> {
          node.setClock(Duration.ZERO);
          isClockWrong = false;
        });
  }

  private void losePowerBriefly(String name) {
    SimulatedNode node = cluster.node(name);
    if (node.isRunning()) {
      node.losePower();
      after(random.nextInt(20, 500), () -> start(node));
    }
  }

  /** Makes the way from a node to another one, or back, bad in one direction. */
  private void oneWay(SimulatedNode node, int lasts) {
    String other = pick(cluster.nodes());
    int loss = random.nextBoolean() ? 100 : random.nextInt(60);
    long delay = random.nextLong(LONGEST_DELAY_NANOS);
    world
        .trace()
        .say(
            "from %s to %s %s %% are lost, the rest takes up to %s ms"
                .formatted(node.name, other, loss, delay / 1_000_000));
    world.links().set(node.name, other, loss, delay);
    after(lasts, cluster::mend);
  }

  /** Starts a node, at times on a slow disk, only for it to lose its power again. */
  private void start(SimulatedNode node) {
    if (node.isRunning()) {
      return;
    }
    if (!over && random.nextInt(3) == 0) {
      node.slowSyncs(LONGEST_DELAY_NANOS);
      after(
          random.nextInt(1, LONGEST_PAUSE_MILLIS),
          () -> {
            if (node.isRunning()) {
              cluster.losePower(node.name);
              start(node);
            }
          });
    }
    node.start();
  }

  private void resume(SimulatedNode node) {
    if (node.isRunning()) {
      cluster.resume(node.name);
    }
  }

  private void endSlowSyncs(SimulatedNode node) {
    if (node.isRunning() && random.nextBoolean()) {
      cluster.losePower(node.name);
      start(node);
    }
    node.slowSyncs(0);
  }

  /** A node whose disk was full goes on by itself when it is not. */
  private void makeRoom(SimulatedNode node) {
    if (node.isRunning() && random.nextBoolean()) {
      world.trace().say(node.name + " has room again");
      node.fillDisk(Long.MAX_VALUE);
    } else {
      replace(node);
    }
  }

  /** Starts a node anew whose disk was replaced by one that works, with what was on it. */
  private void replace(SimulatedNode node) {
    if (node.isRunning()) {
      if (random.nextBoolean()) {
        cluster.losePower(node.name);
      } else {
        cluster.kill(node.name);
      }
    }
    node.replaceRottenDisk();
    start(node);
  }

  /** Ends it, and undoes everything. */
  void end() {
    over = true;
    cluster.mend();
    for (String name : cluster.nodes()) {
      SimulatedNode node = cluster.node(name);
      // What is wrong with its disk goes with this life.
      replace(node);
    }
  }
}
