package dev.quoin.kv.tck.transport;

import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.Optional;

/** The transport kit, applied to the current mutant. Run only by {@link WireMutantsTest}. */
final class WireMutantSubject extends LoopbackTransportTest {
  static volatile WireMutant.Decorators current = WireMutant.Decorators.UNCHANGED;

  @Override
  protected ServerTransport server() {
    return current.server().apply(super.server());
  }

  @Override
  protected ClientTransport newClient() {
    return current.client().apply(super.newClient());
  }

  @Override
  protected Optional<PeerTransport> newPeer() {
    return super.newPeer().map(current.peer());
  }
}
