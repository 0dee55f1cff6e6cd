package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * A protocol's view of one server connection: the request handler, the client's {@link #login}, the
 * connection's {@link #memory}, and the requests in flight, which a drain waits for. {@link
 * ConnectionState} describes the life cycle. Not thread-safe: use it only on the connection's event
 * loop.
 */
public final class ConnectionContext {
  private final ListenerContext shared;
  private final ArrivalEstimator arrivals;
  private final ClientActivity activity;
  private final ConnectionLogin login;
  private final ConnectionMemory memory;
  private final ConnectionLifecycle lifecycle;
  private volatile @Nullable WireProtocol protocol;

  /** Creates a context that does not share its arrival estimator with other connections. */
  public ConnectionContext(Channel channel, ListenerContext shared) {
    this(channel, shared, new ArrivalEstimator(channel.eventLoop(), shared.clock()));
  }

  ConnectionContext(Channel channel, ListenerContext shared, ArrivalEstimator arrivals) {
    this.shared = shared;
    this.arrivals = arrivals;
    this.activity = new ClientActivity(channel, shared.clock());
    this.login = new ConnectionLogin(channel, shared.handler());
    this.lifecycle = new ConnectionLifecycle(channel, this);
    this.memory =
        new ConnectionMemory(channel, shared, activity, () -> lifecycle.state().dropsInput());
  }

  public RequestHandler handler() {
    return shared.handler();
  }

  public ListenOptions options() {
    return shared.options();
  }

  public ConnectionLogin login() {
    return login;
  }

  public ConnectionMemory memory() {
    return memory;
  }

  ConnectionLifecycle lifecycle() {
    return lifecycle;
  }

  ClientActivity activity() {
    return activity;
  }

  /** Returns the protocol name, or an empty string before detection. Thread-safe. */
  public String wire() {
    WireProtocol detected = protocol;
    return detected == null ? "" : detected.name();
  }

  @Nullable WireProtocol protocol() {
    return protocol;
  }

  void setProtocol(WireProtocol detected) {
    protocol = detected;
  }

  /** Returns the clock used for deadlines. */
  public Clock clock() {
    return shared.clock();
  }

  /** Returns the earliest {@link #clock} time at which the data being read may have arrived. */
  public long arrivedNanos() {
    return arrivals.arrivedNanos();
  }

  /** Returns the keyspace for requests that do not specify one. */
  public String defaultKeyspace() {
    return shared.defaultKeyspace();
  }

  /** Records that the client has completed the protocol's handshake. */
  public void markEstablished() {
    lifecycle.establish();
    memory.clearHandshake();
  }

  /** Records the start of a request, and marks the connection as established. */
  public void requestStarted(int requestBytes) {
    lifecycle.requestStarted();
    memory.requestStarted(requestBytes);
  }

  /**
   * Records that the last response to a request has been written.
   *
   * @param requestBytes the size that was passed to {@link #requestStarted}
   */
  public void requestCompleted(int requestBytes) {
    requestAbandoned();
    memory.requestReleased(requestBytes);
  }

  /**
   * Records that the client gave up a request. Its bytes count until {@link
   * ConnectionMemory#requestReleased}.
   */
  public void requestAbandoned() {
    lifecycle.requestEnded();
  }

  public int inFlight() {
    return lifecycle.requests();
  }

  /** Returns whether the listener is draining, in which case new requests may be rejected. */
  public boolean isDraining() {
    return lifecycle.state().isDraining();
  }

  /**
   * Removes the protocol's handlers, sends a final message, and closes the connection so that the
   * client can still read the message. Later calls only release their argument.
   *
   * @param finalMessage the bytes to send; this method takes ownership
   */
  public void close(ByteBuf finalMessage) {
    lifecycle.close(finalMessage);
  }
}
