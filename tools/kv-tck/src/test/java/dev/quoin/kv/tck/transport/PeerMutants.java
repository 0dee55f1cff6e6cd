package dev.quoin.kv.tck.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Peer transports with defects in delivery, reconnection and backpressure. */
final class PeerMutants {
  private static final int MAX_PAYLOAD_BYTES = 1 << 20;

  private PeerMutants() {}

  static List<WireMutant> all() {
    Class<?> peers = TransportTck.Peers.class;
    Class<?> load = TransportTck.PeerLoad.class;
    return List.of(
        handlers(
            "the sender's name is dropped",
            "aPeerMessageCarriesItsSenderAndGroup",
            inner -> (node, group, payload) -> inner.received("", group, payload)),
        handlers(
            "group IDs are truncated to 32 bits",
            "aPeerMessageCarriesItsSenderAndGroup",
            inner -> (node, group, payload) -> inner.received(node, group << 32 >> 32, payload)),
        handlers(
            "long payloads are truncated",
            "peerPayloadsOfAllSizesArriveIntact",
            inner ->
                (node, group, payload) ->
                    inner.received(
                        node,
                        group,
                        payload.length() > MAX_PAYLOAD_BYTES
                            ? payload.slice(0, MAX_PAYLOAD_BYTES)
                            : payload)),
        handlers(
            "a message is delivered twice",
            "peerMessagesArriveOnceAndInOrder",
            inner ->
                (node, group, payload) -> {
                  inner.received(node, group, payload);
                  if (group == 77) {
                    inner.received(node, group, payload);
                  }
                }),
        handlers("two messages are swapped", "peerMessagesArriveOnceAndInOrder", Swapping::new),
        WireMutant.peer(
            "messages from other clusters are accepted",
            peers,
            "messagesFromAnotherClusterAreDropped",
            inner ->
                new Forwarding.Peers(inner) {
                  @Override
                  public Listener listen(ListenOptions options, PeerHandler handler) {
                    return inner.listen(options.clusterId(""), handler);
                  }
                }),
        links(
            "a broken link never reconnects",
            peers,
            "aLinkReconnectsToARestartedNode",
            NeverReconnects::new),
        links(
            "a link never connects to a node that starts later",
            peers,
            "aLinkConnectsToANodeThatStartsLater",
            NeverReconnects::new),
        links(
            "a closed link still sends",
            peers,
            "aClosedPeerLinkDisconnectsAndRejectsMessages",
            Unclosable::new),
        links(
            "send() returns true for dropped messages",
            load,
            "sendReturnsFalseWhenTheBacklogIsFull",
            inner ->
                new Forwarding.Link(inner) {
                  @Override
                  public boolean send(long group, Bytes payload) {
                    inner.send(group, payload);
                    return true;
                  }
                }),
        links(
            "send() accepts unlimited messages for an unreachable node",
            load,
            "theBacklogForAnUnreachableNodeIsBounded",
            inner ->
                new Forwarding.Link(inner) {
                  @Override
                  public boolean send(long group, Bytes payload) {
                    return inner.send(group, payload) || !payload.isEmpty();
                  }
                }));
  }

  private static WireMutant handlers(
      String defect, String test, UnaryOperator<PeerHandler> change) {
    return WireMutant.peer(
        defect,
        TransportTck.Peers.class,
        test,
        inner ->
            new Forwarding.Peers(inner) {
              @Override
              public Listener listen(ListenOptions options, PeerHandler handler) {
                return inner.listen(options, change.apply(handler));
              }
            });
  }

  private static WireMutant links(
      String defect, Class<?> suite, String test, UnaryOperator<PeerLink> change) {
    return WireMutant.peer(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.Peers(inner) {
              @Override
              public PeerLink link(Endpoint endpoint, String clusterId, String self) {
                return change.apply(inner.link(endpoint, clusterId, self));
              }
            });
  }

  private static final class Swapping implements PeerHandler {
    private final PeerHandler inner;
    private @Nullable Runnable held;

    Swapping(PeerHandler inner) {
      this.inner = inner;
    }

    @Override
    public void received(String node, long group, Bytes payload) {
      if (group == 77) {
        held = () -> inner.received(node, group, payload);
        return;
      }
      inner.received(node, group, payload);
      if (held != null) {
        held.run();
        held = null;
      }
    }
  }

  private static final class NeverReconnects extends Forwarding.Link {
    private boolean broken;

    NeverReconnects(PeerLink inner) {
      super(inner);
    }

    @Override
    public boolean send(long group, Bytes payload) {
      broken = broken || !inner.send(group, payload);
      return !broken;
    }
  }

  private static final class Unclosable extends Forwarding.Link {
    Unclosable(PeerLink inner) {
      super(inner);
    }

    @Override
    public void close() {}
  }
}
