package dev.quoin.kv.client.pool;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.call.ForwardingReply;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Outage;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One node. A call passes through the circuit breaker and the pool. */
public final class Node implements Interceptor {
  private static final int HEALTHY = 0;
  private static final int AVOIDED = 1;
  private static final int UNREACHABLE = 2;
  private static final int BREAKER_OPEN = 3;

  /** Long enough for a ping or connection attempt to show whether a slow node is down. */
  private static final long SUSPECT_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long other nodes are preferred after this node was overloaded. */
  private static final long AVOID_AFTER_OVERLOAD_NANOS = Duration.ofMillis(200).toNanos();

  /** How long to prefer other nodes after a failed call, as this one may be partitioned. */
  private static final long AVOID_AFTER_FAILURE_NANOS = Duration.ofSeconds(2).toNanos();

  private final Endpoint endpoint;
  private final NodeBreaker breaker;
  private final Pool pool;
  private final ReadTokens tokens;

  private final Clock clock;
  private final int probes;
  private final AtomicLong overloads = new AtomicLong();
  private volatile long suspectUntilNanos;
  private volatile long avoidedUntilNanos;

  /**
   * Creates a node without connecting to it.
   *
   * @param tokens records the log positions reported in responses
   * @param hasAlternative whether any node is worth trying
   * @param retries whether the client retries failed calls
   */
  public Node(
      Endpoint endpoint,
      ClientTransport transport,
      PoolOptions pool,
      Breakers breakers,
      Platform platform,
      ReadTokens tokens,
      ClientListener listener,
      BooleanSupplier hasAlternative,
      boolean retries) {
    this.endpoint = endpoint;
    this.breaker = new NodeBreaker(endpoint, breakers, platform.clock(), listener);
    this.pool =
        new Pool(
            endpoint, transport, pool, platform, this.breaker, listener, hasAlternative, retries);
    this.probes = breakers.options.probes();
    this.tokens = tokens;
    this.clock = platform.clock();
    this.suspectUntilNanos = clock.nanos();
    this.avoidedUntilNanos = suspectUntilNanos;
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {

    Reply unpacked =
        context.readToken() == null ? reply : tokens.unwrapping(context, request, reply);
    return callPlain(context, request, new AvoidingReply(unpacked));
  }

  /** Sends a call that has no read token at once, and reports {@link Reply#sent}. */
  public Pending callPlain(RequestContext context, Request request, Reply reply) {
    if (breaker.advance() != BreakerState.CLOSED) {
      pool.probe();
      if (isRejecting()) {
        reply.failed(breaker.refusal());
        return Pending.ENDED;
      }
    }
    return pool.call(context, request, reply);
  }

  /** Returns whether the breaker is open, or on trial with as many calls as it allows. */
  private boolean isRejecting() {
    return breaker.state() != BreakerState.CLOSED && (breaker.isRejecting() || load() >= probes);
  }

  /** Marks the node as suspect because it was so slow to respond that another node was tried. */
  public void avoid() {
    suspectUntilNanos = clock.nanos() + SUSPECT_NANOS;
  }

  /** Returns whether the node may be unreachable, regardless of its circuit breaker. */
  boolean isSuspect() {
    return !pool.isReady() || suspectUntilNanos - clock.nanos() > 0;
  }

  /** Returns the outage of a node that has not responded since it was last silent, or null. */
  public @Nullable Outage outage() {
    return breaker.outage();
  }

  NodeBreaker breaker() {
    return breaker;
  }

  /** Returns whether the breaker is open or the pool cannot connect. */
  public boolean isUnavailable() {
    return isRejecting() || !pool.isReady();
  }

  /** Returns whether a call that another node cannot take is worth trying here. */
  boolean isAlternative() {
    return !isUnavailable() && !pool.isUnusable();
  }

  /** Returns the node's rank for load balancing. Lower is better. */
  int rank() {
    if (isRejecting()) {
      return BREAKER_OPEN;
    }
    if (!pool.isReady()) {
      return UNREACHABLE;
    }
    return avoidedUntilNanos - clock.nanos() > 0 || isSuspect() ? AVOIDED : HEALTHY;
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
        overloads.get());
  }

  /** Stops accepting calls and lets in-flight calls complete. */
  void retire() {
    pool.retire();
  }

  void close() {
    pool.close();
  }

  /** Lowers the node's rank after a failed call. Unlike the breaker, this never rejects a call. */
  private final class AvoidingReply extends ForwardingReply {
    private volatile boolean sent;

    AvoidingReply(Reply reply) {
      super(reply);
    }

    @Override
    public void sent() {
      sent = true;
    }

    @Override
    public void failed(KvException failure) {
      ErrorCode code = failure.code();
      if (sent && code == ErrorCode.OVERLOADED) {
        overloads.incrementAndGet();
        avoidedUntilNanos = clock.nanos() + AVOID_AFTER_OVERLOAD_NANOS;
      } else if (sent && Pool.mayBeSilence(code)) {
        avoidedUntilNanos = clock.nanos() + AVOID_AFTER_FAILURE_NANOS;
      }
      super.failed(failure);
    }
  }
}
