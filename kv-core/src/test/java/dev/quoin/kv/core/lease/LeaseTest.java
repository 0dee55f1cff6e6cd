package dev.quoin.kv.core.lease;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.lease.LeaseFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseTest {
  @TempDir private Path directory;
  private LeaseFixture fixture;
  private Keyspace services;

  @BeforeEach
  void open() {
    fixture = new LeaseFixture(directory.resolve("store"));
    services = fixture.kv.keyspace("services");
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void leasedEntryLivesUntilTheLeaseIsClosed() {
    Lease lease = fixture.lease();
    lease.put("services", utf8("a"), utf8("10.0.0.1"));
    lease.put("services", utf8("a"), utf8("10.0.0.2"));
    fixture.time.advance(TTL.multipliedBy(20));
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
  void leasedEntryOfACrashedClientExpiresWithTheLease() {
    Lease lease = fixture.crashedClientLease();
    lease.put("services", utf8("a"), utf8("10.0.0.1"));
    fixture.time.advance(TTL.minusMillis(10));
    assertThat(services.get(utf8("a"))).isPresent();
    assertThat(lease.isValid()).isTrue();
    fixture.time.advance(Duration.ofMillis(20));
    assertThat(services.get(utf8("a"))).isEmpty();
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void entryOverwrittenByAnotherClientOutlivesTheLease() {
    Lease lease = fixture.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    lease.put("services", utf8("a"), utf8("1"));
    lease.put("services", utf8("b"), utf8("1"));
    lease.put("services", utf8("c"), utf8("1"));
    services.put(utf8("a"), utf8("2"));
    services.delete(utf8("b"));
    fixture.time.advance(TTL.multipliedBy(3));
    assertThat(lease.isValid()).isTrue();
    services.put(utf8("c"), utf8("2"));
    lease.close();
    assertThat(services.count(KeyRange.all())).isEqualTo(2);
    assertThat(losses).hasValue(0);
  }

  @Test
  void pausedClientSeesItsLeaseAsLostImmediatelyOnResuming() {
    FakeClock clock = new FakeClock();
    VirtualTime threads = new VirtualTime(2);
    Lease lease = fixture.lease(threads.platform().withClock(clock));
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    Duration remaining = lease.remaining();
    assertThat(remaining).isBetween(TTL.dividedBy(2), TTL);
    clock.advance(remaining.minusNanos(1));
    assertThat(hold.isValid()).isTrue();
    clock.advance(Duration.ofNanos(1));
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
    // The store's clock has not advanced, and the rejected put wrote nothing.
    assertThat(services.get(utf8("a"))).isEmpty();
    fixture.time.advance(TTL);
    assertThat(fixture.lease().lock("billing").tryLock()).isPresent();
  }

  @Test
  void settingTheClockForwardDoesNotEndALease() {
    Lease lease = fixture.lease();
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    lease.put("services", utf8("leased"), utf8("v"));
    services.put(utf8("timed"), utf8("v"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));

    fixture.storeClock.shiftWallTime(Duration.ofDays(1));
    assertThat(fixture.lease().lock("billing").tryLock()).isEmpty();
    fixture.time.advance(Duration.ofSeconds(2));
    assertThat(services.get(utf8("timed"))).isEmpty();

    fixture.time.advance(TTL);
    assertThat(services.get(utf8("leased"))).isPresent();
    assertThat(hold.isValid()).isTrue();
    assertThat(fixture.lease().lock("billing").tryLock()).isEmpty();
  }

  @Test
  void leaseThatExpiredInTheStoreIsLostAtItsNextRenewal() {
    VirtualTime clientTime = new VirtualTime(2);
    Lease lease = fixture.lease(clientTime.platform());
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    Hold late = lease.lock("billing").tryLock().orElseThrow();
    fixture.time.advance(TTL.plusMillis(1));
    Hold next = fixture.lease().lock("billing").tryLock().orElseThrow();
    assertThat(next.token()).isGreaterThan(late.token());
    clientTime.advance(Duration.ofSeconds(4));
    fixture.time.run();
    clientTime.run();
    assertThat(losses).hasValue(1);
    assertThat(late.isValid()).isFalse();
    assertThat(next.isValid()).isTrue();
    late.close();
    assertThat(fixture.lease().lock("billing").tryLock()).isEmpty();
  }

  @Test
  void leaseIsReportedLostWhenAnotherClientDeletesItsLock() {
    Lease lease = fixture.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    lease.put("services", utf8("a"), utf8("1"));
    fixture.kv.keyspace(Leases.KEYSPACE).deleteRange(KeyRange.prefix(utf8("lock:{billing}/")));
    fixture.time.advance(TTL);
    assertThat(losses).hasValue(1);
    assertThat(hold.isValid()).isFalse();
    assertThatThrownBy(() -> lease.lock("other").tryLock())
        .hasMessageContaining("another client deleted")
        .hasMessageContaining("billing");
    lease.close();
    assertThat(services.get(utf8("a"))).isEmpty();
  }

  @Test
  void leaseCloseThrowsWhenItsEntriesCannotBeDeleted() {
    Lease lease = fixture.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    lease.put("services", utf8("a"), utf8("1"));
    lease.put("services", utf8("b"), utf8("1"));
    fixture.kv.close();
    fixture.time.advance(TTL.minusMillis(1));
    assertThat(lease.isValid()).isTrue();
    assertThatThrownBy(lease::close)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.getSuppressed()).isNotEmpty());
    assertThat(losses).hasValue(0);
  }

  @Test
  void leaseIsLostWhenRenewalsFailForItsWholeDuration() {
    Lease lease = fixture.lease();
    AtomicInteger losses = new AtomicInteger();
    lease.onLost(losses::incrementAndGet);
    lease.put("services", utf8("a"), utf8("1"));
    fixture.kv.close();
    fixture.time.advance(TTL.plusMillis(1));
    assertThat(losses).hasValue(1);
    assertThatThrownBy(() -> lease.put("services", utf8("b"), utf8("1")))
        .hasMessageContaining("lost")
        .cause()
        .hasRootCauseInstanceOf(KvException.class);
    lease.close();
  }

  @Test
  void leaseShorterThan100MillisecondsIsRejected() {
    assertThatThrownBy(() -> fixture.kv.lease(Duration.ofMillis(99)))
        .hasMessage("lease: PT0.099S (expected: PT0.1S to PT720H)");
  }

  @Test
  void leaseFailsWithAnUnsupportedErrorOnAStoreWithoutLeases() {
    Kv plain =
        new Kv() {
          @Override
          public Keyspace keyspace(String name) {
            return fixture.kv.keyspace(name);
          }

          @Override
          public Set<String> keyspaces() {
            return fixture.kv.keyspaces();
          }

          @Override
          public void close() {}
        };
    assertThatThrownBy(() -> plain.lease(TTL))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
  }

  @Test
  void leaseCloseKeepsAnEntryThatAnotherWriterSetToTheSameValue() {
    Lease old = fixture.lease();
    Lease successor = fixture.lease();
    old.put("services", utf8("a"), utf8("same"));
    old.put("services", utf8("b"), utf8("same"));
    fixture.time.advance(TTL);
    successor.put("services", utf8("a"), utf8("same"));
    services.put(utf8("b"), utf8("same"));

    old.close();
    fixture.time.advance(TTL.multipliedBy(2));
    assertThat(services.count(KeyRange.all())).isEqualTo(2);
    successor.close();
    assertThat(services.get(utf8("a"))).isEmpty();
  }

  @Test
  void leaseRenewalRewritesNoEntryAndCloseDeletesThemAll() {
    Lease lease = fixture.lease();
    String longKey = "k".repeat(475);
    for (int i = 0; i < 1_200; i++) {
      lease.put("services", utf8((i % 2 == 0 ? longKey : "") + i), utf8("v"));
    }
    try (Watch watch = services.watch(KeyRange.all())) {
      Instant before = services.expiry(utf8("1")).orElseThrow();
      fixture.time.advance(TTL.multipliedBy(10));
      assertThat(services.expiry(utf8("1")).orElseThrow()).isAfter(before);
      assertThat(services.count(KeyRange.all())).isEqualTo(1_200);
      assertThat(watch.next(Duration.ZERO)).isEmpty();

      lease.close();
      assertThat(services.count(KeyRange.all())).isZero();
      fixture.time.advance(TTL.multipliedBy(2));
      int removals = 0;
      while (watch.next(Duration.ZERO).filter(change -> change.value().isEmpty()).isPresent()) {
        removals++;
      }
      assertThat(removals).isEqualTo(1_200);
    }
    assertThat(fixture.indexRecords()).isZero();
  }

  @Test
  void leasedEntriesDeletedByOthersLeaveNoIndexRecords() {
    Lease lease = fixture.lease();
    for (int i = 0; i < 200; i++) {
      lease.put("services", utf8("k" + i), utf8("v"));
      services.delete(utf8("k" + i));
    }
    fixture.time.advance(TTL.multipliedBy(3));
    assertThat(fixture.indexRecords()).isLessThan(10);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void lockStaysValidWhenAKeyspaceWithEntriesOfTheSameLeaseIsDropped() {
    Lease lease = fixture.lease();
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    lease.put("services", utf8("a"), utf8("1"));
    fixture.kv.dropKeyspace("services");
    fixture.time.advance(TTL.multipliedBy(3));
    assertThat(hold.isValid()).isTrue();
    assertThat(fixture.kv.keyspaces()).containsExactly(Leases.KEYSPACE);
  }

  @Test
  void closeSucceedsRightAfterAKeyspaceWithItsEntriesIsDropped() {
    Lease lease = fixture.lease();
    lease.put("services", utf8("a"), utf8("1"));
    fixture.kv.dropKeyspace("services");
    lease.close();
    assertThat(fixture.kv.keyspaces()).doesNotContain("services");
  }

  @Test
  void clientWallClockJumpDoesNotInvalidateALock() {
    FakeClock clock = new FakeClock();
    Lease lease = fixture.lease(fixture.time.platform().withClock(clock));
    Hold hold = lease.lock("billing").tryLock().orElseThrow();
    clock.shiftWallTime(Duration.ofDays(1));
    assertThat(hold.isValid()).isTrue();
  }
}
