package dev.quoin.kv.tck.reference;

/** The owner of a port in a {@link LoopbackTransport}. */
sealed interface LoopbackPort permits LoopbackListener, LoopbackPeerListener, LoopbackPort.Silent {
  /** A port that accepts connections but never responds. */
  final class Silent implements LoopbackPort {}
}
