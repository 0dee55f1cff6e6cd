package dev.quoin.kv.client.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Assigns each data write a session and a sequence number, so that the node applies it only once
 * even if it is resent. A session is opened by its first write. It is replaced when it expires, or
 * when it has been idle for so long that it may have expired.
 *
 * <p>In a cluster there is one session per leader node. This keeps a shard without a leader from
 * blocking the writes to other leaders.
 *
 * <p>Writes that span shards have a session of their own, and so do the writes to a shard that has
 * had no reachable leader for 500 ms. A session is replaced after 10 minutes without writes,
 * because nodes drop idle sessions, by default after an hour.
 */
public final class Sessions implements Interceptor {
  /** The idle time after which a session is replaced. Nodes keep sessions for longer. */
  static final Duration MAX_IDLE = Duration.ofMinutes(10);

  /** Retries a call with a new request for each attempt. */
  public interface Opener {
    Pending call(RequestContext context, Supplier<Request> requests, Reply reply);
  }

  private final Interceptor next;
  private final Opener opener;

  private final Platform platform;
  private final ClientListener listener;
  private final Function<Request, Object> sessionKeys;

  @GuardedBy("this")
  private final Map<Object, Session> current = new HashMap<>();

  /** Writes for which {@code sessionKeys} returns equal keys share a session. */
  public Sessions(
      Interceptor next,
      Opener opener,
      Function<Request, Object> sessionKeys,
      Platform platform,
      ClientListener listener) {
    this.next = next;
    this.opener = opener;
    this.sessionKeys = sessionKeys;
    this.platform = platform;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return request.isWrite() && request.keyspace() != null
        ? usable(sessionKeys.apply(request)).call(context, request, reply)
        : next.call(context, request, reply);
  }

  private synchronized Session usable(Object key) {
    Session session = current.get(key);
    if (session == null || session.isStale(MAX_IDLE.toNanos())) {
      session = new Session(this, next, opener, platform);
      current.put(key, session);
    }
    return session;
  }

  /** Stops using a session for new writes. */
  void forget(Session session, boolean expired) {
    boolean removed;
    synchronized (this) {
      removed = current.values().remove(session);
    }
    if (removed && expired) {
      listener.sessionExpired();
    }
  }
}
