package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.listener.loop.Mailbox;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.transport.netty.client.Dial;
import dev.quoin.kv.transport.netty.client.KeepAlive;
import dev.quoin.kv.transport.netty.codec.Hello;
import io.netty.channel.EventLoop;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A link to another node that reconnects automatically. Messages are queued, up to a byte limit,
 * while the link connects or the channel is not writable. Queued messages are dropped when the
 * connection fails or cannot be established. Thread-safe; the connection runs on one event loop.
 *
 * <p>Without TLS, the sender of a lone message writes it to the socket itself. Messages that follow
 * each other closely go to the event loop, which sends many in one write.
 */
final class NettyPeerLink implements PeerLink {
  private static final Logger LOG = System.getLogger(NettyPeerLink.class.getName());

  /** Short, so that all followers learn at about the same time that their leader has crashed. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(4);

  /** The estimated memory overhead of a queued message, in bytes. */
  private static final int MESSAGE_OVERHEAD = 64;

  /** A message that follows a direct write sooner than this is probably one of many. */
  private static final long QUIET_NANOS = 50_000;

  private enum State {
    UNUSED,
    CONNECTING,
    CONNECTED,
    BACKING_OFF,
    CLOSED
  }

  private final Endpoint endpoint;
  private final Hello hello;
  private final EventLoop loop;
  private final PeerSettings settings;
  private final Consumer<NettyPeerLink> whenClosed;
  private final Mailbox mailbox;

  /** The size of the messages that have not been flushed to the channel. */
  private final AtomicLong queuedBytes = new AtomicLong();

  /** Written only by the event loop, except that any thread may set CLOSED. */
  private volatile State state = State.UNUSED;

  private volatile @Nullable PeerClientHandler connection;
  private volatile long writtenAtNanos;
  private volatile @Nullable String problem;
  private volatile Runnable refused = () -> {};

  // Accessed only on the event loop.
  private final Queue<Message> waiting = new ArrayDeque<>();
  private @Nullable Dial dial;
  private int failures;

  NettyPeerLink(
      Endpoint endpoint,
      String clusterId,
      String self,
      EventLoop loop,
      PeerSettings settings,
      Consumer<NettyPeerLink> whenClosed) {
    this.endpoint = endpoint;
    this.hello = Hello.of(settings.maxFrameBytes(), Hello.PEER, clusterId, self);
    this.loop = loop;
    this.settings = settings;
    this.whenClosed = whenClosed;
    this.writtenAtNanos = settings.platform().clock().nanos() - QUIET_NANOS;
    this.mailbox = new Mailbox(loop, this::sendAndFlush);
  }

  @Override
  public boolean send(long group, Bytes payload) {
    // Read first, so that CONNECTED cannot be the state of an earlier connection.
    PeerClientHandler to = connection;
    State now = state;
    if (now == State.CLOSED || now == State.BACKING_OFF) {
      return false;
    }
    if (to != null && now == State.CONNECTED && tryWrite(to, group, payload)) {
      return true;
    }
    int bytes = payload.length() + MESSAGE_OVERHEAD;
    long before = queuedBytes.getAndAdd(bytes);
    if (before > 0 && before + bytes > settings.maxQueuedBytes()) {
      queuedBytes.addAndGet(-bytes);
      return false;
    }
    mailbox.postInBurst(new Message(group, payload));
    return true;
  }

  /** Writes a message on the calling thread, unless it could overtake another or join a batch. */
  private boolean tryWrite(PeerClientHandler to, long group, Bytes payload) {
    Clock clock = settings.platform().clock();
    if (settings.tls() != null
        || queuedBytes.get() > 0
        || clock.nanos() - writtenAtNanos < QUIET_NANOS
        || !to.tryWrite(group, payload)) {
      return false;
    }
    writtenAtNanos = clock.nanos();
    return true;
  }

  @Override
  public boolean isConnected() {
    return state == State.CONNECTED;
  }

  @Override
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public void onRefused(Runnable task) {
    refused = task;
  }

  @Override
  public void close() {
    synchronized (mailbox) {
      if (state == State.CLOSED) {
        return;
      }
      state = State.CLOSED;
    }
    whenClosed.accept(this);
    mailbox.post(
        new Mailbox.Task() {
          @Override
          protected void deliver() {
            dropWaiting();
            if (dial != null) {
              dial.abort("the link is closed");
            }
            if (connection != null) {
              connection.end("the link is closed");
            }
          }
        });
  }

  // ---- called on the event loop

  /** Changes the state; returns false if the link is closed. */
  private boolean transitionTo(State next) {
    synchronized (mailbox) {
      if (state == State.CLOSED) {
        return false;
      }
      state = next;
      return true;
    }
  }

  private void sendAndFlush() {
    PeerClientHandler to = connection;
    long bytes = 0;
    try {
      while (to != null && to.isWritable() && !waiting.isEmpty()) {
        Message message = waiting.remove();
        bytes += message.bytes();
        try {
          to.write(message.group, message.payload);
        } catch (KvException e) {
          LOG.log(Level.WARNING, "dropped a message to {0}: {1}", endpoint, e.getMessage());
        }
      }
      if (to != null && to == connection) {
        to.flush();
      }
    } finally {
      queuedBytes.addAndGet(-bytes);
    }
  }

  private void connect() {
    if (!transitionTo(State.CONNECTING)) {
      return;
    }
    Dial attempt =
        new Dial(
            LinkChannel::new,
            loop,
            endpoint,
            hello,
            settings.connectTimeout(),
            settings.tls(),
            welcome -> {
              dial = null;
              problem = null;
              failures = 0;
              PeerClientHandler handler =
                  new PeerClientHandler(
                      settings.maxFrameBytes(),
                      welcome.maxFrameBytes(),
                      this::sendAndFlush,
                      this::disconnected);
              connection = handler;
              loop.execute(() -> connected(handler));
              return handler;
            },
            this::notConnected);
    dial = attempt;
    attempt.start(settings.platform().scheduler());
  }

  private void notConnected(KvException why) {
    String message = String.valueOf(why.getMessage());
    if (!why.code().isRetryable() && why.code() != ErrorCode.CLOSED && !message.equals(problem)) {
      problem = message;
      LOG.log(Level.WARNING, "cannot connect to another node: {0}", message);
    }
    if (why.getCause() instanceof ConnectException) {
      refused.run();
    }
    disconnected(message);
  }

  private void connected(PeerClientHandler handler) {
    if (connection == handler) {
      handler
          .ctx()
          .pipeline()
          .addBefore(handler.ctx().name(), null, new KeepAlive(settings.keepAlive()));
      if (!transitionTo(State.CONNECTED)) {
        handler.end("the link is closed");
      }
    }
  }

  private void disconnected(String why) {
    connection = null;
    dial = null;
    dropWaiting();
    if (transitionTo(State.BACKING_OFF)) {
      LOG.log(Level.DEBUG, "the link to {0} is down and will reconnect: {1}", endpoint, why);
      Backoff backoff =
          new Backoff(FIRST_PAUSE, settings.longestPause(), settings.platform().random());
      loop.schedule(this::connect, backoff.pauseNanos(++failures), TimeUnit.NANOSECONDS);
    }
  }

  private void dropWaiting() {
    for (Message message : waiting) {
      queuedBytes.addAndGet(-message.bytes());
    }
    waiting.clear();
  }

  /** An outgoing message, which is also the mailbox task that adds it to the send queue. */
  private final class Message extends Mailbox.Task {
    private final long group;
    private final Bytes payload;

    Message(long group, Bytes payload) {
      this.group = group;
      this.payload = payload;
    }

    int bytes() {
      return payload.length() + MESSAGE_OVERHEAD;
    }

    @Override
    protected void deliver() {
      if (state == State.UNUSED) {
        connect();
      }
      if (state == State.CLOSED || state == State.BACKING_OFF) {
        queuedBytes.addAndGet(-bytes());
      } else {
        waiting.add(this);
      }
    }
  }
}
