package dev.quoin.kv.bench.transports;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.load.Caller;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Connection;
import java.util.List;

/**
 * Sends requests round-robin over a set of connections, bypassing {@code KvClient}. Not
 * thread-safe.
 */
final class ConnectionCaller implements Caller {
  private static final long CALL_NANOS = 10_000_000_000L;

  private final Requests requests;
  private final List<Connection> connections;
  private final Clock clock;
  private int turn;

  ConnectionCaller(Requests requests, List<Connection> connections, Clock clock) {
    this.requests = requests;
    this.connections = List.copyOf(connections);
    this.clock = clock;
  }

  @Override
  public void call(int key, Callback callback) {
    Connection connection = connections.get(turn);
    turn = (turn + 1) % connections.size();
    connection.call(
        RequestContext.until(clock.nanos() + CALL_NANOS),
        requests.request(key),
        new Reply(requests, callback));
  }

  private record Reply(Requests requests, Callback callback) implements AnswerListener {
    @Override
    public void answered(Response response, boolean last) {
      String problem = requests.problem(response);
      if (problem == null) {
        callback.accepted();
      } else {
        callback.failed(problem);
      }
    }

    @Override
    public void failed(KvException failure) {
      if (failure.code() == ErrorCode.OVERLOADED) {
        callback.refused();
      } else {
        callback.failed(failure.code() + ": " + failure.getMessage());
      }
    }
  }
}
