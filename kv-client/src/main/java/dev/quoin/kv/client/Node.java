package dev.quoin.kv.client;

import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One node: its breaker and its pool, and what gathers calls before them. */
final class Node implements Interceptor {
  private static final int WELL = 0;
  private static final int AVOIDED = 1;
  private static final int UNREACHABLE = 2;
  private static final int ILL = 3;

  /** Long enough for a ping or a connection attempt to settle whether a silent node is gone. */
  private static final long SUSPECT_NANOS = Duration.ofSeconds(2).toNanos();

  private final Endpoint endpoint;
  private final NodeBreaker breaker;
  private final Pool pool;
  private final ReadTokens tokens;
  private final Interceptor entrance;
  private final Clock clock;
  private volatile long suspectUntilNanos;

  /**
   * Makes a node, to which nothing connects yet.
   *
   * @param batching how calls are gathered, or null if they are not
   * @param tokens is told how far into the logs of the cluster answers have seen
   * @param hasAlternative whether a call that fails here would be retried at another node
   */
  Node(
      Endpoint endpoint,
      ClientTransport transport,
      PoolOptions pool,
      BreakerOptions breaker,
      @Nullable BatcherOptions batching,
      Platform platform,
      ReadTokens tokens,
      ClientListener listener,
      BooleanSupplier hasAlternative) {
    this.endpoint = endpoint;
    this.breaker = new NodeBreaker(endpoint, breaker, platform.clock(), listener);
    this.pool =
        new Pool(endpoint, transport, pool, platform, this.breaker, listener, hasAlternative);
    this.tokens = tokens;
    this.clock = platform.clock();
    this.suspectUntilNanos = clock.nanos();
    this.entrance = batching == null ? this::enter : new Batcher(this::enter, batching, platform);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return entrance.call(context, request, reply);
  }

  private Pending enter(RequestContext context, Request request, Reply reply) {
    if (!breaker.tryEnter()) {
      reply.failed(breaker.refusal());
      return Pending.ENDED;
    }
    Reply unpacked = context.readToken() == null ? reply : tokens.unpacking(request, reply);
    return pool.call(context, request, breaker.judging(unpacked));
  }

  /** Makes a call that the breaker neither stops nor counts. */
  Pending callPastBreaker(RequestContext context, Request request, Reply reply) {
    return pool.call(context, request, reply);
  }

  /** Records that the node left a call unanswered for so long that another one was asked. */
  void avoid() {
    suspectUntilNanos = clock.nanos() + SUSPECT_NANOS;
  }

  /** Returns whether the node may be unreachable, whatever its breaker says. */
  boolean isSuspect() {
    return !pool.isReady() || suspectUntilNanos - clock.nanos() > 0;
  }

  /** Returns whether a call would have to wait, or fail, because the node cannot be reached. */
  boolean isAway() {
    return breaker.isShut() || !pool.isReady();
  }

  /** Returns how little this node is to be called: of two, the one with less is the better. */
  int reluctance() {
    if (breaker.isShut()) {
      return ILL;
    }
    if (!pool.isReady()) {
      return UNREACHABLE;
    }
    return breaker.isAvoided() || isSuspect() ? AVOIDED : WELL;
  }

  int load() {
    return pool.inFlight() + pool.waiting();
  }

  NodeStatus status() {
    return new NodeStatus(
        endpoint,
        breaker.state(),
        pool.connections(),
        pool.inFlight(),
        pool.waiting(),
        breaker.overloads());
  }

  /** Takes no more calls; those that are under way may end. */
  void retire() {
    pool.retire();
  }

  void close() {
    pool.close();
  }
}
