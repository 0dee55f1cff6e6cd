package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.netty.server.WireProtocol;
import dev.quoin.kv.spi.transport.PeerHandler;

/** The protocol between nodes, for tests of other packages. */
public final class PeerWire {
  private PeerWire() {}

  /** Returns the protocol of a listener. */
  public static WireProtocol of(PeerHandler handler) {
    return new PeerProtocol(handler);
  }
}
