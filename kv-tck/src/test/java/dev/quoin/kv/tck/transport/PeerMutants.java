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

/** Wires on which nodes misunderstand each other. */
final class PeerMutants {
  private static final int CUT = 1 << 20;

  private PeerMutants() {}

  static List<WireMutant> all() {
    Class<?> peers = TransportTck.Peers.class;
    Class<?> load = TransportTck.PeerLoad.class;
    return List.of(
        handlers(
            "nodes have no names",
            "aPeerMessageCarriesItsSenderAndGroup",
            inner -> (node, group, payload) -> inner.received("", group, payload)),
        handlers(
            "groups are taken for ints",
            "aPeerMessageCarriesItsSenderAndGroup",
            inner -> (node, group, payload) -> inner.received(node, group << 32 >> 32, payload)),
        handlers(
            "long payloads are cut",
            "peerPayloadsOfAllSizesArriveIntact",
            inner ->
                (node, group, payload) ->
                    inner.received(
                        node, group, payload.length() > CUT ? payload.slice(0, CUT) : payload)),
        handlers(
            "a message comes twice",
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
            "every cluster is heard",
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
            "a broken link is never mended", peers, "aLinkReconnectsToARestartedNode", Broken::new),
        links(
            "a node that is not there at first is never found",
            peers,
            "aLinkConnectsToANodeThatStartsLater",
            Broken::new),
        links(
            "a closed link goes on",
            peers,
            "aClosedPeerLinkDisconnectsAndRejectsMessages",
            Endless::new),
        links(
            "nobody is told of what is dropped",
            load,
            "sendReturnsFalseWhenTheBacklogIsFull",
            inner ->
                new Forwarding.Linked(inner) {
                  @Override
                  public boolean send(long group, Bytes payload) {
                    inner.send(group, payload);
                    return true;
                  }
                }),
        links(
            "what is sent to a node that is not there is kept",
            load,
            "theBacklogForAnUnreachableNodeIsBounded",
            inner ->
                new Forwarding.Linked(inner) {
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

  private static final class Broken extends Forwarding.Linked {
    private boolean broken;

    Broken(PeerLink inner) {
      super(inner);
    }

    @Override
    public boolean send(long group, Bytes payload) {
      broken = broken || !inner.send(group, payload);
      return !broken;
    }
  }

  private static final class Endless extends Forwarding.Linked {
    Endless(PeerLink inner) {
      super(inner);
    }

    @Override
    public void close() {}
  }
}
