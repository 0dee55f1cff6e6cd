package dev.quoin.kv.tck.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Forwarding implementations of the transport interfaces. Mutants override selected methods. */
final class Forwarding {
  private Forwarding() {}

  static class Server implements ServerTransport {
    final ServerTransport inner;

    Server(ServerTransport inner) {
      this.inner = inner;
    }

    @Override
    public String name() {
      return inner.name();
    }

    @Override
    public Listener listen(ListenOptions options, RequestHandler handler) {
      return inner.listen(options, handler);
    }
  }

  static class ServerListener implements Listener {
    final Listener inner;

    ServerListener(Listener inner) {
      this.inner = inner;
    }

    @Override
    public Endpoint endpoint() {
      return inner.endpoint();
    }

    @Override
    public int connections() {
      return inner.connections();
    }

    @Override
    public boolean drain(Duration timeout) {
      return inner.drain(timeout);
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  static class ServerResponder implements Responder {
    final Responder inner;

    ServerResponder(Responder inner) {
      this.inner = inner;
    }

    @Override
    public void answer(Response response, boolean last) {
      inner.answer(response, last);
    }

    @Override
    public void fail(KvException failure) {
      inner.fail(failure);
    }

    @Override
    public boolean isReady() {
      return inner.isReady();
    }

    @Override
    public void onReady(Runnable task) {
      inner.onReady(task);
    }

    @Override
    public boolean isCancelled() {
      return inner.isCancelled();
    }
  }

  static class Client implements ClientTransport {
    final ClientTransport inner;

    Client(ClientTransport inner) {
      this.inner = inner;
    }

    @Override
    public String name() {
      return inner.name();
    }

    @Override
    public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
      return inner.connect(endpoint, timeout);
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  static class ClientConnection implements Connection {
    final Connection inner;

    ClientConnection(Connection inner) {
      this.inner = inner;
    }

    @Override
    public Endpoint endpoint() {
      return inner.endpoint();
    }

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      return inner.call(context, request, listener);
    }

    @Override
    public int callsUnderWay() {
      return inner.callsUnderWay();
    }

    @Override
    public boolean isOpen() {
      return inner.isOpen();
    }

    @Override
    public CompletableFuture<@Nullable KvException> closed() {
      return inner.closed();
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  static class Callback implements AnswerListener {
    final AnswerListener inner;

    Callback(AnswerListener inner) {
      this.inner = inner;
    }

    @Override
    public void answered(Response response, boolean last) {
      inner.answered(response, last);
    }

    @Override
    public void failed(KvException failure) {
      inner.failed(failure);
    }
  }

  static class ClientCall implements Call {
    final Call inner;

    ClientCall(Call inner) {
      this.inner = inner;
    }

    @Override
    public void request(int answers) {
      inner.request(answers);
    }

    @Override
    public void cancel() {
      inner.cancel();
    }
  }

  static class Peers implements PeerTransport {
    final PeerTransport inner;

    Peers(PeerTransport inner) {
      this.inner = inner;
    }

    @Override
    public Listener listen(ListenOptions options, PeerHandler handler) {
      return inner.listen(options, handler);
    }

    @Override
    public PeerLink link(Endpoint endpoint, String clusterId, String self) {
      return inner.link(endpoint, clusterId, self);
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  static class Link implements PeerLink {
    final PeerLink inner;

    Link(PeerLink inner) {
      this.inner = inner;
    }

    @Override
    public boolean send(long group, Bytes payload) {
      return inner.send(group, payload);
    }

    @Override
    public void close() {
      inner.close();
    }
  }
}
