package dev.quoin.kv.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Semaphore;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.Verb;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.simulation.check.Holders;
import dev.quoin.kv.simulation.workload.LockClient.Kind;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.Renewals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The order and the cost of contended locks, semaphores and elections on a healthy cluster. */
@Tag("simulation")
class LockQueueTest {
  private static final Duration LEASE = Duration.ofHours(1);
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final int TURNS = 4;

  private final ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), 1);
  private int requests;
  private final ClientListener counter =
      new ClientListener() {
        @Override
        public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
          requests++;
        }
      };
  private final Kv kv =
      cluster.builder(cluster.world().network().client()).listener(counter).build();

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Starts the workers in a burst. Returns the most turns that went before one waiter's own. */
  private int compete(Kind kind, int workers, IntFunction<Supplier<Hold>> calls) {
    Holders holders = new Holders(cluster.world(), kind.name(), kind.permits);
    List<Integer> waits = new ArrayList<>();
    for (int i = 0; i < workers; i++) {
      Supplier<Hold> call = calls.apply(i);
      cluster.thread(
          "worker " + i,
          () -> {
            for (int turn = 0; turn < TURNS; turn++) {
              int arrived = holders.grants();
              Hold hold = call.get();
              waits.add(holders.grants() - arrived);
              holders.add(hold);
              cluster.run(Duration.ofMillis(10));
              hold.close();
              holders.remove(hold);
            }
          });
      if (kind.permits > 1) {
        // Tickets of one millisecond have keys in random order, which widens a semaphore's watches.
        cluster.run(Duration.ofMillis(1));
      }
    }
    cluster.join();
    assertThat(waits).hasSize(workers * TURNS);
    assertThat(cluster.contents(Leases.KEYSPACE).keySet())
        .noneMatch(key -> key.toUtf8().contains("/"));
    return waits.stream().max(Integer::compare).orElseThrow();
  }

  private static Supplier<Hold> acquiring(Kind kind, Lease lease) {
    return () -> kind.acquire(lease, WAIT);
  }

  private Lease leaseWithClockAhead(long millis) {
    Platform platform = ClusterDriver.platformOf(kv);
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return platform.clock().nanos();
          }

          @Override
          public long wallMillis() {
            return platform.clock().wallMillis() + millis;
          }
        };
    return Leases.begin(kv, ClusterDriver.storeOf(kv), platform.withClock(clock), LEASE);
  }

  @ParameterizedTest
  @CsvSource({
    "LOCK, 3, 7",
    "LOCK, 100, 7",
    "SEMAPHORE, 4, 7",
    "SEMAPHORE, 100, 7",
    "ELECTION, 3, 23",
    "ELECTION, 30, 23"
  })
  void waitersAreServedInOrderWithAFixedNumberOfRequests(
      Kind kind, int workers, int requestsPerTurn) {
    ArrivalOrder order = new ArrivalOrder(cluster.world(), kind);
    int longestWait =
        compete(
            kind,
            workers,
            i -> {
              ArrivalOrder.Waiter waiter = order.waiter(kv, LEASE);
              Supplier<Hold> call = acquiring(kind, waiter.lease);
              return () -> waiter.check(call);
            });

    assertThat(longestWait).isLessThan(workers + kind.permits);
    assertThat(requests).isBetween(2 * workers * TURNS, requestsPerTurn * workers * TURNS);
  }

  @ParameterizedTest
  @EnumSource
  void clocksOfTheClientsDoNotAffectTheOrder(Kind kind) {
    assertThat(compete(kind, 8, i -> acquiring(kind, leaseWithClockAhead(i * 3_600_000L))))
        .isLessThan(8 + kind.permits);
  }

  @ParameterizedTest
  @EnumSource
  void queueThatSpansShardsIsExclusiveAndFair(Kind kind) {
    cluster.createKeyspace(Leases.KEYSPACE, "", RouteRule.whole());

    assertThat(compete(kind, 8, i -> acquiring(kind, kv.lease(LEASE)))).isLessThan(2 * 8);
  }

  @Test
  void lockWithAStoredCounterIsExclusiveAndFair() {
    kv.keyspace(Leases.KEYSPACE).put(Bytes.utf8("lock:{job}"), Bytes.utf8("1"));

    assertThat(compete(Kind.LOCK, 8, i -> acquiring(Kind.LOCK, kv.lease(LEASE)))).isLessThan(2 * 8);
  }

  /** A ticket that is ordered by key would wait for any below it. */
  @Test
  void waiterWithASlowClockMovesAboveAnAppendedTicket() {
    Hold first = Kind.SEMAPHORE.acquire(leaseWithClockAhead(60_000), WAIT);
    Hold appended = kv.lease(LEASE).semaphore("job", 2).tryAcquire().orElseThrow();
    List<Hold> granted = new ArrayList<>();
    cluster.thread("waiter", () -> granted.add(Kind.SEMAPHORE.acquire(kv.lease(LEASE), WAIT)));
    cluster.run(Duration.ofSeconds(1));

    assertThat(granted).isEmpty();
    assertThat(kv.keyspace(Leases.KEYSPACE).scan(Scan.all()).entries())
        .map(entry -> entry.value().toUtf8().split(" ", -1)[0])
        .containsExactly("holds", "holds", "queued");
    first.close();
    cluster.join();
    assertThat(granted.get(0).token()).isGreaterThan(appended.token());
  }

  @Test
  void tryAcquireGetsAFreePermitWhileOthersComeAndGo() {
    Semaphore semaphore = kv.lease(LEASE).semaphore("pool", 20);
    List<Long> tokens = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      cluster.thread(
          "worker " + i,
          () -> {
            for (int turn = 0; turn < 30; turn++) {
              try (Hold hold = semaphore.acquire(WAIT)) {
                tokens.add(hold.token());
              }
            }
          });
    }
    while (tokens.size() < 20) {
      cluster.run(Duration.ofMillis(1));
    }

    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(tokens).as("turns of the others until then").hasSizeLessThan(100);
    cluster.join();
  }

  @Test
  void concurrentTriesTakeExactlyTheFreePermits() {
    Semaphore semaphore = kv.lease(LEASE).semaphore("pool", 5);
    List<Hold> granted = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      cluster.thread("worker " + i, () -> semaphore.tryAcquire().ifPresent(granted::add));
    }
    cluster.join();

    assertThat(granted).hasSize(5);
    assertThat(cluster.contents(Leases.KEYSPACE)).hasSize(5);
  }

  @Test
  void deletingAllTicketsGrantsTheLockToOnlyOneWaiter() {
    Kind.LOCK.acquire(kv.lease(LEASE), WAIT);
    List<Hold> granted = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      cluster.thread("waiter " + i, () -> granted.add(Kind.LOCK.acquire(kv.lease(LEASE), WAIT)));
    }
    cluster.run(Duration.ofSeconds(1));
    kv.keyspace(Leases.KEYSPACE).deleteRange(KeyRange.all());
    cluster.run(Duration.ofSeconds(1));

    assertThat(granted).hasSize(1);
  }

  @Test
  void waiterThatMissedRenewalsBeginsItsHoldWithARenewedLease() {
    Hold first = Kind.LOCK.acquire(kv.lease(LEASE), WAIT);
    Renewals renewals = new Renewals(cluster, kv);
    Lease lease = renewals.lease(Duration.ofSeconds(10));
    renewals.stop();
    cluster.thread(
        "holder",
        () -> {
          cluster.run(Duration.ofSeconds(9));
          first.close();
        });

    assertThat(Kind.LOCK.acquire(lease, WAIT).isValid()).isTrue();
    assertThat(lease.remaining()).isGreaterThan(Duration.ofSeconds(9));
  }

  /** A later waiter could have found the ticket expired. */
  @Test
  void waiterWhoseLeaseWasRenewedTooLateJoinsAgain() {
    Platform platform = ClusterDriver.platformOf(kv);
    FakeClock clock = new FakeClock(platform.clock());
    Lease late =
        Leases.begin(
            kv, ClusterDriver.storeOf(kv), platform.withClock(clock), Duration.ofSeconds(30));
    List<Lease> served = new ArrayList<>();
    Lease punctual = kv.lease(LEASE);
    Hold first = Kind.LOCK.acquire(kv.lease(LEASE), WAIT);
    for (Lease lease : List.of(late, punctual)) {
      cluster.thread(
          "waiter",
          () -> {
            try (Hold hold = Kind.LOCK.acquire(lease, WAIT)) {
              served.add(lease);
            }
          });
      cluster.run(Duration.ofSeconds(1));
    }

    clock.advance(Duration.ofSeconds(31));
    first.close();
    cluster.join();

    assertThat(served).containsExactly(punctual, late);
  }
}
