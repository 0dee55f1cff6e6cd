package dev.quoin.kv.core.lease;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.core.Stores.FakeClock;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long leases last, and what goes with them. */
class LeaseTest {
  @TempDir private Path directory;
  private World world;
  private Keyspace services;

  @BeforeEach
  void open() {
    world = new World(directory.resolve("store"));
    services = world.kv.keyspace("services");
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void whatWasWrittenUnderItIsThereAsLongAsItIs() {
    Lease lease = world.lease();
    lease.put("services", utf8("a"), utf8("10.0.0.1"));
    lease.put("services", utf8("a"), utf8("10.0.0.2"));
    world.time.advance(World.TIME.multipliedBy(20));
    assertThat(services.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("10.0.0.2"));
    assertThat(lease.isValid()).isTrue();
    assertThat(lease.remaining()).isGreaterThan(Duration.ofSeconds(6));
    lease.close();
    assertThat(services.get(utf8("a"))).isEmpty();
    assertThat(lease.isValid()).isFalse();
    assertThat(lease.remaining()).isZero();
    lease.close();
  }

  @Test
  void whatTheDeadHaveWrittenGoesWithinItsTime() {
    Lease lease = world.leaseOfTheDead();
    lease.put("services", utf8("a"), utf8("10.0.0.1"));
    world.time.advance(World.TIME.minusMillis(10));
    assertThat(services.get(utf8("a"))).isPresent();
    assertThat(lease.isValid()).isTrue();
    world.time.advance(Duration.ofMillis(20));
    assertThat(services.get(utf8("a"))).isEmpty();
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void whatSomebodyElseHasWrittenIsHis() {
    Lease lease = world.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    lease.put("services", utf8("a"), utf8("1"));
    lease.put("services", utf8("b"), utf8("1"));
    lease.put("services", utf8("c"), utf8("1"));
    services.put(utf8("a"), utf8("2"));
    services.delete(utf8("b"));
    world.time.advance(World.TIME.multipliedBy(3));
    assertThat(lease.isValid()).isTrue();
    services.put(utf8("c"), utf8("2"));
    lease.close();
    assertThat(services.count(KeyRange.all())).isEqualTo(2);
    assertThat(losses).hasValue(0);
  }

  @Test
  void aProcessThatWasHeldUpSeesAtOnceThatItIsOver() {
    FakeClock clock = new FakeClock();
    VirtualTime threads = new VirtualTime(2);
    Lease lease = world.lease(world.kv, threads.platform().withClock(clock));
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    clock.nanos.addAndGet(World.TIME.toNanos() - 1);
    assertThat(hold.isValid()).isTrue();
    clock.nanos.incrementAndGet();
    assertThat(hold.isValid()).isFalse();
    assertThat(lease.isValid()).isFalse();
    assertThatThrownBy(() -> lease.put("services", utf8("a"), utf8("1")))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CLOSED))
        .hasMessageContaining("it was not renewed within PT10S");
    threads.advance(Duration.ofMinutes(1));
    assertThat(losses).hasValue(1);
    lease.onLost(losses::incrementAndGet);
    threads.run();
    assertThat(losses).hasValue(2);
    // The store's own time has not passed: nothing was written again.
    assertThat(services.get(utf8("a"))).isEmpty();
    world.time.advance(World.TIME);
    assertThat(world.lease().lock("billing").tryLock()).isPresent();
  }

  @Test
  void settingTheClockForwardDoesNotEndALease() {
    Lease lease = world.lease();
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    lease.put("services", utf8("leased"), utf8("v"));
    services.put(utf8("timed"), utf8("v"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));

    world.ahead = Duration.ofDays(1);
    assertThat(world.lease().lock("billing").tryLock()).isEmpty();
    world.time.advance(Duration.ofSeconds(2));
    assertThat(services.get(utf8("timed"))).isEmpty();

    world.time.advance(World.TIME);
    assertThat(services.get(utf8("leased"))).isPresent();
    assertThat(hold.isValid()).isTrue();
    assertThat(world.lease().lock("billing").tryLock()).isEmpty();
  }

  @Test
  void whatHasExpiredIsNotRenewed() {
    VirtualTime its = new VirtualTime(2);
    Lease lease = world.lease(world.kv, its.platform());
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    Hold late = lease.lock("billing").tryLock().orElseThrow();
    world.time.advance(World.TIME.plusMillis(1));
    Hold next = world.lease().lock("billing").tryLock().orElseThrow();
    assertThat(next.token()).isGreaterThan(late.token());
    its.advance(Duration.ofSeconds(4));
    world.time.run();
    its.run();
    assertThat(losses).hasValue(1);
    assertThat(late.isValid()).isFalse();
    assertThat(next.isValid()).isTrue();
    late.close();
    assertThat(world.lease().lock("billing").tryLock()).isEmpty();
  }

  @Test
  void whoWasRobbedOfHisLockIsTold() {
    Lease lease = world.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    lease.put("services", utf8("a"), utf8("1"));
    world.kv.keyspace(Leases.KEYSPACE).deleteRange(KeyRange.prefix(utf8("lock:{billing}/")));
    world.time.advance(World.TIME);
    assertThat(losses).hasValue(1);
    assertThat(hold.isValid()).isFalse();
    assertThatThrownBy(() -> lease.lock("other").tryLock())
        .hasMessageContaining("another client deleted")
        .hasMessageContaining("billing");
    lease.close();
    assertThat(services.get(utf8("a"))).isEmpty();
  }

  @Test
  void whatCannotBeRemovedIsTold() {
    Lease lease = world.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    lease.put("services", utf8("a"), utf8("1"));
    lease.put("services", utf8("b"), utf8("1"));
    world.kv.close();
    world.time.advance(World.TIME.minusMillis(1));
    assertThat(lease.isValid()).isTrue();
    assertThatThrownBy(lease::close)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.getSuppressed()).isNotEmpty());
    assertThat(losses).hasValue(0);
  }

  @Test
  void whatCannotBeRenewedIsLost() {
    Lease lease = world.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    lease.put("services", utf8("a"), utf8("1"));
    world.kv.close();
    world.time.advance(World.TIME.plusMillis(1));
    assertThat(losses).hasValue(1);
    assertThatThrownBy(() -> lease.put("services", utf8("b"), utf8("1")))
        .hasMessageContaining("lost")
        .cause()
        .hasRootCauseInstanceOf(KvException.class);
    lease.close();
  }

  @Test
  void aTimeThatIsTooShortIsRefused() {
    assertThatThrownBy(() -> world.kv.lease(Duration.ofMillis(99)))
        .hasMessage("lease: PT0.099S (expected: PT0.1S to PT720H)");
  }

  @Test
  void aStoreThatHasNoneSaysSo() {
    assertThatThrownBy(() -> new World.FailingKv(world.kv).lease(World.TIME))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
  }

  /**
   * Returns a lease that the store keeps, or one that rewrites each entry as with earlier releases.
   */
  private Lease lease(boolean isKeptByStore) {
    return isKeptByStore ? world.lease() : world.lease(world.kv, world.time.platform());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEqualValueOfAnotherWriterIsNotOwned(boolean isKeptByStore) {
    Lease old = lease(isKeptByStore);
    Lease successor = lease(isKeptByStore);
    old.put("services", utf8("a"), utf8("same"));
    old.put("services", utf8("b"), utf8("same"));
    world.time.advance(World.TIME);
    successor.put("services", utf8("a"), utf8("same"));
    services.put(utf8("b"), utf8("same"));

    old.close();
    world.time.advance(World.TIME.multipliedBy(2));
    assertThat(services.count(KeyRange.all())).isEqualTo(2);
    successor.close();
    assertThat(services.get(utf8("a"))).isEmpty();
  }

  @Test
  void renewalsTouchNoEntryAndTheEndRemovesThemAll() {
    Lease lease = world.lease();
    String longKey = "k".repeat(475);
    for (int i = 0; i < 1_200; i++) {
      lease.put("services", utf8((i % 2 == 0 ? longKey : "") + i), utf8("v"));
    }
    try (Watch watch = services.watch(KeyRange.all())) {
      Instant before = services.expiry(utf8("1")).orElseThrow();
      world.time.advance(World.TIME.multipliedBy(10));
      assertThat(services.expiry(utf8("1")).orElseThrow()).isAfter(before);
      assertThat(services.count(KeyRange.all())).isEqualTo(1_200);
      assertThat(watch.next(Duration.ZERO)).isEmpty();

      lease.close();
      assertThat(services.count(KeyRange.all())).isZero();
      world.time.advance(World.TIME.multipliedBy(2));
      int removals = 0;
      while (watch.next(Duration.ZERO).filter(change -> change.value().isEmpty()).isPresent()) {
        removals++;
      }
      assertThat(removals).isEqualTo(1_200);
    }
    assertThat(world.indexRecords()).isZero();
  }

  @Test
  void entriesThatOthersDeleteLeaveNothingBehind() {
    Lease lease = world.lease();
    for (int i = 0; i < 200; i++) {
      lease.put("services", utf8("k" + i), utf8("v"));
      services.delete(utf8("k" + i));
    }
    world.time.advance(World.TIME.multipliedBy(3));
    assertThat(world.indexRecords()).isLessThan(10);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void aDroppedKeyspaceDoesNotTakeTheLocksWithIt() {
    Lease lease = world.lease();
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    lease.put("services", utf8("a"), utf8("1"));
    world.kv.dropKeyspace("services");
    world.time.advance(World.TIME.multipliedBy(3));
    assertThat(hold.isValid()).isTrue();
    assertThat(world.kv.keyspaces()).containsExactly(Leases.KEYSPACE);
  }

  @Test
  void steppingTheClientsClockChangesNothing() {
    FakeClock clock = new FakeClock();
    Lease lease = world.lease(world.kv, world.time.platform().withClock(clock));
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    clock.millis.addAndGet(Duration.ofDays(1).toMillis());
    assertThat(hold.isValid()).isTrue();
  }
}
