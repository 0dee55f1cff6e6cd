package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.spi.transport.PeerHandler;

/** Exposes the package-private {@link PeerProtocol} to tests in other packages. */
public final class PeerProtocols {
  private PeerProtocols() {}

  public static WireProtocol of(PeerHandler handler) {
    return new PeerProtocol(handler);
  }
}
