package dev.quoin.kv.netty.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a listener, as its protocol sees it: what it serves, and the count of what is
 * under way, by which the connection is read on or not. Not thread-safe: for the event loop of the
 * connection only.
 *
 * <p>A connection is paused while its requests under way hold more than {@link #MAX_BYTES}, or
 * while the peer leaves too much unread of what it was sent. It is then not read; but a receive
 * buffer that was read before may hold thousands of small requests with large answers. So a
 * protocol asks {@link #isPaused} between two requests, and if so flushes, keeps the rest of the
 * buffer, and goes on when it is handed a {@link ReadOnEvent}.
 *
 * <p>What is held beside that is counted in the {@link Memory} of the listener: what has arrived of
 * a request that is not whole, or waits for its turn, and what was sent and not read.
 */
public final class ConnectionContext {
  /** How many bytes of requests may be under way before the connection is read no further. */
  public static final long MAX_BYTES = 8 << 20;

  /** What a request is taken to hold beside its own bytes. */
  private static final int REQUEST_OVERHEAD = 256;

  private final Channel channel;
  private final Service service;
  private final Turn turn;
  private final InboundBudget arriving;
  private final MemoryReservation unread;
  private final MemoryReservation queued;
  private final MemoryReservation subscribed;
  private long bytes;
  private int requests;
  private boolean paused;
  private boolean shortOfMemory;
  private boolean established;
  private boolean draining;
  private boolean readsNoMore;
  private boolean closing;
  private volatile String wire = "";
  private volatile @Nullable Identity identity;
  private Runnable onDrained = () -> {};

  /** Makes the context of a connection of which nobody tells when something is read. */
  public ConnectionContext(Channel channel, Service service) {
    this(channel, service, new Turn(channel.eventLoop(), service.clock()));
  }

  /** Makes the context of a connection that was just taken. */
  ConnectionContext(Channel channel, Service service, Turn turn) {
    this.channel = channel;
    this.service = service;
    this.turn = turn;
    this.arriving = new InboundBudget(service);
    this.unread = new MemoryReservation(service.memory());
    this.queued = new MemoryReservation(service.memory());
    this.subscribed = new MemoryReservation(service.memory());
  }

  /** Returns who answers requests. */
  public RequestHandler handler() {
    return service.handler();
  }

  /**
   * Finds out who is at the other end, and makes his requests his from then on.
   *
   * @return who it is, or a {@link KvException}, as {@link RequestHandler#identify}
   */
  public CompletableFuture<Identity> identify(Credentials credentials) {
    if (credentials.isNone()) {
      Identity certified = certified();
      if (certified != Identity.NOBODY) {
        identity = certified;
        return CompletableFuture.completedFuture(certified);
      }
    }
    return handler()
        .identify(credentials, client())
        .thenApply(
            found -> {
              identity = found;
              return found;
            });
  }

  /** Returns who is at the other end: whom his certificate names until he says more. */
  public Identity identity() {
    Identity known = identity;
    if (known == null) {
      known = certified();
      identity = known;
    }
    return known;
  }

  /** Forgets what the peer has said of who he is. */
  public void forgetIdentity() {
    identity = null;
  }

  private Identity certified() {
    SslHandler tls = handler().asksForIdentity() ? channel.pipeline().get(SslHandler.class) : null;
    X509Certificate shown = tls == null ? null : Tls.certificate(tls.engine().getSession());
    return shown == null ? Identity.NOBODY : handler().identifyCertificate(shown, client());
  }

  /** Returns whether nothing is done for him before he has said who he is. */
  public boolean isStranger() {
    return identity() == Identity.NOBODY && handler().asksForIdentity();
  }

  /** Returns why the peer may not make one of some requests, or null if it may make them all. */
  public @Nullable KvException authorize(List<Request> all) {
    for (Request request : all) {
      KvException why = handler().authorize(identity(), client(), request);
      if (why != null) {
        return why;
      }
    }
    return null;
  }

  /** Returns the address from which the connection comes, or an empty text. For any thread. */
  public String client() {
    return channel.remoteAddress() instanceof InetSocketAddress host ? host.getHostString() : "";
  }

  /** Returns the name of the protocol, or an empty text until it is known. For any thread. */
  public String wire() {
    return wire;
  }

  void speaks(WireProtocol protocol) {
    wire = protocol.name();
  }

  /** Returns the limits. */
  public ListenOptions options() {
    return service.options();
  }

  /**
   * Returns whom the client's certificate names, which an authority of the listener has vouched
   * for; null if it has shown none.
   */
  public @Nullable String subject() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return tls == null ? null : Tls.subject(tls.engine().getSession());
  }

  /** Returns the clock of deadlines. */
  public Clock clock() {
    return service.clock();
  }

  /** Returns since when what is being read may have waited for that, on {@link #clock}. */
  public long arrivedNanos() {
    return turn.arrivedNanos();
  }

  /** Returns the keyspace of a request that names none. */
  public String defaultKeyspace() {
    return service.defaultKeyspace();
  }

  /** Says that the peer has shown that it speaks its protocol, if not by a request. */
  public void establish() {
    established = true;
    arriving.whole();
  }

  /** Says that nothing is held of requests: the time of the next one begins with its first byte. */
  public void whole() {
    arriving.whole();
    readOnIfShort(false);
  }

  /**
   * Says how many bytes are to be held of a request that has not arrived whole. Its time runs until
   * {@link #whole}.
   *
   * @return whether there is room for them; if not, they are not counted, and the request is to be
   *     refused with {@link #noRoom}
   */
  public boolean holdPart(int partBytes) {
    boolean hasRoom = arriving.holdPart(partBytes);
    readOnIfShort(false);
    return hasRoom;
  }

  /**
   * Says how many bytes are held of requests that wait for their turn. If that is more than there
   * is room for, the connection is read no further until it holds less.
   */
  public void holdWaiting(int waitingBytes) {
    readOnIfShort(!arriving.holdWaiting(waitingBytes));
  }

  /**
   * Says how many bytes are held of requests that are whole and wait for a word of the peer.
   *
   * @return whether there is room for them; if not, they are not counted, and the last request is
   *     to be refused with {@link #noRoom}
   */
  public boolean holdQueued(long queuedBytes) {
    return queued.resize(queuedBytes);
  }

  /** Says how many bytes are held of what the peer listens to, as {@link #holdQueued}. */
  public boolean holdSubscribed(long subscribedBytes) {
    return subscribed.resize(subscribedBytes);
  }

  private void readOnIfShort(boolean isShort) {
    if (isShort != shortOfMemory) {
      shortOfMemory = isShort;
      updateReading();
    }
  }

  /** Returns an answer, or in its place a failure if there is no room for it at the moment. */
  public Response within(Response answer) {
    return AnswerRoom.within(service.memory(), answer, this::noRoom);
  }

  /** Returns the failure of a request for which there is no room. */
  public KvException noRoom() {
    return KvException.notApplied(
        ErrorCode.OVERLOADED,
        "connections hold too much of what is not whole or not read (expected: <= "
            + service.memory().limitBytes()
            + " bytes together)");
  }

  /** Counts a request that is handed on; it also shows that the peer speaks its protocol. */
  public void accepted(int requestBytes) {
    established = true;
    requests++;
    bytes += requestBytes + REQUEST_OVERHEAD;
    if (bytes > MAX_BYTES) {
      updateReading();
    }
  }

  /**
   * Counts a request out again, once its last answer was written.
   *
   * @param requestBytes as it was given to {@link #accepted}
   */
  public void answered(int requestBytes) {
    abandoned();
    released(requestBytes);
  }

  /** Counts out a request whose answer nobody waits for any more; its handler still holds it. */
  public void abandoned() {
    requests--;
    if (draining && requests == 0) {
      drained();
    }
  }

  /** Counts out the bytes of a request that was abandoned, once its handler has ended it. */
  public void released(int requestBytes) {
    bytes -= requestBytes + REQUEST_OVERHEAD;
    if (paused) {
      updateReading();
    }
  }

  /** Returns how many requests are under way. */
  public int inFlight() {
    return requests;
  }

  /** Returns whether the listener drains: what arrives from now on may be refused. */
  public boolean isDraining() {
    return draining;
  }

  /** Returns whether the next request is to wait for a {@link ReadOnEvent}. */
  public boolean isPaused() {
    return paused;
  }

  boolean isEstablished() {
    return established;
  }

  /** Returns whether a request takes too long to arrive. */
  boolean isOverdue(long now) {
    return !paused && arriving.isOverdue(now);
  }

  /** Returns whether there is so little memory that whoever does not read has to go soon. */
  boolean isShortOfMemory() {
    return service.memory().isShort();
  }

  /** Counts what the peer has not read. */
  void countUnread() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    unread.record(waiting == null ? 0 : waiting.totalPendingWriteBytes());
  }

  /** Gives back all memory: the connection has ended. */
  void release() {
    arriving.whole();
    unread.record(0);
    queued.record(0);
    subscribed.record(0);
  }

  /** Pauses or reads on, as the counts and the peer's own reading allow. */
  void updateReading() {
    boolean pause = bytes > MAX_BYTES || shortOfMemory || !channel.isWritable();
    if (pause == paused) {
      return;
    }
    paused = pause;
    if (pause) {
      channel.config().setAutoRead(false);
    } else {
      // Later, and not within the answer or the flush that made room: that would be a recursion.
      channel.eventLoop().execute(this::readOn);
    }
  }

  private void readOn() {
    if (!paused && channel.isActive()) {
      arriving.readOn();
      channel.pipeline().fireUserEventTriggered(ReadOnEvent.INSTANCE);
      if (!paused && !readsNoMore) {
        channel.config().setAutoRead(true);
      }
    }
  }

  /**
   * Begins to drain.
   *
   * @param announced whether the handlers tell the peer, so that it closes the connection
   * @param whenDrained is run once nothing is under way and all answers have left
   */
  void drain(boolean announced, Runnable whenDrained) {
    draining = true;
    onDrained = whenDrained;
    if (!announced) {
      readsNoMore = true;
      channel.config().setAutoRead(false);
    }
    channel.pipeline().fireUserEventTriggered(DrainEvent.INSTANCE);
    if (requests == 0) {
      drained();
    }
  }

  /**
   * Sends the last words of a connection, removes the protocol's handlers, and closes it in a way
   * that lets the peer read them. Does nothing the second time.
   *
   * @param lastWords are released
   */
  public void close(ByteBuf lastWords) {
    if (closing) {
      lastWords.release();
    } else {
      closing = true;
      GracefulClose.say(channel, lastWords);
    }
  }

  boolean isClosing() {
    return closing;
  }

  private void drained() {
    // Behind whatever the protocol has written and not flushed yet.
    channel
        .eventLoop()
        .execute(
            () ->
                channel
                    .writeAndFlush(channel.alloc().buffer(0))
                    .addListener(written -> onDrained.run()));
  }
}
