package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Backoff;
import dev.quoin.kv.client.call.Failures;
import dev.quoin.kv.client.call.Pending;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one node. The first is made when the node is first called; from then on the
 * minimum is kept up, with growing pauses where that fails. A call takes the connection with the
 * fewest calls; it waits while one is being made or all are full, and fails at once, with what the
 * last attempt to connect failed with, while there is nothing to wait for. Calls do not wait for a
 * slow connection attempt if another node can serve them.
 */
final class Pool implements Interceptor {
  private final Endpoint endpoint;
  private final ClientTransport transport;
  private final PoolOptions options;
  private final Platform platform;
  private final NodeBreaker breaker;
  private final ClientListener listener;
  private final Backoff backoff;
  private final BooleanSupplier hasAlternative;
  private final WaitingCalls waiting;
  private final SerialTask assign = new SerialTask(this::assignWaiting);
  private final List<PooledConnection> open = new CopyOnWriteArrayList<>();
  private final AtomicBoolean watched = new AtomicBoolean();

  private int connecting;
  private int failures;
  private boolean pausing;

  /** Whether the current attempt to connect has taken longer than a ping may. */
  private boolean slow;

  private int lost;
  private @Nullable KvException lastFailure;

  /** Why nothing is called any more, or null. */
  private @Nullable KvException ended;

  Pool(
      Endpoint endpoint,
      ClientTransport transport,
      PoolOptions options,
      Platform platform,
      NodeBreaker breaker,
      ClientListener listener,
      BooleanSupplier hasAlternative) {
    this.hasAlternative = hasAlternative;
    this.endpoint = endpoint;
    this.transport = transport;
    this.options = options;
    this.platform = platform;
    this.breaker = breaker;
    this.listener = listener;
    this.backoff = new Backoff(options.firstPause(), options.longestPause(), platform.random());
    this.waiting = new WaitingCalls(platform, "a connection to " + endpoint);
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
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
   * Returns whether nothing speaks against calling this node: there is a connection, or the first
   * one is still to be made, or a call would have another one made at once.
   */
  boolean isReady() {
    if (!open.isEmpty()) {
      return true;
    }
    synchronized (this) {
      return ended == null
          && !slow
          && ((failures == 0 && lost == 0) || (connecting == 0 && !pausing));
    }
  }

  /** Ends it with all its calls. */
  void close() {
    end(KvException.notApplied(ErrorCode.CLOSED, "the client is closed"), PooledConnection::close);
  }

  /** Takes no more calls; those that are under way may end. */
  void retire() {
    end(
        KvException.notApplied(
            ErrorCode.UNAVAILABLE, endpoint + " does not belong to the cluster any more"),
        PooledConnection::retire);
  }

  private void end(KvException why, Consumer<PooledConnection> how) {
    synchronized (this) {
      ended = why;
    }
    waiting.failAll(why);
    open.forEach(how);
  }

  private @Nullable PooledConnection reserve() {
    while (true) {
      PooledConnection best = null;
      for (PooledConnection connection : open) {
        if (connection.isUsable() && (best == null || connection.inFlight() < best.inFlight())) {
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

  private void assignWaiting() {
    while (waiting.size() > 0) {
      PooledConnection connection = reserve();
      if (connection == null) {
        KvException hopeless = grow();
        if (hopeless == null) {
          return;
        }
        waiting.failAll(hopeless);
        continue;
      }
      WaitingCalls.WaitingCall first = waiting.poll();
      if (first == null) {
        connection.release();
      } else {
        first.start(connection::call);
      }
    }
  }

  /** Sees to it that there will be room for a call; returns why there will be none, or null. */
  private @Nullable KvException grow() {
    synchronized (this) {
      if (ended != null) {
        return ended;
      }
      if (connecting > 0 || open.size() >= options.maxConnections()) {
        return null;
      }
      if (pausing) {
        return open.isEmpty() ? lastFailure : null;
      }
      connecting++;
    }
    connect();
    return null;
  }

  private void keepMinimum() {
    synchronized (this) {
      if (ended != null || pausing || open.size() + connecting >= options.minConnections()) {
        return;
      }
      connecting++;
    }
    connect();
  }

  private void connect() {
    Consumer<KvException> judge = breaker.watching();
    CompletableFuture<Connection> attempt = transport.connect(endpoint, options.connectTimeout());
    Scheduler.Cancellable timer =
        attempt.isDone()
            ? () -> {}
            : platform.scheduler().schedule(() -> tookLong(attempt), options.pingTimeout());
    CompletableFuture<Connection> unused =
        attempt.whenComplete(
            (connection, failure) -> {
              timer.cancel();
              synchronized (this) {
                slow = false;
              }
              if (failure == null) {
                connected(connection);
              } else {
                connectFailed(judge, Failures.of(failure));
              }
            });
  }

  private void tookLong(CompletableFuture<Connection> attempt) {
    synchronized (this) {
      slow = !attempt.isDone();
    }
    divertIfSlow();
  }

  /** Fails the waiting calls that another node can serve, so that they are retried there. */
  private void divertIfSlow() {
    synchronized (this) {
      if (!slow) {
        return;
      }
    }
    if (open.isEmpty() && hasAlternative.getAsBoolean()) {
      waiting.fail(
          Pool::isForAnyNode,
          KvException.notApplied(
              ErrorCode.UNAVAILABLE, endpoint + " is slow to accept a connection"));
    }
  }

  private static boolean isForAnyNode(Request request) {
    RequestType type = RequestType.of(request);
    return type == RequestType.PING || type.scope() != RequestType.Scope.NODE;
  }

  private void connected(Connection connection) {
    PooledConnection pooled =
        new PooledConnection(
            connection, platform.clock(), options.callsPerConnection(), assign::run);
    boolean again;
    synchronized (this) {
      connecting--;
      again = lost > 0;
      lost -= again ? 1 : 0;
      if (ended != null) {
        pooled.close();
        return;
      }
      open.add(pooled);
    }
    waiting.goesOn();
    listener.connected(endpoint, again);
    CompletableFuture<@Nullable KvException> unused =
        connection.closed().whenComplete((broken, failure) -> lost(pooled, broken));
    if (watched.compareAndSet(false, true)) {
      watchLater();
    }
    assign.run();
    keepMinimum();
  }

  private void connectFailed(Consumer<KvException> judge, KvException failure) {
    judge.accept(failure);
    listener.connectFailed(endpoint, failure);
    pause(failure, 1);
    assign.run();
  }

  private void lost(PooledConnection connection, @Nullable KvException broken) {
    boolean byUs = connection.isRetired();
    open.remove(connection);
    connection.retire();
    listener.disconnected(endpoint, broken);
    synchronized (this) {
      lost += broken == null && byUs ? 0 : 1;
    }
    if (byUs || connection.wasHeard()) {
      synchronized (this) {
        failures = byUs ? failures : 0;
      }
      keepMinimum();
    } else {
      // Whoever takes connections and closes them unheard is not asked without a pause either.
      pause(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              endpoint
                  + " closed the connection before it answered anything"
                  + (broken == null ? "" : ": " + broken.getMessage())),
          0);
    }
    assign.run();
  }

  /** Makes no further attempt to connect for a while, after one has ended or none. */
  private void pause(KvException failure, int attempts) {
    waiting.met(failure);
    long nanos;
    synchronized (this) {
      connecting -= attempts;
      lastFailure = failure;
      failures++;
      if (pausing || ended != null) {
        return;
      }
      pausing = true;
      nanos = backoff.pauseNanos(failures);
    }
    platform.scheduler().schedule(this::resume, Duration.ofNanos(nanos));
  }

  private void resume() {
    synchronized (this) {
      pausing = false;
    }
    keepMinimum();
    assign.run();
  }

  private void watchLater() {
    platform.scheduler().schedule(this::watch, options.pingAfterCall());
  }

  /** Looks after connections on which nothing was heard for a while. */
  private void watch() {
    synchronized (this) {
      if (ended != null) {
        return;
      }
    }
    for (PooledConnection connection : List.copyOf(open)) {
      boolean idle = connection.inFlight() == 0;
      Duration pingAfter = idle ? options.pingAfter() : options.pingAfterCall();
      if (connection.silentNanos() >= Arguments.nanos(pingAfter)) {
        if (idle && open.size() > options.minConnections()) {
          open.remove(connection);
          connection.retire();
        } else {
          connection.ping(Arguments.nanos(options.pingTimeout()), breaker.watching());
        }
      }
    }
    watchLater();
  }
}
