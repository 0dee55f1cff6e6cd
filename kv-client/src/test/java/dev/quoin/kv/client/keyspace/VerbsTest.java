package dev.quoin.kv.client.keyspace;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.MemoryNode;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * What the kit of the API does not ask for: answers that come apart, and what only clients have.
 */
class VerbsTest {
  private final ClientFixture world = new ClientFixture();

  @Test
  void aRemovalThatFailsBetweenItsStepsIsPartial() {
    world.builder.retry(RetryOptions.never());
    CompletableFuture<?> removal = world.keyspace().deleteRange(KeyRange.all());
    world.pass(10);
    world.node.take().answer(new Response.Removed(4_000, true));
    world.pass(10);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(removal, ErrorCode.UNAVAILABLE, Outcome.PARTIAL);
    assertThat(failure(removal))
        .hasMessage(
            "range deletion in keyspace users failed after removing at least 4000 entries: the node says"
                + " UNAVAILABLE");
  }

  @Test
  void aRemovalWhoseFirstStepFailsIsAsItsStep() {
    world.builder.retry(RetryOptions.never());
    CompletableFuture<?> removal = world.keyspace().deleteRange(KeyRange.all());
    world.pass(10);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(removal, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void aRemovalThatIsGivenUpBetweenItsStepsIsPartial() {
    CompletableFuture<?> removal = world.keyspace().deleteRange(KeyRange.all());
    world.pass(10);
    world.node.take().answer(new Response.Removed(7, true));
    ((CallFuture<?>) removal).abort();
    assertFailed(removal, ErrorCode.CANCELLED, Outcome.PARTIAL);
  }

  @Test
  void anAnswerOfTheWrongKindIsADefect() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.node.behaviour = call -> call.answer(Response.Done.INSTANCE);
    world.pass(10);
    assertFailed(read, ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
    assertFailed(write, ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    assertThat(failure(read)).hasMessage("the node responded to Get with Done instead of Found");
  }

  @Test
  void scansAskForOnePageAtATime() {
    CompletableFuture<?> scan = world.keyspace().scan(Scan.all());
    world.pass(10);
    assertThat(((Request.Scan) world.node.take().request).pages()).isEqualTo(1);
    assertThat(scan).isNotDone();
  }

  @Test
  void aNodeSaysThatItIsThereAndWhatItIs() {
    LoopbackTransport network = LoopbackTransport.in(Platform.system());
    try (Listener listener =
            network
                .server()
                .listen(ListenOptions.at(new Endpoint("localhost", 0)), new MemoryNode());
        KvClient client =
            KvClient.builder()
                .transport(network.client())
                .endpoints(listener.endpoint().toString())
                .build()) {
      client.ping();
      assertThat(client.describe()).containsEntry("engine", "memory");
      assertThat(client.status().nodes())
          .allMatch(node -> node.connections() == 1 && node.breaker() == BreakerState.CLOSED);
    }
  }
}
