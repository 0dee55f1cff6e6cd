package dev.quoin.kv.transport.grpc.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.transport.grpc.channel.Channels;
import dev.quoin.kv.transport.grpc.mapping.Values;
import dev.quoin.kv.transport.grpc.v1.Greeting;
import dev.quoin.kv.transport.grpc.v1.GroupMessage;
import dev.quoin.kv.transport.grpc.v1.PeerMessage;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A one-way link to another node. Each connection attempt is a {@link LinkStream} on a new channel.
 * An attempt starts when a message is sent after the backoff from the last failure has elapsed.
 * Only the first few attempts after a lost connection start by themselves. Thread-safe and
 * non-blocking.
 */
final class GrpcPeerLink implements PeerLink {
  private static final System.Logger LOG = System.getLogger(GrpcPeerLink.class.getName());
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** An exiting process may still accept the first attempt, and refuse only a later one. */
  private static final int EAGER_ATTEMPTS = 3;

  private final Endpoint endpoint;
  private final Greeting greeting;
  private final Channels channels;
  private final Platform platform;
  private final Backoff backoff;
  private final Consumer<GrpcPeerLink> onClose;
  private volatile Runnable refused = () -> {};
  private volatile @Nullable String problem;

  @GuardedBy("this")
  private int eagerAttempts;

  @GuardedBy("this")
  private @Nullable LinkStream stream;

  @GuardedBy("this")
  private int failures;

  @GuardedBy("this")
  private long notBeforeNanos;

  @GuardedBy("this")
  private boolean closed;

  GrpcPeerLink(
      Endpoint endpoint,
      String clusterId,
      String self,
      Channels channels,
      Platform platform,
      Consumer<GrpcPeerLink> onClose) {
    this.endpoint = endpoint;
    this.greeting = Greeting.newBuilder().setClusterId(clusterId).setNode(self).build();
    this.channels = channels;
    this.platform = platform;
    this.backoff = new Backoff(Duration.ofMillis(4), Duration.ofSeconds(1), platform.random());
    this.onClose = onClose;
    this.notBeforeNanos = platform.clock().nanos();
  }

  @Override
  public boolean send(long group, Bytes payload) {
    PeerMessage message =
        PeerMessage.newBuilder()
            .setGroupMessage(
                GroupMessage.newBuilder().setGroup(group).setPayload(Values.bytes(payload)))
            .build();
    synchronized (this) {
      if (closed) {
        return false;
      }
      LinkStream current = stream;
      if (current == null) {
        if (platform.clock().nanos() - notBeforeNanos < 0) {
          return false;
        }
        current = connect();
      }
      return current.send(message);
    }
  }

  private synchronized LinkStream connect() {
    LinkStream opened = new LinkStream(this, channels.open(endpoint, CONNECT_TIMEOUT));
    stream = opened;
    opened.start(greeting);
    return opened;
  }

  private synchronized void reconnect() {
    if (!closed && stream == null) {
      connect();
    }
  }

  @Override
  public void onRefused(Runnable task) {
    refused = task;
  }

  @Override
  public synchronized boolean isConnected() {
    return stream != null;
  }

  @Override
  public @Nullable String problem() {
    return problem;
  }

  /** Called when the peer has rejected the greeting. */
  void rejected(String reason) {
    if (!reason.equals(problem)) {
      problem = reason;
      LOG.log(
          System.Logger.Level.WARNING, "cannot connect to the node at {0}: {1}", endpoint, reason);
    }
  }

  /** Called when the peer has accepted the link. Resets the backoff. */
  synchronized void accepted() {
    problem = null;
    failures = 0;
    eagerAttempts = EAGER_ATTEMPTS;
  }

  /** Called when a stream has ended. Starts the backoff if it was the current stream. */
  void ended(LinkStream which, String why, boolean wasRefused) {
    synchronized (this) {
      if (stream != which) {
        return;
      }
      stream = null;
      Duration pause = backoff.pause(++failures);
      notBeforeNanos = platform.clock().nanos() + pause.toNanos();
      eagerAttempts = wasRefused ? 0 : eagerAttempts;
      if (eagerAttempts > 0) {
        eagerAttempts--;
        platform.scheduler().schedule(this::reconnect, pause);
      }
    }
    if (wasRefused) {
      refused.run();
    }
    LOG.log(System.Logger.Level.DEBUG, "the link to {0} ended: {1}", endpoint, why);
  }

  @Override
  public void close() {
    LinkStream last;
    synchronized (this) {
      closed = true;
      last = stream;
      stream = null;
    }
    onClose.accept(this);
    if (last != null) {
      last.close();
    }
  }
}
