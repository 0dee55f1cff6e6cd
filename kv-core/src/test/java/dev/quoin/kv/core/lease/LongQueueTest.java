package dev.quoin.kv.core.lease;

import static dev.quoin.kv.core.lease.LeaseFixture.TIMEOUT;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Page;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many threads of one lease wait for the same lock or semaphore. */
@Tag("extended")
class LongQueueTest {
  @TempDir private Path directory;
  private LeaseFixture fixture;
  private Keyspace tickets;
  private final AtomicInteger entriesRead = new AtomicInteger();
  private final Queue<Object> results = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();

  @BeforeEach
  void open() {
    fixture = new LeaseFixture(directory);
    tickets = fixture.kv.keyspace(Leases.KEYSPACE);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Returns a view that counts the entries that it and its keyspaces return. */
  private <T> T counting(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                Object result = method.invoke(target, arguments);
                entriesRead.addAndGet(
                    result instanceof Page page
                        ? page.entries().size()
                        : result instanceof Map<?, ?> found ? found.size() : 0);
                return result instanceof Keyspace view ? counting(Keyspace.class, view) : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /** Starts a thread that records its name while it is a holder, and returns once it waits. */
  private Thread waiter(Object name, Supplier<Hold> acquire) throws Exception {
    long before = tickets.count(KeyRange.all());
    Thread thread =
        Thread.startVirtualThread(() -> {
          try (Hold _ = acquire.get()) {
            results.add(name);
          } catch (KvException e) {
            results.add(e.code());
          }
        });
    threads.add(thread);
    Awaits.until(() -> tickets.count(KeyRange.all()) > before && isWaiting(thread));
    return thread;
  }

  private static boolean isWaiting(Thread thread) {
    Thread.State state = thread.getState();
    return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
  }

  /** Runs the store's background work, without letting any lease or timeout run out. */
  private void awaitAll() throws Exception {
    Awaits.until(() -> {
      fixture.time.advance(Duration.ofMillis(1));
      return threads.stream().noneMatch(Thread::isAlive);
    });
  }

  @Test
  void turnReadsAFewEntriesHoweverLongTheQueueIs() throws Exception {
    int waiters = 300;
    Lease lease =
        Leases.begin(
            counting(Kv.class, fixture.kv),
            ForwardingStore.behind(fixture.kv),
            fixture.time.platform(),
            TIMEOUT);
    Hold first = lease.lock("billing").lock(TIMEOUT);
    for (int i = 0; i < waiters; i++) {
      waiter(i, () -> lease.lock("billing").lock(TIMEOUT));
    }

    first.close();
    awaitAll();

    assertThat(results).containsExactlyElementsOf(IntStream.range(0, waiters).boxed().toList());
    assertThat(entriesRead.get()).isBetween(waiters, 10 * waiters);
    assertThat(tickets.count(KeyRange.all())).isZero();
  }

  @Test
  void waitersOfSeveralLeasesAreServedInTheOrderOfArrival() throws Exception {
    List<Lease> leases = List.of(fixture.lease(), fixture.lease());
    Hold first = leases.getFirst().lock("billing").lock(TIMEOUT);
    for (int i = 0; i < 30; i++) {
      Lease lease = leases.get(i % 5 < 3 ? 0 : 1);
      waiter(i, () -> lease.lock("billing").lock(TIMEOUT));
    }

    first.close();
    awaitAll();

    assertThat(results).containsExactlyElementsOf(IntStream.range(0, 30).boxed().toList());
  }

  @Test
  void onePermitOfASemaphoreServesAllWaitersWhileTheOthersAreHeld() throws Exception {
    Lease lease = fixture.lease();
    Supplier<Hold> acquire = () -> lease.semaphore("pool", 3).acquire(TIMEOUT);
    List<Hold> holds = List.of(acquire.get(), acquire.get(), acquire.get());
    for (int i = 0; i < 10; i++) {
      waiter(i, acquire);
    }
    assertThat(results).isEmpty();

    holds.get(1).close();
    awaitAll();

    assertThat(results).containsExactlyElementsOf(IntStream.range(0, 10).boxed().toList());
    assertThat(tickets.count(KeyRange.all())).isEqualTo(2);
  }

  @Test
  void interruptedWaitersLeaveFromAnyPositionWithoutAdmittingTheNext() throws Exception {
    Lease lease = fixture.lease();
    Hold first = lease.lock("billing").lock(TIMEOUT);
    for (int i = 0; i < 6; i++) {
      waiter(i, () -> lease.lock("billing").lock(TIMEOUT));
    }

    for (int i : List.of(3, 0, 1, 5)) {
      threads.get(i).interrupt();
      threads.get(i).join();
    }
    assertThat(results).hasSize(4).containsOnly(ErrorCode.CANCELLED);
    assertThat(tickets.count(KeyRange.all())).isEqualTo(3);

    results.clear();
    first.close();
    awaitAll();
    assertThat(results).containsExactly(2, 4);
  }

  @Test
  void backlogOfFailedReleasesIsGoneAfterOneRetryPeriod() {
    Deque<KvException> failures = new ArrayDeque<>();
    Lease lease = fixture.failingLease(failures);
    List<Hold> holds =
        IntStream.range(0, 200).mapToObj(i -> lease.lock("lock " + i).lock(TIMEOUT)).toList();
    for (Hold hold : holds) {
      failures.add(KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader"));
      assertFails(ErrorCode.UNAVAILABLE, hold::close);
    }
    assertThat(tickets.count(KeyRange.all())).isEqualTo(200);

    fixture.time.advance(Duration.ofMillis(300));

    assertThat(tickets.count(KeyRange.all())).isZero();
  }

  @Test
  void onlyAFewWaitersOfALockWriteTheirTicketsAtOnce() throws Exception {
    CompletableFuture<Boolean> answers = new CompletableFuture<>();
    AtomicInteger writes = new AtomicInteger();
    Store store = ForwardingStore.behind(fixture.kv);
    Store slow =
        new ForwardingStore(store) {
          @Override
          public Response execute(Request request, long nanos) {
            writes.incrementAndGet();
            answers.join();
            return store.execute(request, nanos);
          }
        };
    Lease lease = Leases.begin(fixture.kv, slow, fixture.time.platform(), TIMEOUT);
    for (int i = 0; i < 50; i++) {
      String name = i == 49 ? "other" : "billing";
      threads.add(
          Thread.startVirtualThread(() -> {
            try (Hold hold = lease.lock(name).lock(TIMEOUT)) {
              results.add(hold.token());
            }
          }));
    }
    Awaits.until(() -> threads.stream().allMatch(LongQueueTest::isWaiting));
    assertThat(writes).hasValue(9 + 1);

    answers.complete(true);
    awaitAll();

    assertThat(results).hasSize(50);
  }

  @Test
  void closingTheLeaseEndsEveryWait() throws Exception {
    Lease lease = fixture.lease();
    var _ = fixture.lease().lock("billing").lock(TIMEOUT);
    for (int i = 0; i < 5; i++) {
      waiter(i, () -> lease.lock("billing").lock(TIMEOUT));
    }

    lease.close();
    awaitAll();

    assertThat(results).hasSize(5).containsOnly(ErrorCode.CLOSED);
    assertThat(tickets.count(KeyRange.all())).isEqualTo(1);
  }

  @Test
  void closingTheStoreEndsTheWaitsBehindAHolderOfTheSameLease() throws Exception {
    Lease lease = fixture.lease();
    var _ = lease.lock("billing").lock(TIMEOUT);
    for (int i = 0; i < 5; i++) {
      waiter(i, () -> lease.lock("billing").lock(TIMEOUT));
    }

    fixture.kv.close();
    Awaits.until(() -> {
      fixture.time.advance(Duration.ofMillis(1));
      return !threads.getFirst().isAlive();
    });
    // The clock now stands still, so the others cannot find out one by one.
    Awaits.until(() -> threads.stream().noneMatch(Thread::isAlive));

    assertThat(results).hasSize(5).containsOnly(ErrorCode.CLOSED);
  }
}
