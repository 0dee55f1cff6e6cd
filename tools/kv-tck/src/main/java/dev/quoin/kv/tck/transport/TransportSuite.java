package dev.quoin.kv.tck.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/**
 * The base class of the suites of {@link TransportTck}. Each test gets a listener and a connected
 * client, and fails if the callbacks of any call violate the contract.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class TransportSuite {
  /** A timeout for calls that are expected to succeed. */
  static final Duration LONG = Duration.ofSeconds(60);

  final TransportTck kit;
  final TestNode node = new TestNode();

  Listener listener;
  ClientTransport client;
  Connection connection;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Queue<CallProbe> probes = new ConcurrentLinkedQueue<>();

  TransportSuite(TransportTck kit) {
    this.kit = kit;
  }

  @BeforeEach
  void openAll() throws Exception {
    listener = listen(options(), node);
    client = newClient();
    connection = connect(client, listener.endpoint());
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
    for (CallProbe each : probes) {
      assertThat(each.faults()).as("contract violations in the callbacks of a call").isEmpty();
    }
  }

  /** Returns the options of {@link #listener}. */
  ListenOptions options() {
    return ListenOptions.at(kit.anyPort());
  }

  /** Registers a resource to be closed after the test, in reverse order of registration. */
  final <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  final Listener listen(ListenOptions options, RequestHandler handler) {
    return closing(kit.server().listen(options, handler));
  }

  final ClientTransport newClient() {
    return closing(kit.newClient());
  }

  final Connection connect(ClientTransport from, Endpoint to) throws Exception {
    return closing(from.connect(to, LONG).get(LONG.toSeconds(), TimeUnit.SECONDS));
  }

  /** Waits for a connection attempt that must fail, and returns the failure. */
  final KvException refusal(CompletableFuture<Connection> connecting) throws Exception {
    Awaits.until("connect() to complete", connecting::isDone);
    try {
      closing(connecting.get());
    } catch (ExecutionException e) {
      Throwable cause = Futures.unwrap(requireNonNull(e.getCause()));
      assertThat(cause).as("exception from connect()").isInstanceOf(KvException.class);
      KvException refusal = (KvException) cause;
      assertThat(refusal.outcome()).as("outcome of: %s", refusal).isEqualTo(Outcome.NOT_APPLIED);
      assertOneLineMessage(refusal);
      return refusal;
    }
    throw new AssertionError("connect() succeeded, but should have failed");
  }

  /** Asserts that the failure has a non-blank, single-line message. */
  static void assertOneLineMessage(KvException failure) {
    assertThat(failure.getMessage()).as("message").isNotBlank().doesNotContain("\n");
  }

  static void assertFailed(KvException failure, ErrorCode code, Outcome outcome) {
    assertThat(failure.code()).as("code of: %s", failure).isEqualTo(code);
    assertThat(failure.outcome()).as("outcome of: %s", failure).isEqualTo(outcome);
    assertOneLineMessage(failure);
  }

  /** Returns a context whose deadline is {@code time} from now. */
  final RequestContext within(Duration time) {
    return RequestContext.until(kit.clock().nanos() + time.toNanos());
  }

  /** Blocks a handler until the latch opens or its thread is interrupted. */
  static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  final CallProbe newProbe() {
    CallProbe fresh = new CallProbe();
    probes.add(fresh);
    return fresh;
  }

  final CallProbe call(Request request) {
    return call(connection, within(LONG), request);
  }

  final CallProbe call(Connection on, RequestContext context, Request request) {
    CallProbe fresh = newProbe();
    on.call(context, request, fresh);
    return fresh;
  }

  static Request.Get read(long number) {
    return new Request.Get("default", key(number), ReadOptions.DEFAULT);
  }

  static Request.Put write(long number) {
    return new Request.Put("default", key(number), key(number), PutOptions.ALWAYS);
  }

  static Request.Scan scan() {
    return new Request.Scan("default", dev.quoin.kv.Scan.all(), Request.Scan.ALL_PAGES);
  }

  static Bytes key(long number) {
    return Bytes.utf8("key-" + number);
  }

  /** Returns the number that was passed to {@link #read} or {@link #write}. */
  static long numberOf(Request request) {
    Bytes key = requireNonNull(request.key());
    return Long.parseLong(key.toUtf8().substring("key-".length()));
  }

  /** Asserts that a call on this connection succeeds. Leaves the server in echo mode. */
  final void assertUsable(Connection on) throws Exception {
    node.echoes();
    Request request = read(7_777);
    Response answer = call(on, within(LONG), request).answer();
    assertThat(answer).as("response from %s", on.endpoint()).isEqualTo(TestNode.echoOf(request));
  }

  /** Makes several round trips, so that earlier messages on this connection have time to arrive. */
  final void roundTrips(Connection on) throws Exception {
    for (int i = 0; i < 20; i++) {
      assertThat(call(on, within(LONG), new Request.Ping()).answer())
          .isEqualTo(Response.Done.INSTANCE);
    }
  }

  /**
   * Lengthens a limit on real time if the build has raised the timeout of {@link Awaits}. Two
   * minutes double it.
   */
  static Duration stretched(Duration limit) {
    return limit.multipliedBy(Math.max(1, Awaits.patienceSeconds() / 60));
  }
}
