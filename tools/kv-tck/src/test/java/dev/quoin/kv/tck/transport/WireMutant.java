package dev.quoin.kv.tck.transport;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A transport with one defect.
 *
 * @param defect a description of the defect
 * @param suite the suite that contains the test
 * @param test the name of the test that must fail
 * @param decorators the decorators, one of which adds the defect
 */
record WireMutant(String defect, Class<?> suite, String test, Decorators decorators) {
  /**
   * Decorators for the three parts of a transport.
   *
   * @param server decorates the server transport
   * @param client decorates the client transport
   * @param peer decorates the peer transport
   */
  record Decorators(
      UnaryOperator<ServerTransport> server,
      UnaryOperator<ClientTransport> client,
      UnaryOperator<PeerTransport> peer) {
    /** Leaves the transport unchanged. */
    static final Decorators UNCHANGED = new Decorators(each -> each, each -> each, each -> each);
  }

  /** Replaces {@link Connection#call}. */
  interface CallInterceptor {
    Call call(Connection inner, RequestContext context, Request request, AnswerListener listener);
  }

  static WireMutant server(
      String defect, Class<?> suite, String test, UnaryOperator<ServerTransport> change) {
    return new WireMutant(
        defect,
        suite,
        test,
        new Decorators(change, Decorators.UNCHANGED.client(), Decorators.UNCHANGED.peer()));
  }

  static WireMutant client(
      String defect, Class<?> suite, String test, UnaryOperator<ClientTransport> change) {
    return new WireMutant(
        defect,
        suite,
        test,
        new Decorators(Decorators.UNCHANGED.server(), change, Decorators.UNCHANGED.peer()));
  }

  static WireMutant peer(
      String defect, Class<?> suite, String test, UnaryOperator<PeerTransport> change) {
    return new WireMutant(
        defect,
        suite,
        test,
        new Decorators(Decorators.UNCHANGED.server(), Decorators.UNCHANGED.client(), change));
  }

  /** Returns a mutant that decorates the server's request handler. */
  static WireMutant handler(
      String defect, Class<?> suite, String test, UnaryOperator<RequestHandler> change) {
    return server(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.Server(inner) {
              @Override
              public Listener listen(ListenOptions options, RequestHandler handler) {
                return inner.listen(options, change.apply(handler));
              }
            });
  }

  /** Returns a mutant that decorates the responder of each request. */
  static WireMutant responder(
      String defect, Class<?> suite, String test, UnaryOperator<Responder> change) {
    return handler(
        defect,
        suite,
        test,
        handler ->
            (context, request, responder) ->
                handler.handle(context, request, change.apply(responder)));
  }

  /** Returns a mutant that decorates the server's listeners. */
  static WireMutant listener(
      String defect, Class<?> suite, String test, UnaryOperator<Listener> change) {
    return server(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.Server(inner) {
              @Override
              public Listener listen(ListenOptions options, RequestHandler handler) {
                return change.apply(inner.listen(options, handler));
              }
            });
  }

  /** Returns a mutant that decorates the client's connections. */
  static WireMutant connection(
      String defect, Class<?> suite, String test, UnaryOperator<Connection> change) {
    return client(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.Client(inner) {
              @Override
              public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
                return inner.connect(endpoint, timeout).thenApply(change);
              }
            });
  }

  /** Returns a mutant that intercepts each call. */
  static WireMutant calls(String defect, Class<?> suite, String test, CallInterceptor interceptor) {
    return connection(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.ClientConnection(inner) {
              @Override
              public Call call(RequestContext context, Request request, AnswerListener listener) {
                return interceptor.call(inner, context, request, listener);
              }
            });
  }

  /** Returns a mutant that decorates the callback of each call. */
  static WireMutant callback(
      String defect, Class<?> suite, String test, UnaryOperator<AnswerListener> change) {
    return calls(
        defect,
        suite,
        test,
        (inner, context, request, listener) ->
            inner.call(context, request, change.apply(listener)));
  }

  /** Returns a mutant that replaces the failure callback of each call. */
  static WireMutant onFailure(
      String defect, Class<?> suite, String test, BiConsumer<AnswerListener, KvException> action) {
    return callback(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.Callback(inner) {
              @Override
              public void failed(KvException failure) {
                action.accept(inner, failure);
              }
            });
  }

  @Override
  public String toString() {
    return defect;
  }
}
