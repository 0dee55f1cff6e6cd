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
import org.jspecify.annotations.Nullable;

/** Wires that begin, break, drain and end wrongly. */
final class EndMutants {
  private static volatile CountDownLatch leaked = new CountDownLatch(1);

  private EndMutants() {}

  static List<WireMutant> all() {
    Class<?> failures = TransportTck.Failures.class;
    Class<?> deaths = TransportTck.Disconnects.class;
    Class<?> connecting = TransportTck.Connecting.class;
    Class<?> draining = TransportTck.Draining.class;
    Class<?> leaks = TransportTck.Leaks.class;
    return List.of(
        WireMutant.handler(
            "what a handler throws is swallowed",
            failures,
            "aHandlerThatThrowsFailsThatCallOnly",
            EndMutants::swallowing),
        WireMutant.hearing(
            "an answer is told twice",
            failures,
            "responsesAfterTheLastOneAreDiscarded",
            inner ->
                new Forwarding.Hearing(inner) {
                  @Override
                  public void answered(Response response, boolean last) {
                    inner.answered(response, last);
                    inner.answered(response, last);
                  }
                }),
        WireMutant.hearing(
            "a failure is told as an answer",
            failures,
            "anErrorResponseIsDeliveredToTheFailureCallback",
            inner ->
                new Forwarding.Hearing(inner) {
                  @Override
                  public void failed(KvException failure) {
                    inner.answered(Response.Failed.of(failure), true);
                  }
                }),
        dying("calls are leaked when the node dies", inner -> failure -> {}),
        dying(
            "a write that was under way is said not to have happened",
            inner ->
                failure ->
                    inner.failed(
                        KvException.notApplied(failure.code(), "the connection was lost"))),
        dying(
            "a read that was under way is in doubt",
            inner ->
                failure ->
                    inner.failed(
                        new KvException(failure.code(), Outcome.IN_DOUBT, "the node is gone"))),
        WireMutant.connection(
            "a broken connection looks open",
            deaths,
            "anIdleConnectionDetectsThatTheServerStopped",
            inner ->
                new Forwarding.Connected(inner) {
                  @Override
                  public boolean isOpen() {
                    return true;
                  }
                }),
        WireMutant.connection(
            "a connection that breaks was closed in good order",
            deaths,
            "inFlightCallsFailWhenTheServerStops",
            inner ->
                new Forwarding.Connected(inner) {
                  @Override
                  public CompletableFuture<@Nullable KvException> closed() {
                    return inner.closed().thenApply(why -> null);
                  }
                }),
        WireMutant.connection(
            "closing a connection leaves its calls waiting",
            deaths,
            "closingAConnectionFailsItsCallsAndNoOthers",
            inner ->
                new Forwarding.Connected(inner) {
                  @Override
                  public void close() {}
                }),
        WireMutant.client(
            "closing a client leaves its connections",
            deaths,
            "closingTheClientFailsAllItsCalls",
            inner ->
                new Forwarding.Client(inner) {
                  @Override
                  public void close() {}
                }),
        WireMutant.client(
            "the system's own error is told",
            connecting,
            "connectingToAClosedPortFailsWithUnavailable",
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
            "connecting may take for ever",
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
            "another port is taken for one that is in use",
            connecting,
            "listeningOnABoundPortFailsWithInUse",
            EndMutants::onAnyPort),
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
        WireMutant.listening(
            "draining does not wait",
            draining,
            "drainCompletesInFlightCallsAndRefusesNewOnes",
            inner ->
                new Forwarding.Listening(inner) {
                  @Override
                  public boolean drain(Duration closeTimeout) {
                    return inner.drain(Duration.ofNanos(1));
                  }
                }),
        WireMutant.listening(
            "draining is always a success",
            draining,
            "inFlightCallsFailWhenTheDrainTimesOut",
            inner ->
                new Forwarding.Listening(inner) {
                  @Override
                  public boolean drain(Duration closeTimeout) {
                    return inner.drain(closeTimeout) || connections() == 0;
                  }
                }),
        WireMutant.connection(
            "a connection that drains counts as broken",
            draining,
            "drainCompletesInFlightCallsAndRefusesNewOnes",
            inner ->
                new Forwarding.Connected(inner) {
                  @Override
                  public CompletableFuture<@Nullable KvException> closed() {
                    return inner
                        .closed()
                        .thenApply(why -> KvException.notApplied(ErrorCode.UNAVAILABLE, "gone"));
                  }
                }),
        WireMutant.listening(
            "connections that are gone are counted",
            leaks,
            "closedConnectionsAreReleased",
            inner ->
                new Forwarding.Listening(inner) {
                  private int most;

                  @Override
                  public int connections() {
                    most = Math.max(most, inner.connections());
                    return most;
                  }
                }),
        WireMutant.client(
            "each client leaves a thread",
            leaks,
            "closedClientsLeakNoThreads",
            EndMutants::leaving));
  }

  /** A wire that hears of its node's death in a wrong way. */
  private static WireMutant dying(String defect, Deaf change) {
    return WireMutant.hearing(
        defect,
        TransportTck.Disconnects.class,
        "inFlightCallsFailWhenTheServerStops",
        inner ->
            new Forwarding.Hearing(inner) {
              @Override
              public void failed(KvException failure) {
                change.of(inner).failed(failure);
              }
            });
  }

  /** What a listener is told of a failure. */
  private interface Deaf {
    Failing of(AnswerListener inner);
  }

  private interface Failing {
    void failed(KvException failure);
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

  private static ClientTransport leaving(ClientTransport inner) {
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

  /** Ends the threads that a mutant has left. */
  static void endLeaked() {
    leaked.countDown();
    leaked = new CountDownLatch(1);
  }
}
