package dev.quoin.kv.tck.transport;

import static dev.quoin.kv.tck.transport.RawSocket.ascii;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the delivery of messages between nodes. */
abstract class PeerTck extends PeerSuite {
  PeerTck(TransportTck kit) {
    super(kit);
  }

  @Test
  void aPeerMessageCarriesItsSenderAndGroup() throws Exception {
    PeerLink link = connected();
    for (long group : new long[] {0, 1, -1, 300, Long.MAX_VALUE, Long.MIN_VALUE}) {
      Bytes payload = Bytes.utf8("to " + group);
      assertThat(link.send(group, payload)).as("send() accepted the message").isTrue();
      assertThat(next()).isEqualTo(new Message(SELF, group, payload));
    }
  }

  @Test
  void peerPayloadsOfAllSizesArriveIntact() throws Exception {
    PeerLink link = connected();
    for (int size : new int[] {0, 1, 100, 16_383, 16_384, 65_535, 65_536, 1 << 20, 8 << 20}) {
      byte[] noise = new byte[size + 9];
      new SplittableRandom(size).nextBytes(noise);
      Bytes payload = UnsafeBytes.wrap(noise, 5, size);
      sendWithRetries(link, 1, payload);
      Message message = next();
      assertThat(message.payload().equals(payload)).as("%s bytes arrived intact", size).isTrue();
    }
  }

  @Test
  void peerMessagesArriveOnceAndInOrder() throws Exception {
    PeerLink link = connected();
    int count = 10_000;
    for (int i = 0; i < count; i++) {
      sendWithRetries(link, i, key(i));
    }
    for (int i = 0; i < count; i++) {
      assertThat(next()).isEqualTo(new Message(SELF, i, key(i)));
    }
    assertThat(messages).isEmpty();
  }

  @Test
  void parallelLinksBetweenTwoNodesEachDeliverTheirOwnMessagesInOrder() throws Exception {
    PeerLink heartbeats = connected();
    PeerLink bulk = connected();
    var localListener = listenForPeers(local, peerOptions(), this::enqueue);
    PeerLink back = closing(remote.link(localListener.endpoint(), CLUSTER, "node-2"));
    greet(back);
    for (int i = 0; i < 200; i++) {
      sendWithRetries(heartbeats, 1, key(i));
      sendWithRetries(bulk, 2, key(i));
      sendWithRetries(back, 3, key(i));
    }
    long[] seen = new long[4];
    for (int i = 0; i < 600; i++) {
      Message message = next();
      int group = Math.toIntExact(message.group());
      assertThat(message.payload()).isEqualTo(key(seen[group]++));
      assertThat(message.node()).isEqualTo(group == 3 ? "node-2" : SELF);
    }
  }

  @Test
  void messagesFromAnotherClusterAreDropped() throws Exception {
    PeerLink foreign = closing(local.link(peerListener.endpoint(), "cluster-2", "foreign"));
    PeerLink noClusterId = closing(local.link(peerListener.endpoint(), "", "no-cluster-id"));
    for (int i = 0; i < 20; i++) {
      foreign.send(1, key(i));
      noClusterId.send(1, key(i));
      Thread.sleep(10);
    }
    PeerLink ours = connected();
    for (int i = 0; i < 20; i++) {
      foreign.send(1, key(i));
      noClusterId.send(1, key(i));
      sendWithRetries(ours, 2, key(i));
      assertThat(next()).isEqualTo(new Message(SELF, 2, key(i)));
    }
    assertThat(messages).isEmpty();
  }

  @Test
  void aListenerWithoutAClusterIdAcceptsAllNodes() throws Exception {
    var open = listenForPeers(remote, ListenOptions.at(kit.anyPort()), this::enqueue);
    greet(closing(local.link(open.endpoint(), "any", "a")));
    greet(closing(local.link(open.endpoint(), "", "b")));
  }

  @Test
  void aLinkReconnectsToARestartedNode() throws Exception {
    PeerLink link = connected();
    Endpoint endpoint = peerListener.endpoint();
    for (int i = 0; i < 3; i++) {
      peerListener.close();
      peerListener.close();
      for (int n = 0; n < 10; n++) {
        link.send(1, Bytes.utf8("lost"));
      }
      messages.clear();
      peerListener =
          listenForPeers(remote, ListenOptions.at(endpoint).clusterId(CLUSTER), this::enqueue);
      Bytes back = Bytes.utf8("back " + i);
      Awaits.until(
          "a message to reach the restarted listener",
          () -> {
            link.send(2, back);
            Thread.sleep(5);
            return messages.stream().anyMatch(m -> m.payload().equals(back));
          });
      assertThat(messages.stream().filter(m -> m.group() == 1).count())
          .as("messages that were sent while the listener was down, and arrived later")
          .isLessThanOrEqualTo(10);
      messages.clear();
    }
  }

  @Test
  void aLinkConnectsToANodeThatStartsLater() throws Exception {
    Endpoint endpoint = peerListener.endpoint();
    peerListener.close();
    PeerLink link = link(endpoint);
    for (int i = 0; i < 100; i++) {
      link.send(1, key(i));
    }
    peerListener =
        listenForPeers(remote, ListenOptions.at(endpoint).clusterId(CLUSTER), this::enqueue);
    Awaits.until(
        "a message to reach the new listener",
        () -> {
          link.send(2, key(2));
          Thread.sleep(5);
          return messages.stream().anyMatch(m -> m.group() == 2);
        });
  }

  @Test
  void aHandlerThatThrowsStillReceivesLaterMessages() throws Exception {
    var broken =
        listenForPeers(
            remote,
            peerOptions(),
            (from, group, payload) -> {
              if (group == 13) {
                throw new IllegalStateException("thrown by the test");
              }
              enqueue(from, group, payload);
            });
    PeerLink link = link(broken.endpoint());
    greet(link);
    for (int i = 0; i < 20; i++) {
      sendWithRetries(link, i, key(i));
    }
    for (int i = 0; i < 20; i++) {
      if (i != 13) {
        assertThat(next()).isEqualTo(new Message(SELF, i, key(i)));
      }
    }
  }

  @Test
  void aClosedPeerLinkDisconnectsAndRejectsMessages() throws Exception {
    PeerLink link = connected();
    PeerLink other = connected();
    Awaits.until("the listener to count two connections", () -> peerListener.connections() == 2);
    link.close();
    link.close();
    assertThat(link.send(1, key(1))).as("result of send() on a closed link").isFalse();
    Awaits.until("the listener to count one connection", () -> peerListener.connections() == 1);
    sendWithRetries(other, 2, key(2));
    assertThat(next().group()).isEqualTo(2);
  }

  @Test
  void listeningForPeersOnAnAlreadyBoundPortFailsWithAnInUseError() {
    for (Endpoint taken : List.of(peerListener.endpoint(), listener.endpoint())) {
      KvException refusal =
          catchThrowableOfType(
              KvException.class,
              () -> listenForPeers(remote, ListenOptions.at(taken), this::enqueue).endpoint());
      assertThat(refusal).as("exception from listening at %s", taken).isNotNull();
      assertThat(refusal.code()).isEqualTo(ErrorCode.IN_USE);
    }
  }

  @Test
  void drainingAPeerListenerSucceedsAndDisconnectsItsLinks() throws Exception {
    PeerLink link = connected();
    assertThat(peerListener.drain(LONG)).isTrue();
    assertThat(peerListener.connections()).isZero();
    Awaits.until("send() to drop messages", () -> !link.send(1, key(1)));
  }

  @Test
  void connectionsWithAnotherProtocolAreClosed() throws Exception {
    assumeTrue(kit.isOnSockets(), "the transport does not use sockets");
    PeerLink link = connected();
    byte[] huge = new byte[1 << 16];
    Arrays.fill(huge, (byte) 0xFF);
    for (byte[] bytes : List.of(ascii("GET / HTTP/1.1\r\nHost: a\r\n\r\n"), huge)) {
      try (RawSocket socket = new RawSocket(peerListener.endpoint(), Duration.ofSeconds(20))) {
        socket.send(bytes);
        socket.halfClose();
        assertThat(socket.isClosedByPeer()).as("the peer closed the connection").isTrue();
      }
    }
    sendWithRetries(link, 1, key(1));
    assertThat(next().payload()).isEqualTo(key(1));
  }
}
