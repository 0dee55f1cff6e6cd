package dev.quoin.kv.testkit;

import dev.quoin.kv.spi.transport.ClientTransport;

/** Makes {@link SingleNodeTransport} available to tests in other packages. */
public final class Forwarding {
  private Forwarding() {}

  public static ClientTransport throughOneNode(ClientTransport transport) {
    return new SingleNodeTransport(transport);
  }
}
