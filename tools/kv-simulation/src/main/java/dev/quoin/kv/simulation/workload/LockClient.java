package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.simulation.check.Holders;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.CallDeadlines;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Renewals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Competes for a lock, an election or a semaphore. Some holders stop renewing their lease and use
 * it to its end, while the client asks for the same lock again. Others share a lease that outlasts
 * the run, so only a cleanup can remove their tickets. Those must be served in the order of
 * arrival.
 */
final class LockClient extends ClientLoop {
  /** How long {@link dev.quoin.kv.Lock#lock} may outlast its timeout. */
  static final Duration LOCK_OVERRUN = Duration.ofMillis(1_500);

  /** How long any other failed call may wait for its cleanup. */
  static final Duration CLEANUP_WAIT = Duration.ofMillis(500);

  private static final String NAME = "job";

  enum Kind {
    LOCK(1, 1),
    ELECTION(1, 3),
    SEMAPHORE(2, 1);

    final int permits;

    /** The number of writes after which a waiter has its place. */
    final int writesToJoin;

    Kind(int permits, int writesToJoin) {
      this.permits = permits;
      this.writesToJoin = writesToJoin;
    }

    Hold acquire(Lease lease, Duration timeout) {
      return switch (this) {
        case LOCK -> lease.lock(NAME).lock(timeout);
        case ELECTION -> lease.election(NAME).campaign("candidate", timeout);
        case SEMAPHORE -> lease.semaphore(NAME, permits).acquire(timeout);
      };
    }
  }

  private final Kind kind;
  private final Holders holders;
  private final CallDeadlines deadlines = cluster.world().deadlines();
  private final ArrivalOrder order;
  private final ArrivalOrder.Waiter waiter;
  private final Lease lasting;

  private LockClient(
      String name, Kind kind, Holders holders, ArrivalOrder order, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.kind = kind;
    this.holders = holders;
    this.order = order;
    this.waiter = order.waiter(kv, Duration.ofHours(1));
    this.lasting = waiter.lease;
  }

  /**
   * Returns enough rivals of each kind for two to wait. Their queues are sometimes spread over the
   * shards.
   */
  static List<LockClient> rivals(ClusterDriver cluster, Mix mix) {
    if (cluster.world().random().nextBoolean()) {
      cluster.createKeyspace(Leases.KEYSPACE, "", RouteRule.tag());
    }
    List<LockClient> all = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      Holders holders = new Holders(cluster.world(), kind.name(), kind.permits);
      ArrivalOrder order = new ArrivalOrder(cluster.world(), kind);
      for (int i = 0; i < kind.permits + 2; i++) {
        all.add(new LockClient("lock" + all.size(), kind, holders, order, cluster, mix));
      }
    }
    return all;
  }

  @Override
  List<String> keyspaces() {
    return List.of(Leases.KEYSPACE);
  }

  @Override
  void round(String id) {
    if (hasEnded() || mix.isOrdinary() || random.nextBoolean()) {
      acquire(lasting).ifPresent(hold -> use(hold, hold::close));
      return;
    }
    Renewals renewals = new Renewals(cluster, kv);
    Lease lease =
        renewals.lease(
            Duration.ofMillis(random.nextInt(100, random.nextBoolean() ? 1_000 : 6_000)));
    Optional<Hold> hold = Optional.empty();
    try {
      hold = acquire(lease);
    } finally {
      if (hold.isEmpty()) {
        deadlines.run("close", mix.timeout(), lease::close);
      }
    }
    if (random.nextBoolean()) {
      cluster.after(random.nextInt(1_000), renewals::stop);
    } else {
      hold.ifPresent(held -> use(held, lease::close));
    }
  }

  private Optional<Hold> acquire(Lease lease) {
    Optional<Hold> hold;
    if (kind == Kind.LOCK && !hasEnded() && random.nextBoolean()) {
      hold = deadlines.call("tryLock", mix.timeout().plus(CLEANUP_WAIT), lease.lock(NAME)::tryLock);
    } else {
      Duration timeout =
          mix.isOrdinary()
              ? mix.timeout()
              : Duration.ofMillis(random.nextInt(1, random.nextBoolean() ? 200 : 3_000));
      Supplier<Hold> call = () -> kind.acquire(lease, timeout);
      hold =
          Optional.of(
              deadlines.call(
                  "the wait for " + kind,
                  timeout.plus(LOCK_OVERRUN),
                  () -> lease.equals(lasting) ? waiter.check(call) : order.arrive(call)));
    }
    hold.ifPresent(holders::add);
    return hold;
  }

  private void use(Hold hold, Runnable close) {
    cluster.run(Duration.ofMillis(random.nextInt(200)));
    try {
      deadlines.run("close", mix.timeout(), close);
    } finally {
      holders.remove(hold);
    }
  }

  @Override
  void check() {
    awaitContents(
        "abandoned tickets to disappear",
        Leases.KEYSPACE,
        contents -> contents.keySet().stream().noneMatch(key -> key.toUtf8().contains("/")));
    if (mix.isOrdinary()) {
      lasting.close();
    }
  }
}
