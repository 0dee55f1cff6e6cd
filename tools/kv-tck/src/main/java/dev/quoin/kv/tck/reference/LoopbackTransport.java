package dev.quoin.kv.tck.reference;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An in-process network. Its servers, clients and peers pass message objects to each other without
 * serialization, on virtual ports that exist only in this instance. Thread-safe.
 *
 * <p>It starts no threads. All work runs on the platform's scheduler and all timeouts use the
 * platform's clock, so a test can control both.
 *
 * <pre>{@code
 * LoopbackTransport network = LoopbackTransport.in(Platform.system());
 * Listener listener = network.server().listen(ListenOptions.at(new Endpoint("localhost", 0)), handler);
 * Connection connection = network.client().connect(listener.endpoint(), timeout).get();
 * }</pre>
 */
public final class LoopbackTransport {
  /** The name of this transport. */
  public static final String NAME = "loopback";

  private static final Set<String> HOSTS = Set.of("localhost", "127.0.0.1", "::1");
  private static final int FIRST_PORT = 40_001;

  private final Platform platform;
  private final Map<Integer, LoopbackPort> ports = new ConcurrentHashMap<>();
  private final AtomicInteger nextPort = new AtomicInteger(FIRST_PORT);

  private LoopbackTransport(Platform platform) {
    this.platform = platform;
  }

  /** Returns a new, isolated network without listeners. */
  public static LoopbackTransport in(Platform platform) {
    return new LoopbackTransport(platform);
  }

  /** Returns a server transport on this network. */
  public ServerTransport server() {
    return new Server();
  }

  /** Returns a new client transport, which the caller must close. */
  public ClientTransport client() {
    return new LoopbackClient(this);
  }

  /** Returns a new peer transport, which the caller must close. */
  public PeerTransport peer() {
    return new LoopbackPeers(this);
  }

  /** Returns a new endpoint that accepts connections but never responds. */
  public Endpoint silent() {
    return bind(new Endpoint("localhost", 0), new LoopbackPort.Silent());
  }

  Platform platform() {
    return platform;
  }

  /** Binds a port, choosing a free one for port 0, and returns the bound endpoint. */
  Endpoint bind(Endpoint wanted, LoopbackPort owner) {
    if (!HOSTS.contains(wanted.host())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot listen at " + wanted + "; the host must be one of " + HOSTS);
    }
    int port = wanted.port();
    if (port == 0) {
      do {
        port = nextPort.getAndIncrement();
      } while (ports.putIfAbsent(port, owner) != null);
    } else if (ports.putIfAbsent(port, owner) != null) {
      throw KvException.notApplied(
          ErrorCode.IN_USE, "cannot listen at " + wanted + ": the port is in use");
    }
    return new Endpoint(wanted.host(), port);
  }

  void free(Endpoint endpoint, LoopbackPort owner) {
    ports.remove(endpoint.port(), owner);
  }

  /** Returns the owner of an endpoint, or null if it is not bound. */
  @Nullable LoopbackPort at(Endpoint endpoint) {
    return HOSTS.contains(endpoint.host()) ? ports.get(endpoint.port()) : null;
  }

  private final class Server implements ServerTransport {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Listener listen(ListenOptions options, RequestHandler handler) {
      return LoopbackListener.open(LoopbackTransport.this, options, handler);
    }
  }

  /** The peer side of a {@link LoopbackTransport}. */
  private static final class LoopbackPeers implements PeerTransport {
    private final LoopbackTransport network;
    private final List<LoopbackPeerListener> listeners = new CopyOnWriteArrayList<>();
    private final List<LoopbackPeerLink> links = new CopyOnWriteArrayList<>();

    LoopbackPeers(LoopbackTransport network) {
      this.network = network;
    }

    @Override
    public Listener listen(ListenOptions options, PeerHandler handler) {
      LoopbackPeerListener listener = LoopbackPeerListener.open(network, options, handler);
      listeners.add(listener);
      return listener;
    }

    @Override
    public PeerLink link(Endpoint endpoint, String clusterId, String self) {
      LoopbackPeerLink link = new LoopbackPeerLink(network, endpoint, clusterId, self);
      links.add(link);
      return link;
    }

    @Override
    public void close() {
      links.forEach(LoopbackPeerLink::close);
      listeners.forEach(LoopbackPeerListener::close);
    }
  }
}
