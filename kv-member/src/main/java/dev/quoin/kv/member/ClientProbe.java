package dev.quoin.kv.member;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks in the background that a member's own client can connect and log in, which the state of
 * the node does not show. It keeps checking, because passwords and certificates change.
 * Thread-safe.
 */
final class ClientProbe {
  /** Long, because each rejected login costs a node a password hash. */
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final String LOGIN_REMEDY =
      "; give it the current credentials of a user (security.administrator.password only creates"
          + " the first user, and does not change its password)";
  private static final String TLS_REMEDY =
      "; a client transport that you pass or bind needs its own TLS options, as in"
          + " NettyOptions.builder().tls(…) or GrpcOptions.defaults().tls(…)";

  private final KvClient client;
  private final Platform platform;
  private final boolean needsOwnTls;
  private volatile @Nullable String problem = "its client has not connected yet";
  private volatile Duration interval = Duration.ZERO;
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private long checkedNanos;

  /** {@code needsOwnTls} says that the node has TLS, and the application made the transport. */
  ClientProbe(KvClient client, Platform platform, boolean needsOwnTls) {
    this.client = client;
    this.platform = platform;
    this.checkedNanos = platform.clock().nanos();
    this.needsOwnTls = needsOwnTls;
  }

  /** Returns why the client cannot make calls, as of the last check. Does not block. */
  Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /**
   * Starts a check if one is due and the node serves calls. Only for one thread. Does not block.
   */
  void checkIfDue(BooleanSupplier isServing) {
    long now = platform.clock().nanos();
    if (running.isDone() && now - checkedNanos >= interval.toNanos() && isServing.getAsBoolean()) {
      checkedNanos = now;
      running = CompletableFuture.runAsync(this::check, platform.scheduler()::executeBlocking);
    }
  }

  private void check() {
    try {
      // Unlike a ping, this needs a login. Any node answers it, without a leader.
      var _ = client.describe();
      problem = null;
      interval = INTERVAL;
    } catch (KvException e) {
      if (!e.code().isRetryable()) {
        problem = explain(e);
        interval = INTERVAL;
      } else if (problem != null) {
        // Only while the client is not known to work: overload must not make a member unready.
        problem = explain(e);
      }
    }
  }

  private String explain(KvException failure) {
    return failure.code() == ErrorCode.UNAUTHENTICATED
        ? "its client cannot log in: " + failure.getMessage() + LOGIN_REMEDY
        : "its client cannot connect: " + failure.getMessage() + (needsOwnTls ? TLS_REMEDY : "");
  }
}
