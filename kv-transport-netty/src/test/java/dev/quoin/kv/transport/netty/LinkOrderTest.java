package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.Awaits;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LinkOrderTest {
  private static final int SENDERS = 3;
  private static final int MESSAGES = 1_500;

  /** Random sizes and gaps make the link switch between direct writes and its event loop. */
  @Test
  void messagesOfEachSenderArriveInOrderWhicheverThreadWritesThem() throws Exception {
    Map<Long, List<Long>> received = new ConcurrentHashMap<>();
    try (PeerTransport local = NettyTransport.peer();
        PeerTransport remote = NettyTransport.peer()) {
      Listener listener =
          remote.listen(
              ListenOptions.at(new Endpoint("127.0.0.1", 0)),
              (from, id, payload) ->
                  received
                      .computeIfAbsent(id / MESSAGES, sender -> new CopyOnWriteArrayList<>())
                      .add(id % MESSAGES));
      PeerLink link = local.link(listener.endpoint(), "", "local");

      ExecutorService senders = Executors.newFixedThreadPool(SENDERS);
      List<Callable<Long>> tasks =
          LongStream.range(0, SENDERS)
              .<Callable<Long>>mapToObj(id -> () -> send(link, id))
              .toList();
      for (Future<Long> sent : senders.invokeAll(tasks)) {
        sent.get();
      }
      senders.shutdown();

      Awaits.until(
          () -> received.values().stream().mapToInt(List::size).sum() == SENDERS * MESSAGES);
    }
    List<Long> inOrder = LongStream.range(0, MESSAGES).boxed().toList();
    assertThat(received.values()).allSatisfy(ids -> assertThat(ids).isEqualTo(inOrder));
  }

  private static long send(PeerLink link, long sender) throws Exception {
    Random random = new Random(sender);
    for (int i = 0; i < MESSAGES; i++) {
      Bytes payload =
          Bytes.copyOf(new byte[random.nextInt(random.nextInt(20) == 0 ? 100_000 : 100)]);
      long id = sender * MESSAGES + i;
      Awaits.until("the link has room", () -> link.send(id, payload));
      LockSupport.parkNanos(random.nextBoolean() ? 0 : random.nextInt(500_000));
    }
    return sender;
  }
}
