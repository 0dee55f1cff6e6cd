package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.opener.SharedLease;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** During an outage, calls on a long lease end on time, and their cleanup follows afterwards. */
@Tag("simulation")
class LockTimeoutsTest {
  private static final Duration LEASE = Duration.ofDays(1);
  private static final Duration WAIT = Duration.ofSeconds(2);

  private final ClusterDriver cluster =
      ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("lock timeouts"));
  private final Kv kv = cluster.client();
  private final Duration callTimeout = kv.keyspace(Leases.KEYSPACE).timeout();

  @AfterEach
  void close() {
    cluster.close();
  }

  private void beginOutage() {
    cluster.nodes().forEach(cluster::cut);
  }

  private void assertFailsWithin(Duration time, Runnable call) {
    assertThatThrownBy(() -> cluster.world().deadlines().run("the call", time, call))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code().isRetryable()).isTrue());
  }

  private void assertTicketsAfterOutage(int expected) {
    cluster.run(Duration.ofSeconds(10));
    cluster.heal();
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.contents(Leases.KEYSPACE).keySet())
        .filteredOn(key -> key.toUtf8().contains("/"))
        .hasSize(expected);
  }

  @ParameterizedTest
  @EnumSource
  void waiterTimesOutAndLeavesTheQueueLater(LockClient.Kind kind) {
    for (int i = 0; i < kind.permits; i++) {
      kind.acquire(kv.lease(LEASE), WAIT);
    }
    cluster.after(1_000, this::beginOutage);
    assertFailsWithin(
        WAIT.plus(LockClient.LOCK_OVERRUN), () -> kind.acquire(kv.lease(LEASE), WAIT));
    assertTicketsAfterOutage(kind.permits);
  }

  @Test
  void ticketWhoseResponseWasLostIsRemovedLater() {
    Lease lease = kv.lease(LEASE);
    lease.lock("job").lock(WAIT).close();
    cluster.nodes().forEach(node -> cluster.cutClients(node, false));
    cluster.after(100, this::beginOutage);
    assertFailsWithin(WAIT.plus(LockClient.LOCK_OVERRUN), () -> lease.lock("job").lock(WAIT));
    assertTicketsAfterOutage(0);
  }

  @Test
  void releaseTimesOutAndFreesTheLockLater() {
    Hold hold = kv.lease(LEASE).lock("job").lock(WAIT);
    cluster.nodes().forEach(node -> cluster.cutClients(node, true));
    assertFailsWithin(callTimeout, hold::close);
    assertThat(hold.isValid()).isFalse();
    assertTicketsAfterOutage(0);
  }

  @Test
  void leaseCloseTakesOneTimeoutAndRemovesEverythingLater() {
    Lease lease = kv.lease(LEASE);
    for (String name : List.of("a", "b", "c")) {
      lease.lock(name).lock(WAIT);
      lease.put(Kv.DEFAULT_KEYSPACE, utf8(name), utf8("v"));
    }
    beginOutage();
    assertFailsWithin(callTimeout, lease::close);
    assertTicketsAfterOutage(0);
    assertThat(cluster.contents(Kv.DEFAULT_KEYSPACE)).isEmpty();
  }

  @Test
  void lastAttemptOfASharedLeaseIsBrief() {
    SharedLease shared = new SharedLease(kv, LEASE);
    beginOutage();
    assertFailsWithin(
        LockClient.LOCK_OVERRUN.multipliedBy(2), () -> shared.tryLock("job", Duration.ofNanos(1)));
  }

  @Test
  void freeLockIsAcquiredWithTheShortestTimeouts() {
    Lease lease = kv.lease(LEASE);
    assertThat(lease.lock("zero").lock(Duration.ZERO).isValid()).isTrue();
    assertThat(lease.lock("short").lock(Duration.ofNanos(1)).isValid()).isTrue();
  }
}
