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
 * Cases that the API conformance kit does not cover: multi-step calls, malformed responses, and
 * client-only operations.
 */
class OperationsTest {
  private final ClientFixture fixture = new ClientFixture();

  @Test
  void rangeDeletionThatFailsHalfwayReportsThatItWasPartlyApplied() {
    fixture.builder.retry(RetryOptions.never());
    CompletableFuture<?> deletion = fixture.keyspace().deleteRange(KeyRange.all());
    fixture.advanceMillis(10);
    fixture.node.take().answer(new Response.Removed(4_000, true));
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(deletion, ErrorCode.UNAVAILABLE, Outcome.PARTIAL);
    assertThat(failure(deletion))
        .hasMessage(
            "range deletion in keyspace users failed after removing at least 4000 entries: the node says"
                + " UNAVAILABLE");
  }

  @Test
  void rangeDeletionWhoseFirstRequestIsInDoubtFailsWithAnInDoubtOutcome() {
    fixture.builder.retry(RetryOptions.never());
    CompletableFuture<?> deletion = fixture.keyspace().deleteRange(KeyRange.all());
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(deletion, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void rangeDeletionCancelledHalfwayReportsThatItWasPartlyApplied() {
    CompletableFuture<?> deletion = fixture.keyspace().deleteRange(KeyRange.all());
    fixture.advanceMillis(10);
    fixture.node.take().answer(new Response.Removed(7, true));
    ((CallFuture<?>) deletion).abort();
    assertFailed(deletion, ErrorCode.CANCELLED, Outcome.PARTIAL);
  }

  @Test
  void responseOfTheWrongTypeFailsTheCallWithAnInternalError() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.node.behaviour = call -> call.answer(Response.Done.INSTANCE);
    fixture.advanceMillis(10);
    assertFailed(read, ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
    assertFailed(write, ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    assertThat(failure(read)).hasMessage("the node responded to Get with Done instead of Found");
  }

  @Test
  void scanRequestsOnePageAtATime() {
    CompletableFuture<?> scan = fixture.keyspace().scan(Scan.all());
    fixture.advanceMillis(10);
    assertThat(((Request.Scan) fixture.node.take().request).pages()).isEqualTo(1);
    assertThat(scan).isNotDone();
  }

  @Test
  void clientCanPingAHealthyNodeAndReportsItsEngineAndOpenConnection() {
    LoopbackTransport network = LoopbackTransport.in(Platform.system());
    try (MemoryNode server = new MemoryNode();
        Listener listener =
            network.server().listen(ListenOptions.at(new Endpoint("localhost", 0)), server);
        KvClient client =
            KvClient.builder()
                .transport(network.client())
                .endpoints(listener.endpoint().toString())
                .build()) {
      client.ping();
      assertThat(client.describe()).containsEntry("engine", "reference");
      assertThat(client.status().nodes())
          .allMatch(node -> node.connections() == 1 && node.breaker() == BreakerState.CLOSED);
    }
  }
}
