package dev.quoin.kv.testkit;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A client transport that hides the shard map, so the client sends every request to the one node it
 * knows, which forwards it. It tracks the read token in the client's place, for SEQUENTIAL reads.
 */
final class SingleNodeTransport implements ClientTransport {
  private final ClientTransport delegate;
  private final AtomicReference<Bytes> seen = new AtomicReference<>(ReadToken.NOTHING.encode());

  SingleNodeTransport(ClientTransport delegate) {
    this.delegate = delegate;
  }

  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return delegate.connect(endpoint, timeout).thenApply(SingleNodeConnection::new);
  }

  @Override
  public void close() {
    delegate.close();
  }

  /** Merges the read token of a response, if it has one, and returns the unwrapped response. */
  private Response unpacked(Response response) {
    if (!(response instanceof Response.Seen answer)) {
      return response;
    }
    seen.accumulateAndGet(
        answer.token(),
        (one, other) -> ReadToken.decode(one).merge(ReadToken.decode(other)).encode());
    return answer.response();
  }

  private final class SingleNodeConnection implements Connection {
    private final Connection connection;

    SingleNodeConnection(Connection connection) {
      this.connection = connection;
    }

    @Override
    public Endpoint endpoint() {
      return connection.endpoint();
    }

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      return connection.call(
          context.withRoute(0, seen.get()),
          request.type() == RequestType.GET_SHARD_MAP ? new Request.Ping() : request,
          new AnswerListener() {
            @Override
            public void answered(Response response, boolean last) {
              listener.answered(unpacked(response), last);
            }

            @Override
            public void failed(KvException failure) {
              listener.failed(failure);
            }
          });
    }

    @Override
    public int callsUnderWay() {
      return connection.callsUnderWay();
    }

    @Override
    public boolean isOpen() {
      return connection.isOpen();
    }

    @Override
    public CompletableFuture<@Nullable KvException> closed() {
      return connection.closed();
    }

    @Override
    public void close() {
      connection.close();
    }
  }
}
