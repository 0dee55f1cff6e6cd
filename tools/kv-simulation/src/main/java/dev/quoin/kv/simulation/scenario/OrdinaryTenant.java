package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.simulation.check.CallAccounts;
import dev.quoin.kv.simulation.scenario.RoutineEvents.Event;
import dev.quoin.kv.simulation.workload.BackupTaker;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.testkit.simulation.internal.CallFailures;
import dev.quoin.kv.testkit.simulation.internal.CallFailures.Cause;
import dev.quoin.kv.testkit.simulation.internal.CallFailures.Kind;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.ForwardingScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An application whose {@link Caller}s share one long-lived client and one keyspace, and meet each
 * {@link RoutineEvents routine event} once, in a random order.
 *
 * <p>A call may fail only as {@link CallFailures} allows. After each event, every caller must
 * complete a new round. A caller has met an event only if it called the cluster while the event's
 * condition held.
 *
 * <p>Some callers are loads that never end, so no event and no round can wait for a quiet moment.
 * The calls of all clients are checked by {@link CallAccounts} and {@link ShownVersions}.
 */
@Internal
public final class OrdinaryTenant {
  /** It is absent at first. */
  public static final String KEYSPACE = "tenant";

  /** The longest pause of a caller between two steps. */
  static final int MAX_PAUSE_MILLIS = 3_000;

  private static final int LARGE_VALUE_BYTES = 24 << 10;
  private static final int WAIT_SECONDS = 60;

  /** A kind of call, and an event that it has met. */
  public record Pair(String call, String event) {}

  private final ClusterDriver cluster;
  private final Testbed.ClientProcess process;
  private final SplittableRandom random;
  private final CallFailures failures;
  private final List<Loop> loops = new ArrayList<>();
  private final Set<Pair> met = new HashSet<>();
  private boolean mayWrite = true;
  private boolean hasLargeValues;
  private boolean outrunsBackups;
  private boolean allowsCrowds = true;

  /** When the current event's condition ended; the maximum while it holds, the minimum before. */
  private long conditionEndNanos = Long.MIN_VALUE;

  private OrdinaryTenant(ClusterDriver cluster) {
    this.cluster = cluster;
    this.process = new Testbed(cluster).startAccountedProcess();
    this.random = cluster.world().random().split();
    this.failures = new CallFailures(cluster.world());
  }

  /** Returns the names of all events. */
  public static List<String> events() {
    return Stream.of(Event.values()).map(Event::name).toList();
  }

  /**
   * Runs one seed, and returns the pairs that it has really combined.
   *
   * @param callers creates each caller, under the name of its kind
   * @throws AssertionError for a violation
   */
  public static Set<Pair> run(long seed, Map<String, Function<OrdinaryTenant, Caller>> callers) {
    ClusterDriver cluster = RoutineEvents.startForTenant(seed);
    OrdinaryTenant tenant = new OrdinaryTenant(cluster);
    return Simulation.explained(
        cluster,
        seed,
        () -> {
          try {
            return tenant.run(callers);
          } finally {
            tenant.process.kill();
          }
        });
  }

  private Set<Pair> run(Map<String, Function<OrdinaryTenant, Caller>> callers) {
    RoutineEvents events = RoutineEvents.of(cluster, failures, this);
    ShownVersions.check(this, cluster.world(), kv());
    callers.keySet().stream()
        .sorted()
        .forEach(name -> loops.add(new Loop(name, requireNonNull(callers.get(name)).apply(this))));
    loops.forEach(loop -> startThread(loop::run));
    awaitProgress();

    List<Event> order = new ArrayList<>(List.of(Event.values()));
    Collections.shuffle(order, new Random(random.nextLong()));
    for (Event event : order) {
      conditionEndNanos = Long.MIN_VALUE;
      loops.forEach(loop -> loop.hasMetEvent = false);
      events.execute(event);
      awaitProgress();
      loops.stream()
          .filter(loop -> loop.hasMetEvent)
          .forEach(loop -> met.add(new Pair(loop.name, event.name())));
    }
    return met;
  }

  /** Runs a task on a further thread of the application. An assertion that fails is a violation. */
  public void startThread(Runnable task) {
    process.executeBlocking(() -> {
      try {
        task.run();
      } catch (AssertionError e) {
        cluster.world().defect(e);
      }
    });
  }

  public Kv kv() {
    return process.kv();
  }

  /** Returns the long-lived client, or now and then one that has made no call yet. */
  public Kv anyKv() {
    return random.nextInt(40) == 0 ? newKv() : kv();
  }

  /** Returns a client for one caller to keep. No other caller's calls refresh its shard map. */
  public Kv newKv() {
    return checkedKv(newBuilder());
  }

  /**
   * Returns the client of a process that runs the continuations of asynchronous calls only once in
   * each {@code period}, and has room for {@code resultBytes} of the values that its writes return.
   */
  public Kv newSlowKv(Duration period, long resultBytes) {
    Platform prompt = cluster.newClientPlatform();
    Scheduler slow =
        new ForwardingScheduler(prompt.scheduler()) {
          @Override
          public void execute(Runnable task) {
            long untilNextTurn = period.toNanos() - nanos() % period.toNanos();
            var _ = cluster.world().time().schedule(task, Duration.ofNanos(untilNextTurn));
          }

          @Override
          public Cancellable schedule(Runnable task, Duration after) {
            return cluster.world().time().schedule(task, after);
          }
        };
    KvClientBuilder builder = newBuilder().platform(prompt.withScheduler(slow));
    return checkedKv(KvClientBuilder.ForSimulation.limitWriteResults(resultBytes, builder));
  }

  private KvClientBuilder newBuilder() {
    return cluster.builder(cluster.world().network().client()).failFast(false);
  }

  private Kv checkedKv(KvClientBuilder builder) {
    Kv kv = CallAccounts.keep(cluster.world(), builder).build();
    ShownVersions.check(this, cluster.world(), kv);
    return kv;
  }

  /** Creates a keyspace whose quota is, and stays, used up. */
  public void createFullKeyspace(String name) {
    kv().keyspace(name).put(utf8("first"), utf8("x".repeat(1_000)));
    new Testbed(cluster).reach(Testbed.Limit.QUOTA, name);
  }

  /** Returns whether appends must now be faster than the lowest rate of a backup. */
  public boolean outrunsBackups() {
    return outrunsBackups;
  }

  /** Returns whether a load may now start many writers, for up to {@link #MAX_PAUSE_MILLIS}. */
  public boolean allowsCrowds() {
    return allowsCrowds;
  }

  public Platform platform() {
    return process.platform();
  }

  public Backups newBackupLocation() {
    return BackupTaker.newLocation(cluster.world());
  }

  /** Returns a text that begins with {@code start}, and is large during that event. */
  public String value(String start) {
    return hasLargeValues ? start + ".".repeat(LARGE_VALUE_BYTES) : start;
  }

  public long nanos() {
    return cluster.world().time().nanos();
  }

  public boolean wasDroppedSince(long nanos) {
    return failures.hasMet(Cause.DROPPED_KEYSPACE, nanos);
  }

  /** Returns whether a node has stopped, or a replica has moved. */
  public boolean wasDisturbedSince(long nanos) {
    return failures.hasMet(Cause.DISTURBANCE, nanos);
  }

  public boolean wasInEventualPoolSince(long nanos) {
    return failures.hasMet(Cause.EVENTUAL_POOL, nanos);
  }

  /** Runs a call that no drop excuses, because it only removes what a drop would have removed. */
  public void despiteDrops(Runnable removal) {
    try {
      removal.run();
    } catch (KvException e) {
      if (e.code() == ErrorCode.NOT_FOUND) {
        cluster.world().defect(e);
      }
      throw e;
    }
  }

  /** Waits for work in the background, which a drop since {@code beganNanos} may have deleted. */
  public void await(String what, long beganNanos, BooleanSupplier condition) {
    for (int polls = 0; !condition.getAsBoolean(); polls++) {
      cluster.run(Duration.ofMillis(200));
      if (polls == 5 * WAIT_SECONDS || wasDroppedSince(beganNanos)) {
        throw new AssertionError("timed out waiting for " + what);
      }
    }
  }

  /** Pauses the calling thread until a condition holds that other threads will soon make true. */
  public void pauseUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      cluster.run(Duration.ofMillis(5));
    }
  }

  /** Pauses the calling thread for up to about a commit, so that threads do not move in step. */
  public void pauseBriefly() {
    cluster.run(Duration.ofNanos(random.nextInt(3_000_000)));
  }

  // ---- called by the events

  /** Waits until every caller has completed a round that began after this call. */
  void awaitProgress() {
    long now = nanos();
    for (Loop loop : loops) {
      cluster.until("a round of " + loop.name, () -> loop.lastSuccessBeganNanos >= now);
    }
  }

  /** Runs a step during which an event's condition holds. No caller sleeps through a short one. */
  void meet(Runnable condition) {
    loops.forEach(loop -> loop.pause.complete(true));
    conditionEndNanos = Long.MAX_VALUE;
    condition.run();
    conditionEndNanos = nanos();
  }

  void whileOnlyReading(Runnable step) {
    mayWrite = false;
    loops.forEach(loop -> loop.isOnlyReading = false);
    for (Loop loop : loops) {
      cluster.until(loop.name + " to stop writing", () -> loop.isOnlyReading);
    }
    step.run();
    mayWrite = true;
  }

  /** Writes and reads as an eventual pool allows, and lets the callers read meanwhile. */
  void useEventualPool() {
    Keyspace keyspace = kv().keyspace(KEYSPACE);
    for (int i = 0; i < 2 * MAX_PAUSE_MILLIS / 500; i++) {
      Bytes key = utf8("eventual/" + i);
      keyspace.put(key, key, PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG));
      if (keyspace.get(key, ReadOptions.of(Consistency.QUORUM)).isEmpty()) {
        throw new AssertionError("a quorum read misses a strong write after the refill");
      }
      cluster.run(Duration.ofMillis(500));
    }
  }

  /** Runs a step once the appends are fast, and have left a backlog of several pages. */
  void whileOutrunningBackups(Runnable step) {
    outrunsBackups = true;
    cluster.run(Duration.ofSeconds(1));
    step.run();
    outrunsBackups = false;
  }

  /**
   * Runs a step once the last crowd of writers has ended, and the logs have released its entries.
   */
  void withoutCrowds(Runnable step) {
    allowsCrowds = false;
    cluster.run(Duration.ofMillis(2 * MAX_PAUSE_MILLIS));
    step.run();
    allowsCrowds = true;
  }

  void writeLargeValues() {
    hasLargeValues = true;
    awaitProgress();
    hasLargeValues = false;
  }

  void contend() {
    long began = nanos();
    loops.forEach(loop -> startThread(() -> loop.contend(began)));
    awaitProgress();
  }

  /** Lets the callers make a round, read, and free space. One that is waiting is left to wait. */
  void meetFullStore() {
    try {
      kv().keyspace(KEYSPACE).put(utf8("probe" + nanos()), utf8("x".repeat(1_000)));
      // The limit has not taken effect, so no caller meets it.
      return;
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
    }
    meet(() -> {
      cluster.run(Duration.ofMillis(100));
      loops.forEach(loop -> loop.mustFreeSpace = true);
      cluster.run(Duration.ofMillis(2 * MAX_PAUSE_MILLIS));
      loops.forEach(loop -> loop.mustFreeSpace = false);
    });
  }

  /** The thread of one caller. */
  private final class Loop {
    final String name;
    final Caller caller;
    long lastSuccessBeganNanos = Long.MIN_VALUE;
    boolean isOnlyReading;
    boolean mustFreeSpace;
    boolean hasMetEvent;
    CompletableFuture<Boolean> pause = CompletableFuture.completedFuture(true);

    Loop(String name, Caller caller) {
      this.name = name;
      this.caller = caller;
    }

    void run() {
      for (int round = 1; ; round++) {
        long began = nanos();
        String id = name + "-" + round;
        if (!mayWrite) {
          caller.stopWriting();
          isOnlyReading = attempt(id, false, caller::read);
        } else if (mustFreeSpace) {
          mustFreeSpace =
              !(attempt(id, false, caller::read) && attempt(id, false, caller::freeSpace));
        } else if (attempt(id, true, () -> caller.round(id))) {
          lastSuccessBeganNanos = began;
        }
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        pause = over;
        cluster.after(random.nextInt(1, caller.maxPauseMillis()), () -> over.complete(true));
        cluster.await(over);
      }
    }

    void contend(long beganNanos) {
      do {
        boolean hasKey = caller.contend();
        hasMetEvent |= hasKey;
        cluster.run(Duration.ofMillis(random.nextInt(1, 20)));
      } while (hasMetEvent && lastSuccessBeganNanos < beganNanos);
    }

    /** Returns whether a step has succeeded, and throws unless its failure is allowed. */
    private boolean attempt(String id, boolean needsSpace, Runnable step) {
      long began = nanos();
      try {
        step.run();
        return true;
      } catch (RuntimeException | AssertionError e) {
        if (!isAllowed(id, needsSpace, began, e)) {
          throw new AssertionError(id + " failed: " + e, e);
        }
        return false;
      } finally {
        // Only a step that calls the cluster takes simulated time.
        hasMetEvent |= began < nanos() && began < conditionEndNanos;
      }
    }

    private boolean isAllowed(String id, boolean needsSpace, long beganNanos, Throwable thrown) {
      KvException cause = storeFailure(thrown);
      if (cause == null) {
        // Nothing that a round has written outlasts a drop, so its checks say nothing.
        return thrown instanceof AssertionError && wasDroppedSince(beganNanos);
      }
      Kind kind = caller.usesSnapshots() ? Kind.SNAPSHOT : Kind.OTHER;
      return (needsSpace || cause.code() != ErrorCode.NO_SPACE)
          && failures.isAllowed(new CallFailures.Failure(id, kind, beganNanos, cause));
    }
  }

  private static @Nullable KvException storeFailure(@Nullable Throwable thrown) {
    return thrown == null || thrown instanceof KvException
        ? (KvException) thrown
        : storeFailure(thrown.getCause());
  }
}
