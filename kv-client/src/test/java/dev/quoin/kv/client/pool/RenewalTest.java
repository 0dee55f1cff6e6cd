package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.transport.Credentials;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RenewalTest {
  private final ClientFixture fixture = new ClientFixture();

  private CompletableFuture<?> get() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(20);
    return read;
  }

  private static void reject(ScriptedCall call) {
    call.fail(ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
  }

  @Test
  void callsRejectedAsUnauthenticatedSucceedWhenRetriedOnNewConnections() {
    fixture.builder.pool(PoolOptions.defaults().connections(4, 4));
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      reads.add(get());
    }
    fixture.answerAllCalls();
    List.copyOf(fixture.node.calls).forEach(RenewalTest::reject);
    fixture.advanceMillis(20);
    reads.forEach(ClientFixture::assertAnswered);
    assertThat(fixture.node.connects).isEqualTo(8);
    assertThat(fixture.listener.events).isEmpty();
  }

  @Test
  void callFailsAfterBeingRejectedWithAnUnauthenticatedErrorOnTwoConnections() {
    fixture.node.behaviour = RenewalTest::reject;
    assertFailed(get(), ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
    assertThat(fixture.node.connects).isEqualTo(2);
  }

  @Test
  void connectionRenewalDoesNotWaitForASlowCallOnTheOldConnection() {
    fixture.builder.pool(PoolOptions.defaults().connections(1, 1));
    CompletableFuture<?> slow = get();
    CompletableFuture<?> rejected = get();
    fixture.answerAllCalls();
    reject(fixture.node.calls.get(1));
    fixture.advanceMillis(20);
    ClientFixture.assertAnswered(rejected);
    assertThat(slow).isNotDone();
  }

  @Test
  void inDoubtWriteIsNotMovedToARenewedConnection() {
    fixture.node.behaviour = call -> call.fail(ErrorCode.UNAUTHENTICATED, Outcome.IN_DOUBT);
    CompletableFuture<?> write = fixture.keyspace().put(KEY, KEY);
    fixture.advanceMillis(20);
    assertFailed(write, ErrorCode.UNAUTHENTICATED, Outcome.IN_DOUBT);
    assertThat(fixture.node.connects).isOne();
  }

  @Test
  void cancellingACallResentOnANewConnectionCancelsTheResentRequest() {
    CompletableFuture<?> read = get();
    reject(fixture.node.take());
    fixture.advanceMillis(20);
    ScriptedCall moved = fixture.node.take();
    read.cancel(true);
    assertThat(moved.cancelled).isTrue();
  }

  @Test
  void throwingCredentialsSupplierFailsOneAttemptWithItsCause() {
    Error thrown = new NoClassDefFoundError("Vault");
    AtomicInteger calls = new AtomicInteger();
    fixture
        .builder
        .retry(RetryOptions.defaults().attempts(1))
        .credentials(() -> {
          if (calls.getAndIncrement() == 0) {
            throw thrown;
          }
          return Credentials.NONE;
        });
    fixture.answerAllCalls();
    assertThat(failure(get())).hasMessageContaining("credentials supplier").hasRootCause(thrown);
    fixture.advanceMillis(1_000);
    assertAnswered(get());
  }

  @Test
  void aThrowingTracerDoesNotAffectTheCall() {
    fixture.builder.tracer((kind, name, parent) -> {
      throw new IllegalStateException("no exporter");
    });
    fixture.answerAllCalls();
    assertAnswered(get());
  }
}
