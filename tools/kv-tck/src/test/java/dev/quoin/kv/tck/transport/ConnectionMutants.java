package dev.quoin.kv.tck.transport;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Transports with defects in error handling, connecting, disconnecting, draining and cleanup. */
final class ConnectionMutants {
  private static volatile CountDownLatch leaked = new CountDownLatch(1);

  private ConnectionMutants() {}

  static List<WireMutant> all() {
    Class<?> failures = TransportTck.Failures.class;
    Class<?> disconnects = TransportTck.Disconnects.class;
    Class<?> connecting = TransportTck.Connecting.class;
    Class<?> draining = TransportTck.Draining.class;
    Class<?> leaks = TransportTck.Leaks.class;
    return List.of(
        WireMutant.handler(
            "a handler's exception is swallowed",
            failures,
            "aHandlerThatThrowsFailsThatCallOnly",
            ConnectionMutants::swallowing),
        WireMutant.callback(
            "a response is delivered twice",
            failures,
            "responsesSentAfterACallHasEndedNeverReachTheClient",
            inner ->
                new Forwarding.Callback(inner) {
                  @Override
                  public void answered(Response response, boolean last) {
                    inner.answered(response, last);
                    inner.answered(response, last);
                  }
                }),
        WireMutant.onFailure(
            "a failure is delivered as a response",
            failures,
            "anErrorResponseIsDeliveredToTheFailureCallback",
            (inner, failure) -> inner.answered(Response.Failed.of(failure), true)),
        onServerStop("calls never complete when the server stops", (inner, failure) -> {}),
        onServerStop(
            "an in-flight write is reported as NOT_APPLIED",
            (inner, failure) ->
                inner.failed(KvException.notApplied(failure.code(), "the connection was lost"))),
        onServerStop(
            "an in-flight read is reported as IN_DOUBT",
            (inner, failure) ->
                inner.failed(
                    new KvException(failure.code(), Outcome.IN_DOUBT, "the node is gone"))),
        WireMutant.connection(
            "a broken connection looks open",
            disconnects,
            "anIdleConnectionDetectsThatTheServerStopped",
            inner ->
                new Forwarding.ClientConnection(inner) {
                  @Override
                  public boolean isOpen() {
                    return true;
                  }
                }),
        WireMutant.connection(
            "a broken connection reports a normal close",
            disconnects,
            "inFlightCallsFailWhenTheServerStops",
            inner ->
                new Forwarding.ClientConnection(inner) {
                  @Override
                  public CompletableFuture<@Nullable KvException> closed() {
                    return inner.closed().thenApply(cause -> null);
                  }
                }),
        WireMutant.connection(
            "closing a connection leaves its calls waiting",
            disconnects,
            "closingAConnectionFailsItsCallsAndNoOthers",
            inner ->
                new Forwarding.ClientConnection(inner) {
                  @Override
                  public void close() {}
                }),
        WireMutant.client(
            "closing a client leaves its connections open",
            disconnects,
            "closingTheClientFailsAllItsCalls",
            inner ->
                new Forwarding.Client(inner) {
                  @Override
                  public void close() {}
                }),
        WireMutant.client(
            "connect() fails with a raw IOException",
            connecting,
            "connectingToAClosedPortFailsWithAnUnavailableError",
            inner ->
                new Forwarding.Client(inner) {
                  @Override
                  public CompletableFuture<Connection> connect(
                      Endpoint endpoint, Duration timeout) {
                    return inner
                        .connect(endpoint, timeout)
                        .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(new IOException("refused")));
                  }
                }),
        WireMutant.client(
            "the connect timeout is ignored",
            connecting,
            "connectingToASilentServerTimesOut",
            inner ->
                new Forwarding.Client(inner) {
                  @Override
                  public CompletableFuture<Connection> connect(
                      Endpoint endpoint, Duration timeout) {
                    return inner.connect(endpoint, Duration.ofDays(1));
                  }
                }),
        WireMutant.server(
            "listen() falls back to another port",
            connecting,
            "listeningOnAnAlreadyBoundPortFailsWithAnInUseError",
            ConnectionMutants::onAnyPort),
        WireMutant.server(
            "connections are not limited",
            connecting,
            "theConnectionLimitIsEnforced",
            inner ->
                new Forwarding.Server(inner) {
                  @Override
                  public Listener listen(ListenOptions options, RequestHandler handler) {
                    return inner.listen(options.maxConnections(1_000), handler);
                  }
                }),
        WireMutant.listener(
            "draining does not wait",
            draining,
            "drainCompletesInFlightCallsAndRefusesNewOnes",
            inner ->
                new Forwarding.ServerListener(inner) {
                  @Override
                  public boolean drain(Duration closeTimeout) {
                    return inner.drain(Duration.ofNanos(1));
                  }
                }),
        WireMutant.listener(
            "drain() always returns true",
            draining,
            "inFlightCallsFailWhenTheDrainTimesOut",
            inner ->
                new Forwarding.ServerListener(inner) {
                  @Override
                  public boolean drain(Duration closeTimeout) {
                    return inner.drain(closeTimeout) || connections() == 0;
                  }
                }),
        WireMutant.connection(
            "a draining connection reports a failure",
            draining,
            "drainCompletesInFlightCallsAndRefusesNewOnes",
            inner ->
                new Forwarding.ClientConnection(inner) {
                  @Override
                  public CompletableFuture<@Nullable KvException> closed() {
                    return inner
                        .closed()
                        .thenApply(cause -> KvException.notApplied(ErrorCode.UNAVAILABLE, "gone"));
                  }
                }),
        WireMutant.listener(
            "closed connections are still counted",
            leaks,
            "listenerStopsCountingConnectionsOnceTheClientClosesThem",
            inner ->
                new Forwarding.ServerListener(inner) {
                  private int max;

                  @Override
                  public int connections() {
                    max = Math.max(max, inner.connections());
                    return max;
                  }
                }),
        WireMutant.client(
            "each client leaks a thread",
            leaks,
            "closedClientsLeakNoThreads",
            ConnectionMutants::leakingAThread));
  }

  /** Returns a mutant that replaces the failure callback of calls whose server stops. */
  private static WireMutant onServerStop(
      String defect, BiConsumer<AnswerListener, KvException> onFailure) {
    return WireMutant.onFailure(
        defect, TransportTck.Disconnects.class, "inFlightCallsFailWhenTheServerStops", onFailure);
  }

  private static RequestHandler swallowing(RequestHandler inner) {
    return (context, request, responder) -> {
      try {
        inner.handle(context, request, responder);
      } catch (RuntimeException | AssertionError e) {
        responder.isCancelled();
      }
    };
  }

  private static ServerTransport onAnyPort(ServerTransport inner) {
    return new Forwarding.Server(inner) {
      @Override
      public Listener listen(ListenOptions options, RequestHandler handler) {
        try {
          return inner.listen(options, handler);
        } catch (KvException e) {
          return inner.listen(
              ListenOptions.at(new Endpoint(options.endpoint().host(), 0)), handler);
        }
      }
    };
  }

  private static ClientTransport leakingAThread(ClientTransport inner) {
    CountDownLatch end = leaked;
    Thread thread =
        new Thread(
            () -> {
              try {
                end.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "leaked");
    thread.setDaemon(true);
    thread.start();
    return inner;
  }

  /** Stops the threads that a mutant leaked. */
  static void stopLeakedThreads() {
    leaked.countDown();
    leaked = new CountDownLatch(1);
  }
}
