package dev.quoin.kv.client.pool;

import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.batching.Batcher;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.session.ReadTokens;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One node. A call passes through the optional batcher, the circuit breaker and the pool. */
public final class Node implements Interceptor {
  private static final int HEALTHY = 0;
  private static final int AVOIDED = 1;
  private static final int UNREACHABLE = 2;
  private static final int BREAKER_OPEN = 3;

  /** Long enough for a ping or connection attempt to show whether a slow node is down. */
  private static final long SUSPECT_NANOS = Duration.ofSeconds(2).toNanos();

  private final Endpoint endpoint;
  private final NodeBreaker breaker;
  private final Pool pool;
  private final ReadTokens tokens;
  private final Interceptor head;
  private final Clock clock;
  private volatile long suspectUntilNanos;

  /**
   * Creates a node without connecting to it.
   *
   * @param batching the batching options, or null to disable batching
   * @param tokens records the log positions reported in responses
   * @param hasAlternative whether a call that fails here would be retried on another node
   */
  public Node(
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
    this.head = batching == null ? this::send : new Batcher(this::send, batching, platform);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    return head.call(context, request, reply);
  }

  private Pending send(RequestContext context, Request request, Reply reply) {
    if (!breaker.tryEnter()) {
      reply.failed(breaker.refusal());
      return Pending.ENDED;
    }
    Reply unpacked = context.readToken() == null ? reply : tokens.unwrapping(request, reply);
    return pool.call(context, request, breaker.recording(unpacked));
  }

  /** Sends a call that bypasses the batcher and the circuit breaker. */
  public Pending callBypassingBreaker(RequestContext context, Request request, Reply reply) {
    return pool.call(context, request, reply);
  }

  /** Marks the node as suspect because it was so slow to respond that another node was tried. */
  public void avoid() {
    suspectUntilNanos = clock.nanos() + SUSPECT_NANOS;
  }

  /** Returns whether the node may be unreachable, regardless of its circuit breaker. */
  boolean isSuspect() {
    return !pool.isReady() || suspectUntilNanos - clock.nanos() > 0;
  }

  /** Returns whether the breaker is open or the pool cannot connect. */
  public boolean isUnavailable() {
    return breaker.isRejecting() || !pool.isReady();
  }

  /** Returns the node's rank for load balancing. Lower is better. */
  int rank() {
    if (breaker.isRejecting()) {
      return BREAKER_OPEN;
    }
    if (!pool.isReady()) {
      return UNREACHABLE;
    }
    return breaker.isAvoided() || isSuspect() ? AVOIDED : HEALTHY;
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

  /** Stops accepting calls and lets in-flight calls complete. */
  void retire() {
    pool.retire();
  }

  void close() {
    pool.close();
  }
}
