package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.Workers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests many concurrent calls on one connection. */
abstract class PipelineTck extends TransportSuite {
  private static final int MANY = 1_000;

  PipelineTck(TransportTck kit) {
    super(kit);
  }

  @Test
  void requestsOfOneThreadArriveInTheirOrder() throws Exception {
    for (int i = 0; i < MANY; i++) {
      call(i % 3 == 0 ? write(i) : read(i));
    }
    for (int i = 0; i < MANY; i++) {
      TestNode.Arrival arrival = node.next();
      assertThat(numberOf(arrival.request())).isEqualTo(i);
      arrival.answer(TestNode.echoOf(arrival.request()));
    }
  }

  @Test
  void requestsOfEachOfManyThreadsArriveInTheirOrder() throws Exception {
    int threads = 4;
    Workers workers = new Workers();
    for (int i = 0; i < threads; i++) {
      int thread = i;
      workers.start(() -> {
        for (int n = 0; n < MANY; n++) {
          call(read(thread * (long) MANY + n));
        }
      });
    }
    Map<Long, Long> last = new HashMap<>();
    for (int i = 0; i < threads * MANY; i++) {
      TestNode.Arrival arrival = node.next();
      long number = numberOf(arrival.request());
      long before = last.getOrDefault(number / MANY, -1L);
      assertThat(number % MANY).as("number of a thread's next request").isEqualTo(before + 1);
      last.put(number / MANY, before + 1);
      arrival.answer(TestNode.echoOf(arrival.request()));
    }
    workers.join();
  }

  @Test
  void aThousandInFlightCallsMayCompleteInAnyOrder() throws Exception {
    List<CallProbe> calls = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      calls.add(call(read(i)));
    }
    List<TestNode.Arrival> arrivals = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      arrivals.add(node.next());
    }
    assertThat(connection.callsUnderWay()).as("in-flight calls").isEqualTo(MANY);
    Collections.shuffle(arrivals, new Random(Seeds.next("response order")));
    for (TestNode.Arrival arrival : arrivals) {
      arrival.answer(TestNode.echoOf(arrival.request()));
    }
    for (int i = 0; i < MANY; i++) {
      assertThat(calls.get(i).answer()).isEqualTo(TestNode.echoOf(read(i)));
    }
    Awaits.until("all in-flight calls to end", () -> connection.callsUnderWay() == 0);
  }

  @Test
  void aSlowCallDoesNotBlockLaterOnes() throws Exception {
    CallProbe slow = call(write(1));
    TestNode.Arrival waiting = node.next();
    assertUsable(connection);
    assertThat(slow.hasEnded()).isFalse();
    waiting.answer(TestNode.echoOf(waiting.request()));
    assertThat(slow.answer()).isEqualTo(TestNode.echoOf(write(1)));
  }

  @Test
  void manyThreadsOnManyConnectionsGetTheirOwnResponses() throws Exception {
    node.echoes();
    List<Connection> connections = new ArrayList<>(List.of(connection));
    for (int i = 0; i < 3; i++) {
      connections.add(connect(client, listener.endpoint()));
    }
    Workers workers = new Workers();
    for (int i = 0; i < 8; i++) {
      int thread = i;
      workers.start(() -> {
        for (int n = 0; n < 300; n++) {
          Request request = n % 2 == 0 ? read(thread * 1_000L + n) : write(n);
          Response answer =
              call(connections.get(n % connections.size()), within(LONG), request).answer();
          assertThat(answer).isEqualTo(TestNode.echoOf(request));
        }
      });
    }
    workers.join();
  }

  @Test
  void responsesMayBeSentFromAnyThread() throws Exception {
    Workers workers = new Workers();
    node.handleWith((context, request, responder) ->
        workers.start(() -> TestNode.echo(context, request, responder)));
    List<CallProbe> calls = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      calls.add(call(write(i)));
    }
    for (int i = 0; i < 100; i++) {
      assertThat(calls.get(i).answer()).isEqualTo(TestNode.echoOf(write(i)));
    }
    workers.join();
  }

  @Test
  void aResponseIsNotDeliveredOnTheCallingThread() throws Exception {
    node.echoes();
    for (int i = 0; i < 100; i++) {
      CallProbe probe = call(read(i));
      probe.answer();
      assertThat(probe.endedBy()).as("callback thread").isNotSameAs(Thread.currentThread());
    }
  }
}
