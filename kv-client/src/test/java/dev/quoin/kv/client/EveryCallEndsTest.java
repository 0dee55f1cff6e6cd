package dev.quoin.kv.client;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every call ends by its deadline, even if callers, continuations or listeners misbehave. Like an
 * event loop, the transport has one thread that delivers all responses and runs all timers. Callers
 * are also virtual threads.
 */
class EveryCallEndsTest {
  /** The timeout of calls that are meant to time out. */
  private static final Duration TIMEOUT = Duration.ofMillis(800);

  /** How long past its deadline the test waits for a call before it reports a hang. */
  private static final Duration SLACK = Duration.ofSeconds(10);

  /** How late a call may end, according to the manual. */
  private static final Duration MAX_LATENESS = Duration.ofMillis(200);

  private static final int CALLERS = 8;
  private static final int CALLS = 25;

  private final ScheduledExecutorService loop = new ScheduledThreadPoolExecutor(1);
  private final LoopbackTransport network =
      LoopbackTransport.in(Platform.system().withScheduler(new Loop(loop)));
  private final MemoryNode node =
      new MemoryNode(Platform.system(), SessionOptions.defaults().limit(1));
  private final CountDownLatch testEnded = new CountDownLatch(1);
  private Listener listener;
  private KvClient client;

  private record Loop(ScheduledExecutorService thread) implements Scheduler {
    @Override
    public void execute(Runnable task) {
      thread.execute(task);
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
      Future<?> due = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> due.cancel(false);
    }
  }

  private Keyspace open(RequestHandler handler, ClientListener clientListener) {
    listener = network.server().listen(ListenOptions.at(new Endpoint("localhost", 0)), handler);
    client =
        KvClient.builder()
            .transport(network.client())
            .endpoints(listener.endpoint().toString())
            .timeout(SLACK)
            .closeTimeout(Duration.ZERO)
            .listener(clientListener)
            .build();
    return client.keyspace("users");
  }

  @AfterEach
  void close() {
    testEnded.countDown();
    client.close();
    listener.close();
    node.close();
    loop.shutdown();
  }

  /** Starts threads of one kind. */
  record Callers(String kind, Consumer<Runnable> start) {
    <T> FutureTask<T> call(Callable<T> call) {
      FutureTask<T> task = new FutureTask<>(call);
      start.accept(task);
      return task;
    }

    @Override
    public String toString() {
      return kind;
    }
  }

  static Stream<Callers> callers() {
    Callers platform = new Callers("platform threads", task -> new Thread(task).start());
    return Stream.concat(Stream.of(platform), virtualThreads().stream());
  }

  private static Optional<Callers> virtualThreads() {
    try {
      Method start = Thread.class.getMethod("startVirtualThread", Runnable.class);
      return Optional.of(
          new Callers(
              "virtual threads",
              task -> {
                try {
                  start.invoke(null, task);
                } catch (ReflectiveOperationException e) {
                  throw new LinkageError("Thread.startVirtualThread", e);
                }
              }));
    } catch (NoSuchMethodException e) {
      return Optional.empty();
    }
  }

  private static <T> T await(Future<T> call) throws Exception {
    return call.get(TIMEOUT.plus(SLACK).toMillis(), TimeUnit.MILLISECONDS);
  }

  @ParameterizedTest
  @MethodSource("callers")
  void callsFromInterruptedThreadsAreCancelledAndKeepTheInterruptFlag(Callers callers)
      throws Exception {
    Keyspace keyspace = open(node, ClientListener.NONE);
    List<FutureTask<Integer>> all = new ArrayList<>();
    for (int caller = 0; caller < CALLERS; caller++) {
      all.add(
          callers.call(() -> {
            Thread.currentThread().interrupt();
            int failures = 0;
            for (int call = 0; call < CALLS; call++) {
              KvException failure = failureOf(() -> keyspace.put(KEY, VALUE));
              assertThat(failure.code()).isEqualTo(ErrorCode.CANCELLED);
              assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
              assertThat(failure).hasMessageContaining("interrupted");
              assertThat(Thread.currentThread().isInterrupted()).isTrue();
              failures++;
            }
            return failures;
          }));
    }
    for (FutureTask<Integer> caller : all) {
      assertThat(await(caller)).isEqualTo(CALLS);
    }
    assertThat(keyspace.put(KEY, VALUE)).as("a call from another thread").isNotNull();
  }

  private static KvException failureOf(Runnable call) {
    try {
      call.run();
    } catch (KvException e) {
      return e;
    }
    throw new AssertionError("the call did not fail");
  }

  @ParameterizedTest
  @MethodSource("callers")
  void blockedClientCallsFailAsCancelledWhenTheirThreadsAreRepeatedlyInterrupted(Callers callers)
      throws Exception {
    CountDownLatch arrived = new CountDownLatch(CALLERS);
    Keyspace keyspace =
        open(
            (context, request, responder) -> {
              if (request instanceof Request.Get) {
                arrived.countDown();
              } else {
                node.handle(context, request, responder);
              }
            },
            ClientListener.NONE);
    List<Thread> threads = Collections.synchronizedList(new ArrayList<>());
    List<FutureTask<KvException>> all = new ArrayList<>();
    for (int caller = 0; caller < CALLERS; caller++) {
      all.add(
          callers.call(() -> {
            threads.add(Thread.currentThread());
            return failureOf(() -> keyspace.withTimeout(Duration.ofMinutes(5)).get(KEY));
          }));
    }
    assertThat(arrived.await(SLACK.toSeconds(), TimeUnit.SECONDS)).isTrue();
    for (int i = 0; i < 10; i++) {
      threads.forEach(Thread::interrupt);
    }
    for (FutureTask<KvException> caller : all) {
      assertThat(await(caller).code()).isEqualTo(ErrorCode.CANCELLED);
    }
  }

  @ParameterizedTest
  @MethodSource("callers")
  void blockingInAFutureCallbackDoesNotStallOtherClientCalls(Callers callers) throws Exception {
    Keyspace keyspace = open(node, ClientListener.NONE);
    keyspace.put(utf8("a"), utf8("b"));
    keyspace.put(utf8("b"), utf8("c"));
    AsyncKeyspace async = keyspace.async();
    List<CompletableFuture<?>> chained = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      chained.add(
          async
              .get(utf8("a"))
              .thenApply(found -> keyspace.get(found.orElseThrow().value()).orElseThrow().value())
              .thenApply(value -> assertThat(value).isEqualTo(utf8("c"))));
      chained.add(async.get(utf8("a")).thenApply(found -> async.get(KEY).join()));
      // Uses a separate thread, which runs the continuation if the call is already complete.
      assertThat(
              callers.call(() -> async.get(utf8("a")).thenRun(this::blockUntilTestEnds).isDone()))
          .isNotNull();
    }
    for (CompletableFuture<?> each : chained) {
      await(each);
    }
    assertThat(await(callers.call(() -> keyspace.get(utf8("a"))))).isPresent();
    assertThat(await(async.get(utf8("a")))).isPresent();
  }

  private void blockUntilTestEnds() {
    try {
      testEnded.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a listener that runs {@code action} for every event. */
  private static ClientListener onEveryEvent(Runnable action) {
    return (ClientListener)
        Proxy.newProxyInstance(
            ClientListener.class.getClassLoader(),
            new Class<?>[] {ClientListener.class},
            (proxy, method, arguments) -> {
              action.run();
              return false;
            });
  }

  @ParameterizedTest
  @MethodSource("callers")
  void callsSucceedWhenTheClientListenerThrows(Callers callers) throws Exception {
    AtomicInteger events = new AtomicInteger();
    Keyspace keyspace =
        open(
            node,
            onEveryEvent(() -> {
              if (events.incrementAndGet() % 2 == 0) {
                throw new IllegalStateException("thrown by a listener");
              }
              throw new NoSuchMethodError("thrown by a listener");
            }));
    for (int call = 0; call < CALLS; call++) {
      assertThat(await(callers.call(() -> keyspace.put(KEY, VALUE)))).isNotNull();
      assertThat(await(keyspace.async().get(KEY))).isPresent();
    }
    // The node keeps only one session, so this evicts the client's.
    assertThat(node.execute(RequestContext.until(Long.MAX_VALUE), new Request.OpenSession(1)))
        .isEqualTo(Response.Done.INSTANCE);
    assertThat(await(callers.call(() -> keyspace.put(KEY, VALUE)))).isNotNull();
    client.close();
    assertThat(events).hasValueGreaterThan(2 * CALLS);
  }

  @Test
  void clientCallsCompleteWhileAClientEventListenerIsBlocked() throws Exception {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    AtomicInteger events = new AtomicInteger();
    Keyspace keyspace =
        open(
            node,
            new ClientListener() {
              @Override
              public boolean mayBlock() {
                return true;
              }

              @Override
              public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
                events.incrementAndGet();
                released.join();
              }
            });
    try {
      for (int call = 0; call < CALLS; call++) {
        assertThat(await(keyspace.async().put(KEY, VALUE))).isNotNull();
      }
      assertThat(events).hasValueLessThanOrEqualTo(1);
    } finally {
      released.complete(true);
    }
    client.close();
    assertThat(events).hasValueGreaterThanOrEqualTo(CALLS);
  }

  /**
   * A busy machine can delay any one call, so the test takes the best of up to five. {@code
   * BulkheadTest} checks the worst case in virtual time.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void clientCallsTimeOutAtTheirDeadlineWhileTheIoThreadIsBlocked(boolean async) throws Exception {
    Keyspace keyspace = open(node, ClientListener.NONE);
    keyspace.put(KEY, VALUE);
    loop.execute(this::blockUntilTestEnds);
    Duration lateness = SLACK;
    for (int attempt = 0; attempt < 5 && lateness.compareTo(MAX_LATENESS) > 0; attempt++) {
      // Varies the deadline's position between the client's periodic checks.
      Duration timeout = Duration.ofMillis(70 + 20L * attempt);
      Keyspace timed = keyspace.withTimeout(timeout);
      long start = System.nanoTime();
      Throwable failure =
          async
              ? catchThrowable(() -> await(timed.async().get(KEY))).getCause()
              : failureOf(() -> timed.get(KEY));
      lateness = Duration.ofNanos(System.nanoTime() - start).minus(timeout);
      assertThat(failure)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
    }
    assertThat(lateness).isBetween(Duration.ZERO, MAX_LATENESS);
  }

  @Test
  @Tag("integration")
  void blockedIoThreadMakesReadsFailAndWritesTimeOutWithAnUnknownOutcome() throws Exception {
    Keyspace keyspace = open(node, onEveryEvent(() -> {}));
    keyspace.put(KEY, VALUE);
    loop.execute(this::blockUntilTestEnds);
    Keyspace timed = keyspace.withTimeout(TIMEOUT);
    CompletableFuture<?> read = timed.async().get(KEY);
    KvException write = failureOf(() -> timed.put(KEY, VALUE));
    assertThat(write.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(write.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThatThrownBy(() -> await(read))
        .isNotInstanceOf(TimeoutException.class)
        .hasRootCauseInstanceOf(KvException.class);
  }
}
