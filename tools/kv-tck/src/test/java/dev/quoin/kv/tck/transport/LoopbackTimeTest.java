package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the loopback transport on a single thread with virtual time. */
class LoopbackTimeTest {
  private final VirtualTime time = new VirtualTime(1);
  private final LoopbackTransport network =
      LoopbackTransport.in(Platform.system().withClock(time).withScheduler(time));
  private final TestNode node = new TestNode();

  private Connection connect() {
    var listener = network.server().listen(ListenOptions.at(new Endpoint("localhost", 0)), node);
    CompletableFuture<Connection> connecting =
        network.client().connect(listener.endpoint(), Duration.ofSeconds(1));
    assertThat(connecting).isNotDone();
    time.run();
    return connecting.join();
  }

  @Test
  void loopbackTransportCompletesACallOnlyWhenTheSimulatedSchedulerRuns() throws Exception {
    node.echoes();
    Connection connection = connect();
    CallProbe probe = new CallProbe();
    connection.call(RequestContext.until(time.nanos() + 1), new Request.Ping(), probe);
    assertThat(probe.hasEnded()).isFalse();
    time.run();
    assertThat(probe.answer()).isEqualTo(Response.Done.INSTANCE);
    assertThat(probe.endedBy()).isSameAs(Thread.currentThread());
  }

  @Test
  void aCallTimesOutWhenTheVirtualClockReachesItsDeadline() throws Exception {
    Connection connection = connect();
    CallProbe probe = new CallProbe();
    connection.call(
        RequestContext.until(time.nanos() + Duration.ofHours(1).toNanos()),
        TransportSuite.write(1),
        probe);
    time.advance(Duration.ofMinutes(59));
    assertThat(probe.hasEnded()).isFalse();
    assertThat(node.queuedRequests()).isEqualTo(1);
    time.advance(Duration.ofMinutes(1));
    TransportSuite.assertFailed(probe.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
  }

  @Test
  void connectingToASilentServerFailsExactlyAtTheTimeout() {
    CompletableFuture<Connection> connecting =
        network.client().connect(network.silent(), Duration.ofSeconds(5));
    time.advance(Duration.ofMillis(4_999));
    assertThat(connecting).isNotDone();
    time.advance(Duration.ofMillis(1));
    assertThat(connecting).isCompletedExceptionally();
  }
}
