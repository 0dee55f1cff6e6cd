package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.RequestFaults;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Injects random, overlapping faults into nodes, links and requests, and reverts them. */
public final class RandomFaults {
  public enum Fault {
    POWER_LOSS,
    KILL,
    PAUSE,
    ISOLATION,
    BAD_LINK,
    SLOW_SYNCS,
    FAILED_SYNCS,
    FULL_DISK,
    DISCONNECT,
    TOTAL_POWER_LOSS,
    PARTITION,
    BIT_FLIP,
    CUT_LINK,
    CUT_CLIENTS,
    CLOCK_STEP,
    CLOCK_DRIFT
  }

  private static final int MAX_PAUSE_MILLIS = 900;
  private static final int MAX_FAULT_MILLIS = 3_000;
  private static final int SPLIT_MILLIS = 4_000;
  private static final long MAX_DELAY_NANOS = 1_000_000_000;
  private static final long RESERVE_ONLY_BYTES = 50L << 20;
  private static final long MAX_STEP_SECONDS = 86_400;

  private final ClusterDriver cluster;
  private final List<Fault> kinds;
  private final int maxPauseMillis;
  private final RequestFaults.Plan clientFaults;
  private final RequestFaults.Plan peerFaults;
  private final World world;
  private final SplittableRandom random;
  private int faults;
  private boolean mayDamage = true;
  private @Nullable SimulatedNode damaged;

  private boolean isClockWrong;
  private boolean over;

  public RandomFaults(ClusterDriver cluster, Mix mix) {
    this(cluster, mix.nodeFaults(), mix.faultPauseMillis(), mix.clientFaults(), mix.peerFaults());
  }

  public RandomFaults(
      ClusterDriver cluster,
      List<Fault> kinds,
      int maxPauseMillis,
      RequestFaults.Plan clientFaults,
      RequestFaults.Plan peerFaults) {
    this.kinds = kinds;
    this.maxPauseMillis = maxPauseMillis;
    this.clientFaults = clientFaults;
    this.peerFaults = peerFaults;
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random().split();
  }

  /** Disables the faults that only a group of three can mask: lost disks and wrong clocks. */
  public void assumeNoRedundancy() {
    mayDamage = false;
    isClockWrong = true;
  }

  /** Returns whether a disk was corrupted, which may lose the writes that only its node has. */
  public boolean hasLostDisk() {
    return damaged != null;
  }

  public int faults() {
    return faults + world.clientFaults().injected() + world.peerFaults().injected();
  }

  public void begin() {
    world.clientFaults().follow(clientFaults);
    world.peerFaults().follow(peerFaults);
    if (!kinds.isEmpty()) {
      next();
    }
  }

  /** Injects one fault and schedules the next. */
  private void next() {
    if (!over) {
      faults++;
      injectFault(cluster.node(pick(cluster.nodes())));
      after(random.nextInt(1, maxPauseMillis), this::next);
    }
  }

  /** Schedules a task that is skipped if {@link #end} has reverted all faults by then. */
  private void after(int millis, Runnable task) {
    Runnable unlessOver =
        () -> {
          if (!over) {
            task.run();
          }
        };
    var _ = world.time().schedule(unlessOver, Duration.ofMillis(millis));
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private void injectFault(SimulatedNode node) {
    if (!node.isRunning()) {
      return;
    }
    // A third of the faults are so short that they end while messages are still in flight.
    int durationMillis = random.nextInt(1, random.nextInt(3) == 0 ? 60 : MAX_FAULT_MILLIS);
    switch (pick(kinds)) {
      case POWER_LOSS -> {
        cluster.losePower(node.name);
        after(durationMillis, () -> start(node));
      }
      case KILL -> {
        cluster.kill(node.name);
        after(durationMillis, () -> start(node));
      }
      case PAUSE -> {
        cluster.pause(node.name);
        after(durationMillis, () -> resume(node));
      }
      case ISOLATION -> {
        cluster.cut(node.name);
        after(durationMillis, cluster::heal);
      }
      case BAD_LINK -> oneWay(node, durationMillis);
      case SLOW_SYNCS -> {
        world.trace().say(node.name + " syncs slowly");
        node.slowSyncs(random.nextLong(MAX_DELAY_NANOS));
        after(durationMillis, () -> endSlowSyncs(node));
      }
      case FAILED_SYNCS -> {
        world.trace().say(node.name + " fails every sync");
        node.failSyncs();
        after(durationMillis, () -> replace(node));
      }
      case FULL_DISK -> {
        long left = random.nextLong(200_000);
        // With a little more space, the node keeps up but makes the leaders reject writes.
        left += left % 3 == 0 ? RESERVE_ONLY_BYTES : 0;
        world.trace().say(node.name + " has only " + left + " bytes of disk space");
        node.fillDisk(left);
        after(durationMillis, () -> makeRoom(node));
      }
      case DISCONNECT -> {
        world.trace().say("clients of " + node.name + " are disconnected");
        node.disconnect();
      }
      case TOTAL_POWER_LOSS -> {
        if (random.nextInt(4) == 0) {
          world.trace().say("the simulated power loss everywhere");
          cluster.nodes().forEach(this::losePowerBriefly);
        }
      }
      case PARTITION -> {
        if (cluster.nodes().size() > 3) {
          cluster.split(new TreeSet<>(List.of(node.name, pick(cluster.nodes()))));
          after(SPLIT_MILLIS, cluster::heal);
        }
      }
      case BIT_FLIP -> damage(node);

      case CUT_LINK -> {
        cluster.cutLink(node.name, pick(cluster.nodes()));
        after(durationMillis, cluster::heal);
      }
      case CUT_CLIENTS -> {
        cluster.cutClients(node.name, random.nextInt(4) > 0);
        after(durationMillis, cluster::heal);
      }
      case CLOCK_STEP -> stepClock(node, durationMillis);
      case CLOCK_DRIFT -> {
        long skew = node.randomSkewMillis();
        world.trace().say("the skew of %s moves to %s ms".formatted(node.name, skew));
        driftClock(node, skew, random.nextInt(1, 20));
      }
    }
  }

  /** Damages only one disk per run, because a write may be on only two of three. */
  private void damage(SimulatedNode chosen) {
    if (!mayDamage) {
      return;
    }
    SimulatedNode node = damaged == null ? chosen : damaged;
    damaged = node;
    switch (random.nextInt(4)) {
      case 0 -> node.rot();
      case 1 -> {
        ErrorCode code = random.nextBoolean() ? ErrorCode.DAMAGED : ErrorCode.IO_ERROR;
        int keyspace = random.nextInt(1, 5);
        world.trace().say("%s cannot read keyspace %s: %s".formatted(node.name, keyspace, code));
        node.engines().breakBlock(keyspace, KeyRange.all(), code);
      }
      default -> node.rotReplicas();
    }
  }

  /** Moves a clock to another accepted skew, in steps that may be too small to count as jumps. */
  private void driftClock(SimulatedNode node, long skewMillis, int steps) {
    if (steps > 0 && node.isRunning()) {
      node.setSkew(node.skewMillis() + (skewMillis - node.skewMillis()) / steps);
      after(100, () -> driftClock(node, skewMillis, steps - 1));
    }
  }

  /** Shifts one node's wall clock. Only one is wrong at a time, so that a majority is right. */
  private void stepClock(SimulatedNode node, int durationMillis) {
    if (isClockWrong) {
      return;
    }
    isClockWrong = true;
    node.setClock(Duration.ofSeconds(random.nextLong(-MAX_STEP_SECONDS, MAX_STEP_SECONDS)));
    after(
        durationMillis,
        () -> {
          node.setClock(Duration.ZERO);
          isClockWrong = false;
        });
  }

  public boolean hasEnded() {
    return over;
  }

  void losePowerBriefly(String name) {
    SimulatedNode node = cluster.node(name);
    if (node.isRunning() && !over) {
      node.losePower();
      after(random.nextInt(20, 500), () -> start(node));
    }
  }

  /** Makes the link from this node to a random node lossy and slow, in that direction only. */
  private void oneWay(SimulatedNode node, int durationMillis) {
    String other = pick(cluster.nodes());
    int loss = random.nextBoolean() ? 100 : random.nextInt(60);
    long delay = random.nextLong(MAX_DELAY_NANOS);
    world
        .trace()
        .say(
            "link from %s to %s: %s %% loss, delay up to %s ms"
                .formatted(node.name, other, loss, delay / 1_000_000));
    world.links().set(node.name, other, loss, delay);
    after(durationMillis, cluster::heal);
  }

  /** Starts a node, sometimes with slow syncs and another power loss soon afterwards. */
  private void start(SimulatedNode node) {
    if (node.isRunning()) {
      return;
    }
    if (!over && random.nextInt(3) == 0) {
      node.slowSyncs(MAX_DELAY_NANOS);
      after(
          random.nextInt(1, MAX_PAUSE_MILLIS),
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

  /** Ends a full disk, by freeing space or by a restart. The node must recover in both cases. */
  private void makeRoom(SimulatedNode node) {
    if (node.isRunning() && random.nextBoolean()) {
      world.trace().say(node.name + " has free disk space again");
      node.fillDisk(Long.MAX_VALUE);
    } else {
      replace(node);
    }
  }

  /** Restarts a node on a working disk, which keeps its data unless its log may be corrupt. */
  private void replace(SimulatedNode node) {
    if (node.isRunning()) {
      if (random.nextBoolean()) {
        cluster.losePower(node.name);
      } else {
        cluster.kill(node.name);
      }
    }
    node.replaceCorruptedDisk();
    start(node);
  }

  /** Stops injecting faults and reverts all of them. */
  public void end() {
    over = true;
    world.clientFaults().follow(RequestFaults.Plan.NONE);
    world.peerFaults().follow(RequestFaults.Plan.NONE);
    cluster.heal();
    for (String name : cluster.nodes()) {
      SimulatedNode node = cluster.node(name);
      // A restart also clears the injected disk faults.
      replace(node);
    }
  }
}
