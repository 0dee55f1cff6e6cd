package dev.quoin.kv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class ShardOutageTest {
  private static int run(long seed, UnaryOperator<ClientTransport> transport) {
    try (ClusterDriver cluster = ShardOutage.start(SimulationOptions.defaults(), seed)) {
      return new ShardOutage(cluster, transport).run();
    }
  }

  @Test
  @Tag("integration")
  void callsToHealthyShardsSucceedWhileAnotherShardHasNoMajority() {
    assertThat(run(Seeds.next("a lost shard"), UnaryOperator.identity())).isPositive();
  }

  @Tag("campaign")
  @Tag("mutants")
  @Test
  void simulationDetectsAClientThatCountsEveryFailedCallAgainstItsNode() {
    long first = Seeds.next("a client that blames nodes");
    assertThatThrownBy(
            () -> LongStream.range(0, 30).forEach(i -> run(first + i, BlamingTransport::new)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the circuit breaker of the healthy node");
  }

  /**
   * Makes the client count every {@code UNAVAILABLE} and {@code DEADLINE_EXCEEDED} against the
   * node, by claiming that no connection is open while the client handles a failure.
   */
  private static final class BlamingTransport implements ClientTransport {
    private final ClientTransport delegate;
    private boolean isFailing;

    BlamingTransport(ClientTransport delegate) {
      this.delegate = delegate;
    }

    @Override
    public String name() {
      return delegate.name();
    }

    @Override
    public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
      return delegate.connect(endpoint, timeout).thenApply(BlamingConnection::new);
    }

    @Override
    public void close() {
      delegate.close();
    }

    private final class BlamingConnection implements Connection {
      private final Connection connection;

      BlamingConnection(Connection connection) {
        this.connection = connection;
      }

      @Override
      public Call call(RequestContext context, Request request, AnswerListener listener) {
        return connection.call(
            context,
            request,
            new AnswerListener() {
              @Override
              public void answered(Response response, boolean last) {
                listener.answered(response, last);
              }

              @Override
              public void failed(KvException failure) {
                isFailing = true;
                listener.failed(failure);
                isFailing = false;
              }
            });
      }

      @Override
      public boolean isOpen() {
        return !isFailing && connection.isOpen();
      }

      @Override
      public Endpoint endpoint() {
        return connection.endpoint();
      }

      @Override
      public int callsUnderWay() {
        return connection.callsUnderWay();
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
}
