package dev.quoin.kv.tck.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.internal.Futures;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/**
 * What the suites of {@link TransportTck} have in common: a node that listens, a client connected
 * to it, and the demand that no call was told anything that the contract forbids.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class TransportSuite {
  /** Long enough for anything that is to succeed. */
  static final Duration LONG = Duration.ofSeconds(60);

  final TransportTck kit;
  final TestNode node = new TestNode();

  Listener listener;
  ClientTransport client;
  Connection connection;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Queue<Heard> heard = new ConcurrentLinkedQueue<>();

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
    for (Heard each : heard) {
      assertThat(each.faults()).as("what calls were told").isEmpty();
    }
  }

  /** Returns how {@link #listener} listens. */
  ListenOptions options() {
    return ListenOptions.at(kit.anyPort());
  }

  /** Has something closed after the test, before what was opened earlier. */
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

  /** Waits for a connection that must not come about, and returns why. */
  final KvException refusal(CompletableFuture<Connection> connecting) throws Exception {
    Awaits.until("the end of connecting", connecting::isDone);
    try {
      closing(connecting.get());
    } catch (ExecutionException e) {
      Throwable cause = Futures.unwrap(requireNonNull(e.getCause()));
      assertThat(cause).as("why there is no connection").isInstanceOf(KvException.class);
      KvException refusal = (KvException) cause;
      assertThat(refusal.outcome()).as("outcome of: %s", refusal).isEqualTo(Outcome.NOT_APPLIED);
      assertSentence(refusal);
      return refusal;
    }
    throw new AssertionError("a connection came about (expected: a refusal)");
  }

  /** The message is one line for people. */
  static void assertSentence(KvException failure) {
    assertThat(failure.getMessage()).as("message").isNotBlank().doesNotContain("\n");
  }

  static void assertFailed(KvException failure, ErrorCode code, Outcome outcome) {
    assertThat(failure.code()).as("code of: %s", failure).isEqualTo(code);
    assertThat(failure.outcome()).as("outcome of: %s", failure).isEqualTo(outcome);
    assertSentence(failure);
  }

  /** Returns the context of a call that may take this long from now on. */
  final RequestContext within(Duration time) {
    return RequestContext.until(kit.clock().nanos() + time.toNanos());
  }

  final Heard newHeard() {
    Heard fresh = new Heard();
    heard.add(fresh);
    return fresh;
  }

  final Heard call(Request request) {
    return call(connection, within(LONG), request);
  }

  final Heard call(Connection on, RequestContext context, Request request) {
    Heard fresh = newHeard();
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

  /** Returns the number of the key of a read or write that was made here. */
  static long numberOf(Request request) {
    Bytes key = requireNonNull(request.key());
    return Long.parseLong(key.toUtf8().substring("key-".length()));
  }

  /** A call is answered. */
  final void assertUsable(Connection on) throws Exception {
    node.echoes();
    Request request = read(7_777);
    Response answer = call(on, within(LONG), request).answer();
    assertThat(answer).as("answer on %s", on.endpoint()).isEqualTo(TestNode.echoOf(request));
  }

  /** Says nothing until all that was sent on this connection before must have come through. */
  final void roundTrips(Connection on) throws Exception {
    for (int i = 0; i < 20; i++) {
      assertThat(call(on, within(LONG), new Request.Ping()).answer())
          .isEqualTo(Response.Done.INSTANCE);
    }
  }
}
