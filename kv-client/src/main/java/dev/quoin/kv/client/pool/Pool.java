package dev.quoin.kv.client.pool;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Renewals;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.WaitingCalls;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection pool of one node. The first call opens the first connection. From then on the pool
 * maintains the minimum size, backing off when connecting fails.
 *
 * <p>A call uses the connection with the fewest in-flight calls. It waits while a connection is
 * being opened or all connections are full. If the pool is empty and backing off, the call fails
 * immediately with the last connection failure. Calls do not wait for a slow connection attempt if
 * another node can serve them.
 *
 * <p>A connection delivers in order, so one large call delays all that follow it. If no connection
 * is idle, {@link Renewals} therefore get one of their own, which does not count toward the
 * maximum.
 *
 * <p>The pool also feeds the node's circuit breaker; see {@link #unanswered}.
 */
final class Pool implements Interceptor {
  private static final System.Logger LOG = System.getLogger(Pool.class.getName());

  private final Endpoint endpoint;
  private final ClientTransport transport;
  private final PoolOptions options;
  private final Platform platform;
  private final NodeBreaker breaker;
  private final ClientListener listener;
  private final Backoff backoff;
  private final BooleanSupplier hasAlternative;
  private final boolean retries;
  private final WaitingCalls waiting;
  private final SerialTask assign = new SerialTask(this::assignWaiting);
  private final List<PooledConnection> open = new CopyOnWriteArrayList<>();
  private final AtomicBoolean healthCheckStarted = new AtomicBoolean();

  /** The renewals that wait while their connection is being opened. */
  private final WaitingCalls renewals;

  /** The open connection that only renewals use. It becomes a shared one if no other is left. */
  private volatile @Nullable PooledConnection forRenewals;

  /** How long the latest response took, unless it was that of a long poll. */
  private volatile long responseNanos;

  @GuardedBy("this")
  private boolean isConnectingForRenewals;

  @GuardedBy("this")
  private int connecting;

  @GuardedBy("this")
  private int failures;

  @GuardedBy("this")
  private boolean backingOff;

  /** Whether the current connection attempt has taken longer than the ping timeout. */
  @GuardedBy("this")
  private boolean slow;

  @GuardedBy("this")
  private int lost;

  /** The cause that was last logged for an unusable node; null once a connection succeeds. */
  @GuardedBy("this")
  private @Nullable String loggedCause;

  /** The reason for the last backoff; null once a connection succeeds. */
  @GuardedBy("this")
  private @Nullable KvException lastFailure;

  /** The failure for new calls once the pool is closed or retired; null until then. */
  @GuardedBy("this")
  private @Nullable KvException terminalFailure;

  Pool(
      Endpoint endpoint,
      ClientTransport transport,
      PoolOptions options,
      Platform platform,
      NodeBreaker breaker,
      ClientListener listener,
      BooleanSupplier hasAlternative,
      boolean retries) {
    this.retries = retries;
    this.hasAlternative = hasAlternative;
    this.endpoint = endpoint;
    this.transport = transport;
    this.options = options;
    this.platform = platform;
    this.breaker = breaker;
    this.listener = listener;
    this.backoff = new Backoff(options.firstPause(), options.longestPause(), platform.random());
    this.waiting = new WaitingCalls(platform, "a connection to " + endpoint);
    this.renewals = new WaitingCalls(platform, "a connection to " + endpoint);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    if (!Renewals.isRenewal(request) || !isBusy()) {
      return callShared(context, request, reply);
    }
    PooledConnection own = forRenewals;
    if (own != null && own.isUsable()) {
      return callRenewal(context, request, reply);
    }
    Pending pending = renewals.add(context, request, reply);
    connectForRenewals();
    return pending;
  }

  private boolean isBusy() {
    return !open.isEmpty()
        && open.stream().noneMatch(each -> isShared(each) && each.inFlight() == 0);
  }

  private boolean isShared(PooledConnection connection) {
    return connection != forRenewals;
  }

  private void connectForRenewals() {
    boolean connects;
    synchronized (this) {
      if (isConnectingForRenewals && !slow) {
        return;
      }
      PooledConnection own = forRenewals;
      connects =
          !isConnectingForRenewals
              && !backingOff
              && terminalFailure == null
              && (own == null || !own.isUsable());
      if (connects) {
        isConnectingForRenewals = true;
        connecting++;
      }
    }
    if (connects) {
      connect(true);
    } else {
      renewals.startAll(this::callRenewal);
    }
  }

  /** Falls back to the shared connections, because the node may accept no further one. */
  private Pending callRenewal(RequestContext context, Request request, Reply reply) {
    PooledConnection own = forRenewals;
    return own != null && own.tryReserve()
        ? own.call(context, request, reply)
        : callShared(context, request, reply);
  }

  private Pending callShared(RequestContext context, Request request, Reply reply) {
    PooledConnection connection = waiting.size() == 0 ? reserve() : null;
    if (connection != null) {
      return connection.call(context, request, reply);
    }
    Pending pending = waiting.add(context, request, reply);
    assign.run();
    divertIfSlow();
    return pending;
  }

  int connections() {
    return open.size();
  }

  int inFlight() {
    return open.stream().mapToInt(PooledConnection::inFlight).sum();
  }

  int waiting() {
    return waiting.size();
  }

  /**
   * Returns whether the node is worth calling: a connection is open, or connecting has not failed
   * yet, or a call would start a new connection attempt immediately.
   */
  boolean isReady() {
    if (!open.isEmpty()) {
      return true;
    }
    synchronized (this) {
      return terminalFailure == null
          && !slow
          && ((failures == 0 && lost == 0) || (connecting == 0 && !backingOff));
    }
  }

  /** Returns whether connecting last failed in a way that trying again is unlikely to change. */
  synchronized boolean isUnusable() {
    return open.isEmpty() && lastFailure != null && !lastFailure.code().isRetryable();
  }

  /** Returns whether a node that has stopped responding can cause a failure with this code. */
  static boolean mayBeSilence(ErrorCode code) {
    return code == ErrorCode.UNAVAILABLE || code == ErrorCode.DEADLINE_EXCEEDED;
  }

  /** Records a response to a call or ping, which may be an error. */
  void answered(PooledConnection source) {
    // The last responses of a node that is shutting down do not mean that it has returned.
    if (breaker.outage() != null && source.isUsable()) {
      breaker.recordReached();
    }
    breaker.recordResponse();
  }

  /**
   * Judges a call, ping or connection attempt whose failure {@linkplain #mayBeSilence may be
   * silence}. The failure itself proves nothing, because a healthy node also lets a slow call time
   * out, and reports a shard without a majority as unavailable. So it counts against the node only
   * if no connection is left, or if the node then ignores a ping and sends nothing else.
   *
   * @param used the connection on which the failure occurred, or null if it is gone
   * @param waitedNanos for how long a ping or connection attempt got no response, or 0
   */
  void unanswered(@Nullable PooledConnection used, KvException failure, long waitedNanos) {
    PooledConnection witness = used == null ? anyUsable() : used;
    if (witness == null) {
      recordLoss(failure, waitedNanos);
      return;
    }
    Runnable judge =
        () -> {
          if (witness.pingAgeNanos() >= silenceNanos()
              && open.stream().allMatch(each -> each.silentNanos() >= silenceNanos())) {
            breaker.recordSilence(failure);
          }
        };
    long remaining = silenceNanos() - witness.pingAgeNanos();
    ping(witness);
    if (remaining <= 0) {
      judge.run();
    } else {
      platform.scheduler().schedule(judge, Duration.ofNanos(remaining));
    }
  }

  private void recordLoss(KvException failure, long silentNanos) {
    synchronized (this) {
      if (terminalFailure != null) {
        return;
      }
    }
    breaker.recordLoss(failure, silentNanos);
  }

  /** Returns for how long a pinged node must send nothing to be considered silent. */
  long silenceNanos() {
    return Math.max(1, Arguments.nanos(options.pingTimeout()) / 4);
  }

  /** Pings a node that is lost or due for probes, so that recovery depends on no call. */
  void probe() {
    boolean isHealthy = breaker.state() == BreakerState.CLOSED && breaker.outage() == null;
    PooledConnection connection = isHealthy ? null : anyUsable();
    if (connection != null && breaker.advance() != BreakerState.OPEN) {
      ping(connection);
    }
  }

  private @Nullable PooledConnection anyUsable() {
    return open.stream().filter(PooledConnection::isUsable).findFirst().orElse(null);
  }

  private void ping(PooledConnection connection) {
    connection.ping(Arguments.nanos(options.pingTimeout()));
  }

  /** Closes all connections and fails their calls. */
  void close() {
    end(KvException.notApplied(ErrorCode.CLOSED, "the client is closed"), PooledConnection::close);
  }

  /** Stops accepting calls and lets in-flight calls complete. */
  void retire() {
    end(
        KvException.notApplied(
            ErrorCode.UNAVAILABLE, endpoint + " is no longer a member of the cluster"),
        PooledConnection::retire);
  }

  private void end(KvException reason, Consumer<PooledConnection> action) {
    synchronized (this) {
      terminalFailure = reason;
    }
    waiting.failAll(reason);
    renewals.failAll(reason);
    open.forEach(action);
    breaker.close();
  }

  /**
   * Replaces all connections after the node has rejected the credentials of one, because the others
   * probably have the same. Does nothing if that connection is already being replaced.
   */
  void renew(PooledConnection rejected) {
    List<PooledConnection> outdated;
    synchronized (this) {
      outdated = rejected.isStale() ? List.of() : List.copyOf(open);
      outdated.forEach(PooledConnection::markStale);
    }
    outdated.forEach(PooledConnection::retire);
  }

  private @Nullable PooledConnection reserve() {
    while (true) {
      PooledConnection best = null;
      for (PooledConnection connection : open) {
        if (isShared(connection)
            && connection.isUsable()
            && (best == null || connection.inFlight() < best.inFlight())) {
          best = connection;
        }
      }
      if (best == null || best.inFlight() >= options.callsPerConnection()) {
        return null;
      }
      if (best.tryReserve()) {
        return best;
      }
    }
  }

  /** A call that starts to wait after this check looks for a slot itself. */
  void slotFreed() {
    if (waiting.size() > 0) {
      assign.run();
    }
  }

  private void assignWaiting() {
    while (waiting.size() > 0) {
      PooledConnection connection = reserve();
      if (connection == null) {
        KvException rejection = grow();
        if (rejection == null) {
          return;
        }
        waiting.failAll(forCalls(rejection));
        continue;
      }
      if (!waiting.startInTime(responseNanos, connection::call)) {
        connection.release();
      }
    }
  }

  /** Records how long a call has taken from its sending to its response. */
  void recordResponseTime(long nanos) {
    responseNanos = nanos;
  }

  /** Marks the failure of an unusable node, so that it ends no call that another could serve. */
  private KvException forCalls(KvException rejection) {
    return rejection.code().isRetryable() || rejection.code() == ErrorCode.CLOSED
        ? rejection
        : new UnusableNodeException(rejection, hasAlternative.getAsBoolean());
  }

  /**
   * Opens another connection if allowed. Returns the failure for the waiting calls if they have
   * nothing to wait for, otherwise null.
   */
  private @Nullable KvException grow() {
    synchronized (this) {
      if (terminalFailure != null) {
        return terminalFailure;
      }
      // A connection whose login has ended takes no new calls, but may drain for long.
      if (connecting > 0
          || open.stream().filter(each -> isShared(each) && !each.isStale()).count()
              >= options.maxConnections()) {
        return null;
      }
      if (backingOff) {
        return open.isEmpty() ? lastFailure : null;
      }
      connecting++;
    }
    connect(false);
    return null;
  }

  private void keepMinimum() {
    // Calls to a lost node may fail at once, so they would never reconnect.
    int minimum = Math.max(options.minConnections(), breaker.outage() == null ? 0 : 1);
    synchronized (this) {
      if (terminalFailure != null || backingOff || open.size() + connecting >= minimum) {
        return;
      }
      connecting++;
    }
    connect(false);
  }

  private void connect(boolean isForRenewals) {
    long startNanos = platform.clock().nanos();
    // Composing turns anything that the transport throws into a failed attempt.
    CompletableFuture<Connection> attempt =
        CompletableFuture.completedFuture(endpoint)
            .thenCompose(node -> transport.connect(node, options.connectTimeout()));
    Scheduler.Cancellable timer =
        attempt.isDone()
            ? () -> {}
            : platform.scheduler().schedule(() -> markSlow(attempt), options.pingTimeout());
    var _ =
        attempt.whenComplete((connection, failure) -> {
          timer.cancel();
          synchronized (this) {
            slow = false;
          }
          if (failure == null) {
            connected(connection, isForRenewals);
          } else {
            connectFailed(asKvException(failure), platform.clock().nanos() - startNanos);
          }
          if (isForRenewals) {
            synchronized (this) {
              isConnectingForRenewals = false;
            }
            renewals.startAll(this::callRenewal);
          }
        });
  }

  private static KvException asKvException(Throwable thrown) {
    Throwable cause = Futures.unwrap(thrown);
    return cause instanceof KvException failure
        ? failure
        : KvException.notApplied(
            ErrorCode.INTERNAL, "the transport failed unexpectedly: " + cause, cause);
  }

  private void markSlow(CompletableFuture<Connection> attempt) {
    synchronized (this) {
      slow = !attempt.isDone();
    }
    renewals.startAll(this::callRenewal);
    divertIfSlow();
  }

  /** If connecting is slow, fails the waiting calls that can be retried on another node. */
  private void divertIfSlow() {
    synchronized (this) {
      if (!slow) {
        return;
      }
    }
    if (retries && open.isEmpty() && hasAlternative.getAsBoolean()) {
      waiting.fail(
          Pool::isForAnyNode,
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, endpoint + " is slow to accept a connection"));
    }
  }

  private static boolean isForAnyNode(Request request) {
    RequestType type = request.type();
    return type == RequestType.PING || type.scope() != RequestType.Scope.NODE;
  }

  private void connected(Connection connection, boolean isForRenewals) {
    PooledConnection pooled =
        new PooledConnection(connection, platform.clock(), options.callsPerConnection(), this);
    boolean again;
    synchronized (this) {
      connecting--;
      again = lost > 0;
      lost -= again ? 1 : 0;
      if (terminalFailure != null) {
        pooled.close();
        return;
      }
      if (isForRenewals && !open.isEmpty()) {
        forRenewals = pooled;
      }
      open.add(pooled);
      lastFailure = null;
      loggedCause = null;
    }
    waiting.clearFailures();
    listener.connected(endpoint, again);
    var _ = connection.closed().whenComplete((broken, failure) -> lost(pooled, broken));
    if (healthCheckStarted.compareAndSet(false, true)) {
      scheduleHealthCheck();
    }
    probe();
    assign.run();
    keepMinimum();
  }

  private void connectFailed(KvException failure, long waitedNanos) {
    if (mayBeSilence(failure.code())) {
      unanswered(null, failure, waitedNanos);
    } else if (failure.code() != ErrorCode.CLOSED) {
      // A node that rejects the handshake is there, and callers must see its reason.
      breaker.recordReached();
    }
    listener.connectFailed(endpoint, failure);
    backOff(failure, 1);
    if (isUnusable() && hasAlternative.getAsBoolean()) {
      logOnce(failure);
    }
    assign.run();
  }

  /** Logs a failure that the application would not see, because other nodes serve its calls. */
  private void logOnce(KvException failure) {
    synchronized (this) {
      if (terminalFailure != null || Objects.equals(loggedCause, failure.getMessage())) {
        return;
      }
      loggedCause = failure.getMessage();
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "cannot use {0}, trying other nodes: {1}",
        endpoint,
        failure.getMessage());
  }

  private void lost(PooledConnection connection, @Nullable KvException broken) {
    boolean byClient = connection.isRetired();
    open.remove(connection);
    if (open.size() <= 1) {
      forRenewals = null;
    }
    connection.retire();
    listener.disconnected(endpoint, broken);
    synchronized (this) {
      lost += broken == null && byClient ? 0 : 1;
    }
    if (byClient || connection.hasResponded()) {
      synchronized (this) {
        failures = byClient ? failures : 0;
      }
      keepMinimum();
    } else {
      // Also back off from a node that accepts connections and closes them without responding.
      backOff(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              endpoint
                  + " closed the connection before sending any response"
                  + (broken == null ? "" : ": " + broken.getMessage())),
          0);
    }
    assign.run();
  }

  /**
   * Suspends connection attempts for the backoff delay.
   *
   * @param attempts 1 if a connection attempt has just failed, 0 if an open connection was lost
   */
  private void backOff(KvException failure, int attempts) {
    waiting.recordFailure(failure);
    long nanos;
    synchronized (this) {
      connecting -= attempts;
      lastFailure = failure;
      failures++;
      if (backingOff || terminalFailure != null) {
        return;
      }
      backingOff = true;
      nanos = backoff.pauseNanos(failures);
    }
    platform.scheduler().schedule(this::resume, Duration.ofNanos(nanos));
  }

  private void resume() {
    synchronized (this) {
      backingOff = false;
    }
    keepMinimum();
    assign.run();
  }

  /** Returns how long a connection with in-flight calls may be silent before it is pinged. */
  private Duration pingAfterWhenBusy() {
    return options.pingAfter().dividedBy(40);
  }

  private void scheduleHealthCheck() {
    platform.scheduler().schedule(this::checkHealth, pingAfterWhenBusy());
  }

  /** Pings connections that have been silent too long, and closes idle ones above the minimum. */
  private void checkHealth() {
    synchronized (this) {
      if (terminalFailure != null) {
        return;
      }
    }
    for (PooledConnection connection : List.copyOf(open)) {
      boolean idle = connection.inFlight() == 0;
      Duration pingAfter = idle ? options.pingAfter() : pingAfterWhenBusy();
      if (connection.unansweredNanos() >= Arguments.nanos(pingAfter)) {
        if (idle && open.size() > options.minConnections()) {
          open.remove(connection);
          connection.retire();
        } else {
          ping(connection);
        }
      }
    }
    probe();
    scheduleHealthCheck();
  }
}
