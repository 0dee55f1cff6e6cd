package dev.quoin.kv.client.keyspace;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Blocking calls on threads that are interrupted, in real time. */
class InterruptTest {
  private final CountDownLatch arrived = new CountDownLatch(1);
  private final LoopbackTransport network = LoopbackTransport.in(Platform.system());
  private Listener listener;
  private KvClient client;

  @BeforeEach
  void open() {
    listener =
        network
            .server()
            .listen(
                ListenOptions.at(new Endpoint("localhost", 0)),
                (context, request, responder) -> {
                  if (request instanceof Request.OpenSession) {
                    responder.answer(Response.Done.INSTANCE, true);
                  } else if (request instanceof Request.GetShardMap) {
                    responder.fail(
                        KvException.notApplied(ErrorCode.UNSUPPORTED, "a standalone node"));
                  } else {
                    arrived.countDown();
                  }
                });
    client =
        KvClient.builder()
            .transport(network.client())
            .endpoints(listener.endpoint().toString())
            .closeTimeout(Duration.ZERO)
            .build();
  }

  @AfterEach
  void close() {
    client.close();
    listener.close();
  }

  private KvException interrupted(Consumer<Keyspace> operation) throws Exception {
    Keyspace keyspace = client.keyspace("users");
    AtomicReference<KvException> failure = new AtomicReference<>();
    AtomicReference<Boolean> flag = new AtomicReference<>();
    Thread caller =
        new Thread(() -> {
          failure.set(catchThrowableOfType(KvException.class, () -> operation.accept(keyspace)));
          flag.set(Thread.currentThread().isInterrupted());
        });
    caller.start();
    assertThat(arrived.await(10, TimeUnit.SECONDS)).isTrue();
    caller.interrupt();
    caller.join(10_000);
    assertThat(caller.isAlive()).isFalse();
    assertThat(flag.get()).as("the thread stays interrupted").isTrue();
    assertThat(failure.get().code()).isEqualTo(ErrorCode.CANCELLED);
    return failure.get();
  }

  @Test
  void interruptedReadIsCancelledAsNotApplied() throws Exception {
    assertThat(interrupted(keyspace -> keyspace.get(KEY)).outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void interruptedWriteFailsWithAnInDoubtOutcome() throws Exception {
    KvException failure = interrupted(keyspace -> keyspace.put(KEY, VALUE));
    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(failure.getStackTrace())
        .as("the stack trace is the caller's")
        .anyMatch(frame -> frame.getClassName().equals(StoreKeyspace.class.getName()));
  }
}
