package dev.quoin.kv.tck.fault;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import java.security.cert.X509Certificate;

/** A thread-safe peer transport wrapper that silently drops some of a node's messages. */
public final class FaultyPeers implements PeerTransport {
  private static final int PERCENT = 100;

  private final PeerTransport delegate;
  private final RandomSource random;
  private volatile int lostOut;
  private volatile int lostIn;

  /** Creates a wrapper that initially drops nothing. Closing it closes {@code delegate}. */
  public FaultyPeers(PeerTransport delegate, RandomSource random) {
    this.delegate = delegate;
    this.random = random;
  }

  /**
   * Sets the message loss from now on.
   *
   * @param percentOut the percentage of outgoing messages to drop
   * @param percentIn the percentage of incoming messages to drop
   */
  public void lose(int percentOut, int percentIn) {
    lostOut = percentOut;
    lostIn = percentIn;
  }

  private boolean isLost(int percent) {
    return percent > 0 && Math.floorMod(random.nextLong(), PERCENT) < percent;
  }

  @Override
  public Listener listen(ListenOptions options, PeerHandler handler) {
    return delegate.listen(
        options,
        new PeerHandler() {
          @Override
          public void received(String node, long group, Bytes payload) {
            if (!isLost(lostIn)) {
              handler.received(node, group, payload);
            }
          }

          @Override
          public void authenticate(String node, X509Certificate certificate) {
            handler.authenticate(node, certificate);
          }
        });
  }

  @Override
  public PeerLink link(Endpoint endpoint, String clusterId, String self) {
    PeerLink link = delegate.link(endpoint, clusterId, self);
    return new PeerLink() {
      @Override
      public boolean send(long group, Bytes payload) {
        return isLost(lostOut) || link.send(group, payload);
      }

      @Override
      public void onRefused(Runnable task) {
        link.onRefused(task);
      }

      @Override
      public boolean isConnected() {
        return link.isConnected();
      }

      @Override
      public void close() {
        link.close();
      }
    };
  }

  @Override
  public void close() {
    delegate.close();
  }
}
