package dev.quoin.kv.client.keyspace;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node answers only when a test says so, and the client's time stands still meanwhile. */
@Timeout(120)
class ClientSnapshotTest {
  private static final Response OPENED = new Response.SnapshotOpened(utf8("token"));
  private static final Request CLOSE = new Request.CloseSnapshot(utf8("token"));

  private final ClientFixture fixture = new ClientFixture();
  private final KvClient client = fixture.builder.timeout(Duration.ofHours(1)).build();
  private final Queue<Object> results = new ConcurrentLinkedQueue<>();

  /** Starts a read that needs no renewals, and returns once it waits. */
  private Thread reader(String keyspace, Function<ReadView, Object> work) throws Exception {
    Thread thread =
        Thread.startVirtualThread(() -> {
          try {
            results.add(client.read(Set.of(keyspace), Duration.ofSeconds(10), work));
          } catch (KvException e) {
            results.add(e.code());
          }
        });
    Awaits.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }

  private List<ScriptedCall> received() {
    fixture.advanceMillis(10);
    return fixture.node.calls;
  }

  private static void cancel(Thread thread) throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  @Test
  void readThatIsInterruptedWhileItOpensReturnsAtOnceAndIsClosedAfterTheAnswer() throws Exception {
    Thread reader = reader("orders", _ -> "ran");
    ScriptedCall open = received().removeFirst();

    cancel(reader);
    assertThat(results).containsExactly(ErrorCode.CANCELLED);

    open.answer(OPENED);
    assertThat(received()).extracting(call -> call.request).containsExactly(CLOSE);
  }

  @Test
  void interruptedFunctionClosesItsSnapshotWithoutWaitingForTheNode() throws Exception {
    Thread reader =
        reader(
            "orders",
            _ -> {
              Thread.currentThread().interrupt();
              return "ran";
            });

    received().removeFirst().answer(OPENED);
    reader.join();

    assertThat(results).containsExactly("ran");
    assertThat(received()).extracting(call -> call.request).containsExactly(CLOSE);
    assertThat(received().getFirst().cancelled).isFalse();
  }

  @Test
  void closeThatTimesOutIsRepeatedWithoutItsCaller() throws Exception {
    Thread reader = reader("orders", _ -> "ran");
    received().removeFirst().answer(OPENED);
    Awaits.until(() -> !received().isEmpty());
    received().clear();

    fixture.advanceMillis(1_500);
    reader.join();

    assertThat(results).containsExactly("ran");
    assertThat(received()).extracting(call -> call.request).containsExactly(CLOSE);
    client.close(); // would wait for an hour if that request counted
  }

  @Test
  void viewThatIsNeverClosedIsRenewedOnlyDuringItsLifetime() throws Exception {
    Thread opener =
        Thread.startVirtualThread(() -> client.openView(Set.of("orders"), Duration.ofSeconds(20)));
    Awaits.until(() -> opener.getState() == Thread.State.TIMED_WAITING);
    Bytes token = new SnapshotToken("", 1, 2, 1, Map.of("orders", 1), Bytes.EMPTY).encode();
    received().removeFirst().answer(new Response.SnapshotOpened(token));
    opener.join();

    int renewals = 0;
    for (int second = 0; second < 60; second++) {
      while (!received().isEmpty()) {
        fixture.node.calls.removeFirst().answer(Response.Done.INSTANCE);
        renewals++;
      }
      fixture.advanceMillis(1_000);
    }

    assertThat(renewals).isEqualTo(10);
  }

  @Test
  void crowdSendsFewRequestsAtATimeAndDelaysNoOtherKeyspace() throws Exception {
    List<Thread> crowd = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      crowd.add(reader("orders", _ -> "ran"));
    }
    assertThat(received()).hasSize(64);
    crowd.add(reader("users", _ -> "ran"));
    assertThat(received()).hasSize(65);

    for (Thread each : crowd) {
      cancel(each);
    }

    assertThat(results).hasSize(71).containsOnly(ErrorCode.CANCELLED);
    assertThat(received()).hasSize(65);
  }
}
