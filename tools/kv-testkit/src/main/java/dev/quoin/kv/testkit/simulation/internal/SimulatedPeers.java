package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A peer transport that applies the faults in {@link Links}. Like TCP, it preserves order. */
final class SimulatedPeers implements PeerTransport {
  private static final int SOCKET_BUFFER_MESSAGES = 32;

  private final PeerTransport delegate;
  private final String self;
  private final World world;
  private final SimulatedProcess process;

  SimulatedPeers(String self, World world, SimulatedProcess process) {
    this.delegate = world.network().peer();
    this.self = self;
    this.world = world;
    this.process = process;
  }

  /** Returns a factory that provides this instance. */
  PeerTransportFactory factory() {
    return new PeerTransportFactory() {
      @Override
      public String name() {
        return LoopbackTransport.NAME;
      }

      @Override
      public PeerTransport create(Platform platform) {
        return SimulatedPeers.this;
      }
    };
  }

  @Override
  public Listener listen(ListenOptions options, PeerHandler handler) {
    PeerHandler inProcess =
        (from, group, payload) -> process.run(() -> handler.received(from, group, payload));
    PeerHandler faulty = world.peerExchanges().before(self, inProcess);
    return delegate.listen(
        options,
        (from, group, payload) -> {
          world
              .trace()
              .mix(31 * (31 * from.hashCode() + self.hashCode() + group) + payload.hashCode());
          faulty.received(from, group, payload);
        });
  }

  @Override
  public PeerLink link(Endpoint endpoint, String clusterId, String ignored) {
    return new Link(delegate.link(endpoint, clusterId, self), world.nameAt(endpoint));
  }

  @Override
  public void close() {
    delegate.close();
  }

  private final class Link implements PeerLink {
    private final PeerLink link;
    private final String to;

    /** The send time of the last delayed message, which later messages must not overtake. */
    private long lastNanos;

    /** Messages sent while the link was cut. They arrive late, as from an abandoned connection. */
    private final List<Runnable> unacknowledged = new ArrayList<>();

    Link(PeerLink link, String to) {
      this.link = link;
      this.to = to;
    }

    @Override
    public boolean send(long group, Bytes payload) {
      if (world.links().loses(self, to)) {
        if (world.links().isCut(self, to)) {
          keepForRetransmission(group, payload);
        }
        return true;
      }
      long now = world.time().nanos();
      long delay = world.links().delayNanos(self, to);
      if (delay == 0 && lastNanos < now) {
        return link.send(group, payload);
      }
      lastNanos = Math.max(lastNanos + 1, now + delay);
      var _ =
          world.time().schedule(() -> link.send(group, payload), Duration.ofNanos(lastNanos - now));
      return true;
    }

    private void keepForRetransmission(long group, Bytes payload) {
      if (unacknowledged.isEmpty()) {
        world.links().onHeal(this::retransmit);
      }
      if (unacknowledged.size() < SOCKET_BUFFER_MESSAGES) {
        unacknowledged.add(() -> link.send(group, payload));
      }
    }

    private void retransmit() {
      List<Runnable> late = List.copyOf(unacknowledged);
      unacknowledged.clear();
      var _ =
          world
              .time()
              .schedule(() -> late.forEach(Runnable::run), world.links().retransmissionDelay());
    }

    @Override
    public void onRefused(Runnable task) {
      link.onRefused(() -> process.run(task));
    }

    @Override
    public boolean isConnected() {
      return link.isConnected();
    }

    @Override
    public void close() {
      link.close();
    }
  }
}
