package dev.quoin.kv.bench.transports;

import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Connects through a Quoin client transport directly, bypassing {@code KvClient}. */
record TransportConnector(ClientTransport transport, Clock clock) implements Connector {
  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final long CALL_NANOS = Duration.ofSeconds(30).toNanos();

  @Override
  public CompletableFuture<LoadConnection> connect(Endpoint endpoint) {
    return open(endpoint).thenApply(connection -> new TransportConnection(connection, clock));
  }

  /** Opens a connection, which the caller must close. */
  CompletableFuture<Connection> open(Endpoint endpoint) {
    return transport.connect(endpoint, CONNECT);
  }

  @Override
  public void close() {
    transport.close();
  }

  private record TransportConnection(Connection connection, Clock clock) implements LoadConnection {

    @Override
    public CompletableFuture<Void> run(Load load) {
      return new ResponseListener(load, connection, clock).batches.start();
    }

    @Override
    public void close() {
      connection.close();
    }
  }

  /** Listens to all calls on one connection. A closed loop need not match responses to requests. */
  private static final class ResponseListener implements AnswerListener {
    private final Batches batches;
    private final Load load;
    private final Requests factory;
    private final Connection connection;
    private final Clock clock;

    ResponseListener(Load load, Connection connection, Clock clock) {
      this.load = load;
      this.factory = new Requests(load.payload(), load.operation());
      this.connection = connection;
      this.clock = clock;
      this.batches = new Batches(load, (loop, requests) -> send(requests));
    }

    private void send(int requests) {
      RequestContext context = RequestContext.until(clock.nanos() + CALL_NANOS);
      for (int i = 0; i < requests; i++) {
        connection.call(context, factory.request(load.nextKey()), this);
      }
    }

    @Override
    public void answered(Response response, boolean last) {
      batches.ended(factory.problem(response));
    }

    @Override
    public void failed(KvException failure) {
      if (!connection.isOpen()) {
        batches.broken();
      }
      batches.ended(failure.code() + ": " + failure.getMessage());
    }
  }
}
