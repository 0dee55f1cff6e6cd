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

/** The transport within one process, on one thread and on a clock that the test turns. */
class LoopbackTimeTest {
  private final VirtualTime world = new VirtualTime(1);
  private final LoopbackTransport network =
      LoopbackTransport.in(Platform.system().withClock(world).withScheduler(world));
  private final TestNode node = new TestNode();

  private Connection connect() {
    var listener = network.server().listen(ListenOptions.at(new Endpoint("localhost", 0)), node);
    CompletableFuture<Connection> connecting =
        network.client().connect(listener.endpoint(), Duration.ofSeconds(1));
    assertThat(connecting).isNotDone();
    world.run();
    return connecting.join();
  }

  @Test
  void aCallCompletesOnlyWhenTheVirtualSchedulerRuns() throws Exception {
    node.echoes();
    Connection connection = connect();
    CallProbe heard = new CallProbe();
    connection.call(RequestContext.until(world.nanos() + 1), new Request.Ping(), heard);
    assertThat(heard.hasEnded()).isFalse();
    world.run();
    assertThat(heard.answer()).isEqualTo(Response.Done.INSTANCE);
    assertThat(heard.endedBy()).isSameAs(Thread.currentThread());
  }

  @Test
  void aCallTimesOutWhenTheVirtualClockReachesItsDeadline() throws Exception {
    Connection connection = connect();
    CallProbe heard = new CallProbe();
    connection.call(
        RequestContext.until(world.nanos() + Duration.ofHours(1).toNanos()),
        TransportSuite.write(1),
        heard);
    world.advance(Duration.ofMinutes(59));
    assertThat(heard.hasEnded()).isFalse();
    assertThat(node.kept()).isEqualTo(1);
    world.advance(Duration.ofMinutes(1));
    TransportSuite.assertFailed(heard.failure(), ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
  }

  @Test
  void connectingToASilentServerFailsExactlyAtTheTimeout() {
    CompletableFuture<Connection> connecting =
        network.client().connect(network.silent(), Duration.ofSeconds(5));
    world.advance(Duration.ofMillis(4_999));
    assertThat(connecting).isNotDone();
    world.advance(Duration.ofMillis(1));
    assertThat(connecting).isCompletedExceptionally();
  }
}
