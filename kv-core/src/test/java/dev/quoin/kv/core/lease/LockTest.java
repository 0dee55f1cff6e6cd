package dev.quoin.kv.core.lease;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.lease.LeaseFixture.TIMEOUT;
import static dev.quoin.kv.core.lease.LeaseFixture.TTL;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Election;
import dev.quoin.kv.Election.Leader;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Lock;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Semaphore;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks, semaphores and leader elections. */
class LockTest {
  @TempDir private Path directory;
  private LeaseFixture fixture;

  @BeforeEach
  void open() {
    fixture = new LeaseFixture(directory.resolve("store"));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private List<String> entries() {
    return fixture.kv.keyspace(Leases.KEYSPACE).scan(Scan.all()).entries().stream()
        .filter(entry -> entry.key().toUtf8().contains("/"))
        .map(entry -> entry.key() + " " + entry.value())
        .toList();
  }

  /** Waits until the lock queue has this length, holders included. */
  private void awaitQueue(int length) throws Exception {
    Awaits.until("a queue of " + length, () -> entries().size() == length);
  }

  private <T> T await(CompletableFuture<T> call) throws Exception {
    fixture.advanceUntil("the call to complete", call::isDone);
    return call.join();
  }

  @Test
  void lockIsExclusiveAndFencingTokensIncrease() {
    Lock one = fixture.lease().lock("billing");
    Lock other = fixture.lease().lock("billing");
    assertThat(one.name()).isEqualTo("billing");
    Hold first = one.tryLock().orElseThrow();
    assertThat(other.tryLock()).isEmpty();
    assertThat(one.tryLock()).isEmpty();
    assertThat(first.isValid()).isTrue();
    first.close();
    first.close();
    assertThat(first.isValid()).isFalse();
    try (Hold second = other.lock(TIMEOUT)) {
      assertThat(second.token()).isGreaterThan(first.token());
      assertThat(entries())
          .singleElement()
          .asString()
          .matches("lock:\\{billing}/\\+\\d{16}\\.(\\w{16}) holds \\1 ");
    }
    assertThat(fixture.kv.keyspace(Leases.KEYSPACE).count(KeyRange.all()))
        .as("entries left in the lock keyspace")
        .isZero();
  }

  @Test
  void waitersAcquireTheLockInFifoOrder() throws Exception {
    Hold first = fixture.lease().lock("billing").tryLock().orElseThrow();
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>(List.of(first.token())));
    List<CompletableFuture<Void>> waiting = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      int number = i;
      Lock lock = fixture.lease().lock("billing");
      waiting.add(
          CompletableFuture.runAsync(
              () -> {
                try (Hold hold = lock.lock(TIMEOUT)) {
                  order.add(number);
                  tokens.add(hold.token());
                }
              },
              task -> new Thread(task).start()));
      awaitQueue(i + 2);
    }
    assertThat(order).isEmpty();
    first.close();
    await(CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new)));
    assertThat(order).containsExactly(0, 1, 2, 3, 4);
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    assertThat(entries()).isEmpty();
  }

  @Test
  void waiterAcquiresTheLockAfterTheHolderCrashesAndAWaiterQuits() throws Exception {
    Hold first = fixture.crashedClientLease().lock("billing").tryLock().orElseThrow();
    Lock crashed = fixture.crashedClientLease().lock("billing");
    Thread interrupted = new Thread(() -> crashed.lock(TIMEOUT));
    interrupted.setUncaughtExceptionHandler((thread, ended) -> {});
    interrupted.start();
    awaitQueue(2);
    interrupted.interrupt();
    interrupted.join();
    awaitQueue(1);
    Lease lease = fixture.lease();
    CompletableFuture<Hold> next =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(TIMEOUT));
    awaitQueue(2);
    assertThat(next).isNotDone();
    for (int i = 0; i < 11; i++) {
      fixture.time.advance(Duration.ofSeconds(1));
    }
    assertThat(await(next).token()).isGreaterThan(first.token());
    assertThat(next.join().isValid()).isTrue();
  }

  @Test
  void timeoutOfASemaphoreDoesNotBlameTheOwnPermit() {
    Lease lease = fixture.lease();
    assertThat(lease.semaphore("pool", 2).tryAcquire()).isPresent();
    assertThat(fixture.lease().semaphore("pool", 2).tryAcquire()).isPresent();
    assertThatThrownBy(() -> lease.semaphore("pool", 2).acquire(Duration.ZERO))
        .hasMessageContaining("semaphore pool, which was held by others");
  }

  @Test
  void timeoutOfASecondLockNamesTheOwnLeaseOnlyWhileItHoldsTheLock() {
    Lease lease = fixture.lease();
    Hold own = lease.lock("billing").tryLock().orElseThrow();
    assertThatThrownBy(() -> lease.lock("billing").lock(Duration.ZERO))
        .hasMessageContaining("lock billing, which this lease already holds");

    own.close();
    assertThat(fixture.lease().lock("billing").tryLock()).isPresent();
    assertThatThrownBy(() -> lease.lock("billing").lock(Duration.ZERO))
        .hasMessageContaining("lock billing, which was held by others");
  }

  @Test
  void timedOutWaiterLeavesTheLockQueue() throws Exception {
    Hold held = fixture.lease().lock("billing").tryLock().orElseThrow();
    Lease lease = fixture.lease();
    CompletableFuture<Hold> late =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(Duration.ofSeconds(3)));
    awaitQueue(2);
    fixture.time.advance(Duration.ofSeconds(3));
    assertThatThrownBy(() -> await(late))
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED))
        .hasMessageContaining("after PT3S waiting for lock billing, which was held by others");
    held.close();
    assertThat(lease.lock("billing").tryLock()).isPresent();
  }

  @Test
  void waitingForALockFailsWhenTheLeaseIsClosed() throws Exception {
    Hold held = fixture.lease().lock("billing").tryLock().orElseThrow();
    Lease lease = fixture.lease();
    CompletableFuture<Hold> waiter =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(TIMEOUT));
    awaitQueue(2);
    lease.close();
    assertThatThrownBy(waiter::join).hasMessageContaining("the lease is closed");
    awaitQueue(1);
    assertThat(held.isValid()).isTrue();
  }

  @Test
  void waiterRejoinsTheLockQueueWhenItsEntryIsDeleted() throws Exception {
    Hold held = fixture.lease().lock("billing").tryLock().orElseThrow();
    Lease lease = fixture.lease();
    CompletableFuture<Hold> waiter =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(TIMEOUT));
    awaitQueue(2);
    fixture.kv.keyspace(Leases.KEYSPACE).delete(utf8(entries().get(1).split(" ", -1)[0]));
    fixture.advanceUntil("the waiter to rejoin the queue", () -> entries().size() == 2);
    held.close();
    assertThat(await(waiter).token()).isGreaterThan(held.token());
  }

  @Test
  void ticketWhoseResponseWasLostBlocksNobody() throws Exception {
    Deque<KvException> failures = new ArrayDeque<>();
    Lock lock = fixture.failingLease(failures).lock("billing");
    KvException inDoubt =
        new KvException(ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT, "response lost");
    failures.add(inDoubt);
    assertThatThrownBy(lock::tryLock).isSameAs(inDoubt);
    fixture.time.run();
    Hold hold = fixture.lease().lock("billing").tryLock().orElseThrow();
    hold.close();
    failures.add(KvException.notApplied(ErrorCode.UNAVAILABLE, "unreachable"));
    failures.add(inDoubt);
    failures.add(KvException.notApplied(ErrorCode.UNAVAILABLE, "unreachable"));
    assertThat(await(CompletableFuture.supplyAsync(() -> lock.lock(TIMEOUT))).token())
        .isGreaterThan(hold.token());
  }

  @Test
  void lockAcquisitionRethrowsInDoubtAndNonRetryableErrors() {
    Deque<KvException> failures = new ArrayDeque<>();
    Lock lock = fixture.failingLease(failures).lock("billing");
    Hold held = fixture.lease().lock("billing").tryLock().orElseThrow();
    KvException inDoubt = new KvException(ErrorCode.INTERNAL, Outcome.IN_DOUBT, "response lost");
    failures.add(inDoubt);
    assertThatThrownBy(lock::tryLock).isSameAs(inDoubt);
    failures.add(KvException.notApplied(ErrorCode.FORBIDDEN, "write:locks"));
    assertThatThrownBy(() -> lock.lock(TIMEOUT)).hasMessage("write:locks");
    assertThat(held.isValid()).isTrue();
  }

  @Test
  void semaphorePermitIsFreedOnReleaseOrWhenItsHolderCrashes() {
    Semaphore semaphore = fixture.lease().semaphore("gpu", 3);
    assertThat(semaphore.name() + semaphore.permits()).isEqualTo("gpu3");
    Hold first = semaphore.acquire(TIMEOUT);
    assertThat(fixture.crashedClientLease().semaphore("gpu", 3).tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isEmpty();
    first.close();
    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isEmpty();
    fixture.time.advance(TTL.plusMillis(1));
    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isEmpty();
  }

  @Test
  void electionObserversSeeEveryLeaderChange() {
    Election election = fixture.lease().election("scheduler");
    List<Optional<Leader>> notifications = new ArrayList<>();
    fixture.lease().election("scheduler").onChange(notifications::add);
    fixture.time.advance(Duration.ofSeconds(2));
    assertThat(election.name()).isEqualTo("scheduler");
    assertThat(election.leader()).isEmpty();
    Hold hold = election.campaign("10.0.0.7:80 in hall 2", TIMEOUT);
    Leader leader = new Leader("10.0.0.7:80 in hall 2", hold.token());
    assertThat(fixture.lease().election("scheduler").leader()).contains(leader);
    fixture.time.advance(TTL.multipliedBy(2));
    hold.close();
    assertThat(election.leader()).isEmpty();
    fixture.time.advance(Duration.ofSeconds(2));
    assertThat(notifications)
        .containsExactly(Optional.empty(), Optional.of(leader), Optional.empty());
  }

  @Test
  void electionListenerIsNotCalledAfterItsLeaseIsClosed() {
    AtomicInteger notifications = new AtomicInteger();
    Lease lease = fixture.lease();
    lease.election("scheduler").onChange(leader -> notifications.incrementAndGet());
    fixture.time.advance(Duration.ofSeconds(2));
    lease.close();
    Hold hold = fixture.lease().election("scheduler").campaign("n1", TIMEOUT);
    fixture.time.advance(Duration.ofSeconds(2));
    assertThat(notifications).hasValue(1);
    assertThat(hold.isValid()).isTrue();
  }

  @Test
  void invalidLockNamesAndPermitCountsAreRejected() {
    Lease lease = fixture.lease();
    assertThatThrownBy(() -> lease.lock("")).hasMessageContaining("1 to 200 bytes");
    assertThatThrownBy(() -> lease.lock("a}")).hasMessageContaining("without braces");
    assertThatThrownBy(() -> lease.election("é".repeat(101)))
        .hasMessageContaining("election name: ");
    assertThatThrownBy(() -> lease.semaphore("gpu", 0))
        .hasMessage("semaphore gpu: 0 permits (expected: 1 to 1000)");
  }

  @Test
  void storedNumberedTicketHoldsTheLockUntilItExpires() throws Exception {
    Keyspace locks = fixture.kv.keyspace(Leases.KEYSPACE);
    long counted = Long.MAX_VALUE / 2;
    locks.put(utf8("lock:{billing}"), utf8("" + counted));
    locks.put(
        utf8("lock:{billing}/" + counted),
        utf8("holds 0123456789abcdef "),
        PutOptions.ALWAYS.expiresAfter(TTL));
    Lock lock = fixture.lease().lock("billing");

    assertThat(lock.tryLock()).isEmpty();
    assertThat(await(CompletableFuture.supplyAsync(() -> lock.lock(TIMEOUT))).token())
        .isGreaterThan(counted);
  }

  @Test
  void fencingTokensIncreaseEvenAfterTheLockKeyspaceIsDropped() {
    long before;
    try (Hold hold = fixture.lease().lock("billing").tryLock().orElseThrow()) {
      before = hold.token();
    }
    fixture.kv.dropKeyspace(Leases.KEYSPACE);
    fixture.time.advance(Duration.ofMillis(1));
    assertThat(fixture.lease().lock("billing").tryLock().orElseThrow().token())
        .isGreaterThan(before);
  }

  @Test
  void lockKeyspaceIsDroppedOnlyWhenNothingIsHeld() {
    Lease lease = fixture.lease();
    List<Supplier<Hold>> kinds =
        List.of(
            () -> lease.lock("a/b").tryLock().orElseThrow(),
            () -> lease.semaphore("pool", 2).tryAcquire().orElseThrow(),
            () -> lease.election("chief").campaign("me", TIMEOUT));
    for (Supplier<Hold> kind : kinds) {
      try (Hold hold = kind.get()) {
        assertFails(
            ErrorCode.INVALID_ARGUMENT, () -> fixture.kv.dropKeyspace(Leases.KEYSPACE), "in use");
        assertThat(hold.isValid()).isTrue();
      }
    }
    // The election has left its counter.
    assertThat(fixture.kv.keyspace(Leases.KEYSPACE).scan(Scan.all()).entries()).isNotEmpty();
    fixture.kv.dropKeyspace(Leases.KEYSPACE);
    assertThat(fixture.kv.keyspaces()).doesNotContain(Leases.KEYSPACE);
  }
}
