package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.tck.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests peer links under overload. */
abstract class PeerLoadTck extends PeerSuite {
  private static final Bytes BULK = UnsafeBytes.wrap(new byte[64 << 10]);

  /** The number of messages offered to a stalled link: 1 GiB in total, sharing one buffer. */
  private static final int OFFERED = 16_384;

  PeerLoadTck(TransportTck kit) {
    super(kit);
  }

  private static int sendUntilDropped(PeerLink link) {
    for (int sent = 0; sent < OFFERED; sent++) {
      if (!link.send(9, BULK)) {
        return sent;
      }
    }
    throw new AssertionError(
        "the link buffered " + OFFERED + " unread messages of 64 KiB without dropping any");
  }

  @Test
  void sendReturnsFalseWhenTheBacklogIsFull() throws Exception {
    CountDownLatch stuck = new CountDownLatch(1);
    CountDownLatch blocked = new CountDownLatch(1);
    closing(stuck::countDown);
    Listener slow =
        listenForPeers(
            remote,
            peerOptions(),
            (from, group, payload) -> {
              if (group == 13) {
                blocked.countDown();
                await(stuck);
              }
              enqueue(from, group, payload);
            });
    PeerLink link = link(slow.endpoint());
    greet(link);
    sendWithRetries(link, 13, key(13));
    blocked.await();
    int accepted = sendUntilDropped(link);
    stuck.countDown();
    assertThat(next().group()).isEqualTo(13);
    sendWithRetries(link, 10, key(10));
    int received = 0;
    for (Message message = next(); message.group() != 10; message = next()) {
      received++;
    }
    assertThat(received).as("messages received of those that send() accepted").isEqualTo(accepted);
  }

  @Test
  void theBacklogForAnUnreachableNodeIsBounded() {
    Endpoint gone = peerListener.endpoint();
    peerListener.close();
    sendUntilDropped(link(gone));
  }

  @Test
  void bulkTrafficDoesNotBlockHeartbeats() throws Exception {
    PeerLink heartbeats = connected();
    PeerLink bulk = connected();
    Workers workers = new Workers();
    workers.start(() -> {
      for (int i = 0; i < 500; i++) {
        sendWithRetries(bulk, 9, BULK);
      }
    });
    int bulkReceived = 0;
    for (int beat = 0; beat < 100; beat++) {
      assertThat(heartbeats.send(1, key(beat))).as("send() accepted the heartbeat").isTrue();
      Message message = next();
      for (; message.group() == 9; message = next()) {
        bulkReceived++;
      }
      assertThat(message).isEqualTo(new Message(SELF, 1, key(beat)));
    }
    for (; bulkReceived < 500; bulkReceived++) {
      assertThat(next().group()).isEqualTo(9);
    }
    workers.join();
  }

  @Test
  void blockedRequestHandlersDoNotBlockPeerMessages() throws Exception {
    PeerLink link = connected();
    CountDownLatch stuck = new CountDownLatch(1);
    closing(stuck::countDown);
    CountDownLatch blocked = new CountDownLatch(1);
    node.handleWith((context, request, responder) -> {
      blocked.countDown();
      await(stuck);
      TestNode.echo(context, request, responder);
    });
    // Connect first, because a blocked transport thread also delays new connections.
    List<Connection> connections = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      connections.add(connect(client, listener.endpoint()));
    }
    for (int i = 0; i < 16; i++) {
      call(connections.get(i), within(LONG), read(i));
    }
    blocked.await();
    for (int i = 0; i < 100; i++) {
      sendWithRetries(link, 1, key(i));
      assertThat(next()).isEqualTo(new Message(SELF, 1, key(i)));
    }
    stuck.countDown();
  }

  @Test
  void threadsSharingAPeerLinkEachKeepTheirMessageOrder() throws Exception {
    PeerLink link = connected();
    Workers workers = new Workers();
    for (int thread = 0; thread < 4; thread++) {
      int group = thread;
      workers.start(() -> {
        for (int i = 0; i < 1_000; i++) {
          sendWithRetries(link, group, key(i));
        }
      });
    }
    long[] seen = new long[4];
    for (int i = 0; i < 4_000; i++) {
      Message message = next();
      int group = Math.toIntExact(message.group());
      assertThat(message.payload()).as("a thread's next message").isEqualTo(key(seen[group]++));
    }
    workers.join();
  }
}
