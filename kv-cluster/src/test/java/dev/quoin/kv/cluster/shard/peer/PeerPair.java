package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;

/** Two connected nodes in virtual time. */
final class PeerPair {
  static final long CHANNEL = 7;

  final VirtualTime time = new VirtualTime(1);
  private final LoopbackTransport network = LoopbackTransport.in(time.platform());
  final PeerTransport transport = network.peer();
  final PeerCalls a = new PeerCalls("a", CHANNEL, time.platform());
  final PeerCalls b = new PeerCalls("b", CHANNEL, time.platform());
  final Listener listenerOfA = listen(a);
  final Listener listenerOfB = listen(b);

  PeerPair() {
    connect(a, "a", listenerOfB, "b");
    connect(b, "b", listenerOfA, "a");
  }

  private Listener listen(PeerCalls node) {
    return transport.listen(ListenOptions.at(new Endpoint("localhost", 0)), node);
  }

  private void connect(PeerCalls node, String self, Listener other, String name) {
    node.connect(
        name,
        transport.link(other.endpoint(), "", self),
        transport.link(other.endpoint(), "", self));
  }

  long deadlineIn(Duration time) {
    return this.time.nanos() + time.toNanos();
  }
}
