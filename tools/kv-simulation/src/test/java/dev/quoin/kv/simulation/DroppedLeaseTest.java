package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lease has a lock and more entries than it remembers, and one of its keyspaces is dropped. */
@Tag("simulation")
class DroppedLeaseTest {
  private static final Duration TIME = Duration.ofSeconds(12);

  private final ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), 1);
  private final Kv kv = cluster.client();
  private final Lease lease = kv.lease(TIME);
  private final Hold hold = lease.lock("import").tryLock().orElseThrow();

  @BeforeEach
  void putEntries() {
    for (int i = 0; i < 50; i++) {
      lease.put("scratch", utf8("worker" + i), utf8("busy"));
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 30})
  void closeReleasesTheLockAndLeavesTheKeyspaceAbsent(int secondsAfterDrop) {
    cluster.setUp(new Request.DropKeyspace("scratch"));
    cluster.run(Duration.ofSeconds(secondsAfterDrop));
    assertThat(hold.isValid()).isTrue();

    lease.close();

    assertThat(cluster.client().lease(TIME).lock("import").tryLock()).isPresent();
    cluster.run(TIME);
    assertThat(kv.keyspaces()).doesNotContain("scratch");
  }

  @Test
  void keyspaceOfTheLocksIsDroppedOnlyWhenNoneIsHeld() {
    Request drop = new Request.DropKeyspace(Leases.KEYSPACE);
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> cluster.setUp(drop), "in use");
    assertThat(cluster.client().lease(TIME).lock("import").tryLock()).isEmpty();

    hold.close();
    cluster.setUp(drop);
    cluster.createKeyspace(Leases.KEYSPACE, "", RouteRule.tag());
    assertThat(cluster.client().lease(TIME).lock("import").tryLock()).isPresent();
  }

  @Test
  void lockWhoseKeyspaceWasDroppedCanBeReleased() {
    kv.keyspace(Leases.KEYSPACE).deleteRange(KeyRange.all());
    cluster.setUp(new Request.DropKeyspace(Leases.KEYSPACE));

    hold.close();
    lease.close();

    cluster.run(TIME);
    assertThat(kv.keyspaces()).doesNotContain(Leases.KEYSPACE);
    assertThat(cluster.contents("scratch")).isEmpty();
  }

  @Test
  void refillBeforeTheNextRenewalLosesTheLease() {
    cluster.setUp(new Request.DropKeyspace("scratch"));
    kv.keyspace("scratch").put(utf8("other"), utf8("1"));
    cluster.run(TIME.dividedBy(2));

    assertThat(hold.isValid()).isFalse();
    lease.close();
    assertThat(cluster.contents("scratch")).containsOnlyKeys(utf8("other"));
  }
}
