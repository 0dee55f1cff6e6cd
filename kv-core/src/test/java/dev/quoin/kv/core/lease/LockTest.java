package dev.quoin.kv.core.lease;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Election;
import dev.quoin.kv.Election.Leader;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Lock;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Semaphore;
import dev.quoin.kv.core.lease.World.FailingKv;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who holds locks, permits and leaderships, and who is next. */
class LockTest {
  @TempDir private Path directory;
  private World world;

  @BeforeEach
  void open() {
    world = new World(directory.resolve("store"));
  }

  @AfterEach
  void close() {
    world.close();
  }

  private List<String> entries() {
    return world.kv.keyspace(Leases.KEYSPACE).scan(Scan.all()).entries().stream()
        .filter(entry -> entry.key().toUtf8().contains("/"))
        .map(entry -> entry.key() + " " + entry.value())
        .toList();
  }

  /** Returns when so many are in the queue of a lock, holders included. */
  private void awaitQueue(int length) throws Exception {
    Awaits.until("a queue of " + length, () -> entries().size() == length);
  }

  private <T> T await(CompletableFuture<T> call) throws Exception {
    world.passUntil("the call ends", call::isDone);
    return call.join();
  }

  @Test
  void onlyOneHasItAndTokensGrow() {
    Lock one = world.lease().lock("billing");
    Lock other = world.lease().lock("billing");
    assertThat(one.name()).isEqualTo("billing");
    Hold first = one.tryLock().orElseThrow();
    assertThat(other.tryLock()).isEmpty();
    assertThat(one.tryLock()).isEmpty();
    assertThat(first.isValid()).isTrue();
    first.close();
    first.close();
    assertThat(first.isValid()).isFalse();
    try (Hold second = other.lock(World.TIMEOUT)) {
      assertThat(second.token()).isGreaterThan(first.token());
      assertThat(entries())
          .singleElement()
          .asString()
          .matches("lock:\\{billing}/\\+0{15}1-(\\w{16}) holds \\1 ");
    }
    assertThat(world.kv.keyspace(Leases.KEYSPACE).count(KeyRange.all()))
        .as("nothing is left")
        .isZero();
  }

  @Test
  void whoWaitsHasItInTheOrderInWhichTheyCame() throws Exception {
    Hold first = world.lease().lock("billing").tryLock().orElseThrow();
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());
    List<Long> tokens = Collections.synchronizedList(new ArrayList<>(List.of(first.token())));
    List<CompletableFuture<Void>> waiting = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      int number = i;
      Lock lock = world.lease().lock("billing");
      waiting.add(
          CompletableFuture.runAsync(
              () -> {
                try (Hold hold = lock.lock(World.TIMEOUT)) {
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
  void theNextHasItWhenTheHolderAndWhoWasBeforeHimDie() throws Exception {
    assertThat(world.leaseOfTheDead().lock("billing").tryLock()).isPresent();
    Lock dead = world.leaseOfTheDead().lock("billing");
    Thread waitsForEver = new Thread(() -> dead.lock(World.TIMEOUT));
    waitsForEver.setUncaughtExceptionHandler((thread, ended) -> {});
    waitsForEver.start();
    awaitQueue(2);
    waitsForEver.interrupt();
    waitsForEver.join();
    awaitQueue(1);
    Lease lease = world.lease();
    CompletableFuture<Hold> next =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(World.TIMEOUT));
    awaitQueue(2);
    assertThat(next).isNotDone();
    for (int i = 0; i < 11; i++) {
      world.time.advance(Duration.ofSeconds(1));
    }
    assertThat(await(next).token()).isGreaterThan(2);
    assertThat(next.join().isValid()).isTrue();
  }

  @Test
  void whoHasWaitedInVainIsNotInTheWayOfOthers() throws Exception {
    Hold held = world.lease().lock("billing").tryLock().orElseThrow();
    Lease lease = world.lease();
    CompletableFuture<Hold> late =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(Duration.ofSeconds(3)));
    awaitQueue(2);
    world.time.advance(Duration.ofSeconds(3));
    assertThatThrownBy(() -> await(late))
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED))
        .hasMessageContaining("after PT3S waiting for lock billing, which was held by others");
    held.close();
    assertThat(lease.lock("billing").tryLock()).isPresent();
  }

  @Test
  void whoWaitsIsToldThatHisLeaseIsClosed() throws Exception {
    Hold held = world.lease().lock("billing").tryLock().orElseThrow();
    Lease lease = world.lease();
    CompletableFuture<Hold> waits =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(World.TIMEOUT));
    awaitQueue(2);
    lease.close();
    assertThatThrownBy(waits::join).hasMessageContaining("the lease is closed");
    awaitQueue(1);
    assertThat(held.isValid()).isTrue();
  }

  @Test
  void whoIsRemovedFromTheQueueJoinsItAgain() throws Exception {
    Hold held = world.lease().lock("billing").tryLock().orElseThrow();
    Lease lease = world.lease();
    CompletableFuture<Hold> waits =
        CompletableFuture.supplyAsync(() -> lease.lock("billing").lock(World.TIMEOUT));
    awaitQueue(2);
    world.kv.keyspace(Leases.KEYSPACE).delete(utf8(entries().get(1).split(" ", -1)[0]));
    world.passUntil("it queues again", () -> entries().size() == 2);
    held.close();
    assertThat(await(waits).token()).isGreaterThan(held.token());
  }

  @Test
  void anAnswerThatWasLostIsFoundOutByReading() {
    FailingKv failing = new FailingKv(world.kv);
    Lock lock = world.lease(failing, world.time.platform()).lock("billing");
    KvException doubt =
        new KvException(ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT, "no answer came");
    failing.failures.add(doubt);
    Hold hold = lock.tryLock().orElseThrow();
    assertThat(hold.token()).isEqualTo(1);
    assertThat(hold.isValid()).isTrue();
    assertThat(world.lease().lock("billing").tryLock()).isEmpty();
    hold.close();
    failing.failures.add(KvException.notApplied(ErrorCode.UNAVAILABLE, "nobody is there"));
    failing.failures.add(doubt);
    failing.failures.add(KvException.notApplied(ErrorCode.UNAVAILABLE, "nobody is there"));
    assertThat(lock.lock(World.TIMEOUT).token()).isEqualTo(2);
  }

  @Test
  void whatIsNotThereAfterADoubtIsToldAsOne() {
    FailingKv failing = new FailingKv(world.kv);
    Lock lock = world.lease(failing, world.time.platform()).lock("billing");
    Hold held = world.lease().lock("billing").tryLock().orElseThrow();
    KvException doubt = new KvException(ErrorCode.INTERNAL, Outcome.IN_DOUBT, "no answer came");
    failing.failures.add(doubt);
    assertThatThrownBy(lock::tryLock).isSameAs(doubt);
    failing.failures.add(KvException.notApplied(ErrorCode.FORBIDDEN, "write:locks"));
    assertThatThrownBy(() -> lock.lock(World.TIMEOUT)).hasMessage("write:locks");
    assertThat(held.isValid()).isTrue();
  }

  @Test
  void permitsOfTheDeadAreFreeAgain() {
    Semaphore semaphore = world.lease().semaphore("gpu", 3);
    assertThat(semaphore.name() + semaphore.permits()).isEqualTo("gpu3");
    Hold first = semaphore.acquire(World.TIMEOUT);
    assertThat(world.leaseOfTheDead().semaphore("gpu", 3).tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isEmpty();
    first.close();
    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isEmpty();
    world.time.advance(World.TIME.plusMillis(1));
    assertThat(semaphore.tryAcquire()).isPresent();
    assertThat(semaphore.tryAcquire()).isEmpty();
  }

  @Test
  void allSeeWhoLeads() {
    Election election = world.lease().election("scheduler");
    List<Optional<Leader>> told = new ArrayList<>();
    world.lease().election("scheduler").onChange(told::add);
    world.time.advance(Duration.ofSeconds(2));
    assertThat(election.name()).isEqualTo("scheduler");
    assertThat(election.leader()).isEmpty();
    Hold hold = election.campaign("10.0.0.7:80 in hall 2", World.TIMEOUT);
    Leader leader = new Leader("10.0.0.7:80 in hall 2", hold.token());
    assertThat(world.lease().election("scheduler").leader()).contains(leader);
    world.time.advance(World.TIME.multipliedBy(2));
    hold.close();
    assertThat(election.leader()).isEmpty();
    world.time.advance(Duration.ofSeconds(2));
    assertThat(told).containsExactly(Optional.empty(), Optional.of(leader), Optional.empty());
  }

  @Test
  void aListenerIsToldNothingMoreWhenTheLeaseIsClosed() {
    AtomicInteger told = new AtomicInteger();
    Lease lease = world.lease();
    lease.election("scheduler").onChange(leader -> told.incrementAndGet());
    world.time.advance(Duration.ofSeconds(2));
    lease.close();
    Hold hold = world.lease().election("scheduler").campaign("n1", World.TIMEOUT);
    world.time.advance(Duration.ofSeconds(2));
    assertThat(told).hasValue(1);
    assertThat(hold.isValid()).isTrue();
  }

  @Test
  void whatMakesNoSenseIsRefused() {
    Lease lease = world.lease();
    assertThatThrownBy(() -> lease.lock("")).hasMessageContaining("1 to 200 bytes");
    assertThatThrownBy(() -> lease.lock("a}")).hasMessageContaining("without braces");
    assertThatThrownBy(() -> lease.election("é".repeat(101)))
        .hasMessageContaining("election name: ");
    assertThatThrownBy(() -> lease.semaphore("gpu", 0))
        .hasMessage("semaphore gpu: 0 permits (expected: 1 to 1000)");
  }

  @Test
  void clientsOfEarlierReleasesAndOfThisOneExcludeEachOther() throws Exception {
    Lock earlier = world.lease(world.kv, world.time.platform()).lock("billing");
    Lock current = world.lease().lock("billing");
    Hold hold = current.tryLock().orElseThrow();
    assertThat(earlier.tryLock()).isEmpty();

    List<Long> tokens = new ArrayList<>();
    for (Lock next : List.of(earlier, current, earlier, current)) {
      CompletableFuture<Hold> waits = CompletableFuture.supplyAsync(() -> next.lock(World.TIMEOUT));
      awaitQueue(2);
      world.time.advance(World.TIME.multipliedBy(2));
      assertThat(waits).isNotDone();
      hold.close();
      hold = await(waits);
      tokens.add(hold.token());
    }
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void tokensGrowAlthoughTheirKeyspaceIsLost() {
    long before = world.lease().lock("billing").tryLock().orElseThrow().token();
    world.kv.dropKeyspace(Leases.KEYSPACE);
    world.time.advance(Duration.ofMillis(1));
    assertThat(world.lease().lock("billing").tryLock().orElseThrow().token()).isGreaterThan(before);
  }
}
