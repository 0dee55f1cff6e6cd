package dev.quoin.kv.client.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ClientDurableReadsTest {
  private final ClientFixture fixture = new ClientFixture();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitAfterAScanChecksARangeOnlyIfItsKeyspaceExists(boolean exists) throws Exception {
    fixture.node.behaviour =
        call ->
            call.answer(
                switch (call.request) {
                  case Request.GetKeyspace _ ->
                      new Response.Defined(exists ? 1 : 0, RouteRule.single());
                  case Request.Transact _ -> new Response.Transacted(0, List.of());
                  default -> Response.Done.INSTANCE;
                });
    var users =
        (ClientKeyspace) fixture.builder.timeout(Duration.ofHours(1)).build().keyspace("users");

    CompletableFuture<Void> wait =
        CompletableFuture.runAsync(
            () -> users.awaitDurableScans(ClientFixture.KEY), Thread::startVirtualThread);
    Awaits.until(() -> {
      fixture.advanceMillis(10);
      return wait.isDone();
    });

    wait.join();
    assertThat(fixture.node.calls)
        .filteredOn(call -> call.request instanceof Request.Transact)
        .hasSize(exists ? 1 : 0);
  }
}
