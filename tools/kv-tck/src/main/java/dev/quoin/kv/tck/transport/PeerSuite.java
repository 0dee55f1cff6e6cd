package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.Awaits;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;

/** The base class of the peer suites. Each test gets a sending and a listening node. */
abstract class PeerSuite extends TransportSuite {
  static final String CLUSTER = "cluster-1";
  static final String SELF = "node-ä";

  private static final long GREETING = Long.MIN_VALUE + 1;

  /** A message that a peer received. */
  record Message(String node, long group, Bytes payload) {}

  final BlockingQueue<Message> messages = new LinkedBlockingQueue<>();

  PeerTransport local;
  PeerTransport remote;
  Listener peerListener;

  PeerSuite(TransportTck kit) {
    super(kit);
  }

  @BeforeEach
  void openPeers() {
    local = newPeer();
    remote = newPeer();
    peerListener = listenForPeers(remote, peerOptions(), this::enqueue);
  }

  private PeerTransport newPeer() {
    Optional<PeerTransport> peer = kit.newPeer();
    assumeTrue(peer.isPresent(), "the transport has no peer transport");
    return closing(peer.orElseThrow());
  }

  /** Queues a received message for the test. */
  void enqueue(String node, long group, Bytes payload) {
    messages.add(new Message(node, group, payload));
  }

  ListenOptions peerOptions() {
    return ListenOptions.at(kit.anyPort()).clusterId(CLUSTER);
  }

  final Listener listenForPeers(PeerTransport with, ListenOptions options, PeerHandler handler) {
    return closing(with.listen(options, handler));
  }

  final PeerLink link(Endpoint to) {
    return closing(local.link(to, CLUSTER, SELF));
  }

  /** Returns a link that has delivered a message and has none in flight. */
  final PeerLink connected() throws Exception {
    PeerLink link = link(peerListener.endpoint());
    greet(link);
    return link;
  }

  /** Sends greetings until the link works, and removes them all from the queue. */
  final void greet(PeerLink link) throws Exception {
    Awaits.until(
        "the first message to arrive",
        () -> {
          link.send(GREETING, Bytes.utf8("hello"));
          Message first = messages.poll(50, TimeUnit.MILLISECONDS);
          return first != null;
        });
    Bytes last = Bytes.utf8("last hello");
    sendWithRetries(link, GREETING, last);
    Message message;
    do {
      message = next();
      assertThat(message.group()).as("group of %s", message).isEqualTo(GREETING);
    } while (!message.payload().equals(last));
  }

  /** Retries a message until the link accepts it. */
  static void sendWithRetries(PeerLink link, long group, Bytes payload) throws Exception {
    Awaits.until("send() to accept a message", () -> link.send(group, payload));
  }

  final Message next() throws InterruptedException {
    Message next = messages.poll(Awaits.patienceSeconds(), TimeUnit.SECONDS);
    assertThat(next).as("next message received by the peer").isNotNull();
    return next;
  }
}
