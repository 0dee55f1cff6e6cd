package dev.quoin.kv.client;

import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Gives every write of entries its place in a session of the client, so that a node carries it out
 * once however often it is sent. A session is opened before its first write, and anew when the node
 * has forgotten it or it was idle for so long that the node may.
 *
 * <p>In a cluster there is one for each node that leads: writes that travel together have sequences
 * in a row, and a shard that nobody leads for a moment holds up the window of no other leader's.
 */
final class Sessions implements Interceptor {
  /** How long a session may be idle; nodes remember one for longer. */
  static final Duration LONGEST_IDLE = Duration.ofMinutes(10);

  private final Interceptor next;
  private final Platform platform;
  private final ClientListener listener;
  private final Function<Request, Object> owners;
  private final Map<Object, Session> current = new HashMap<>();

  /**
   * Makes the sessions of a client, of which none is open.
   *
   * @param owners returns what the writes of one session have in common
   */
  Sessions(
      Interceptor next,
      Function<Request, Object> owners,
      Platform platform,
      ClientListener listener) {
    this.next = next;
    this.owners = owners;
    this.platform = platform;
    this.listener = listener;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return request.isWrite() && request.keyspace() != null
        ? usable(owners.apply(request)).call(context, request, reply)
        : next.call(context, request, reply);
  }

  private synchronized Session usable(Object owner) {
    Session session = current.get(owner);
    if (session == null || session.isStale(LONGEST_IDLE.toNanos())) {
      session = new Session(number(), this, next, platform);
      current.put(owner, session);
    }
    return session;
  }

  private long number() {
    long number = platform.random().nextLong();
    while (number == RequestContext.NO_SESSION) {
      number = platform.random().nextLong();
    }
    return number;
  }

  /** Uses a session for no further writes. */
  void forget(Session session, boolean expired) {
    boolean was;
    synchronized (this) {
      was = current.values().remove(session);
    }
    if (was && expired) {
      listener.sessionExpired();
    }
  }
}
