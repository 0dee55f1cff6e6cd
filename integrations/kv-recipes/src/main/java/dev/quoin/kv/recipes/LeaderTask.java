package dev.quoin.kv.recipes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Election;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs a function while this process leads an {@link Election}. Thread-safe.
 *
 * <pre>{@code
 * LeaderTask task = LeaderTask.of(kv, "collector", token -> {
 *   while (true) {
 *     collect(token);
 *     Thread.sleep(1_000);
 *   }
 * }).start();
 * }</pre>
 *
 * <p>A background thread campaigns, and calls the function once it leads. If the lease is lost, the
 * task interrupts the function, waits for it to end, and campaigns again with a new lease. If the
 * function returns or throws, the task resigns, and campaigns again after a second.
 *
 * <p>A function that was paused, or that ignores its interrupt, may still run after another process
 * has taken over. Where that would do harm, have the resource check the {@linkplain Hold#token
 * fencing token}.
 *
 * <p>The user needs the read and write permissions on the election's keys in the keyspace {@code
 * locks}. Without them, the task logs a warning and keeps trying.
 */
public final class LeaderTask implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LeaderTask.class.getName());
  private static final Duration CAMPAIGN_TIMEOUT = Duration.ofDays(1);
  private static final Duration PAUSE_AFTER_TERM = Duration.ofSeconds(1);

  /** What the leader does. */
  @FunctionalInterface
  public interface Work {
    /**
     * Works until the thread is interrupted. An exception is logged, unless it follows the
     * interrupt.
     *
     * @param token the fencing token, which is greater than that of every earlier leader
     */
    void run(long token) throws Exception;
  }

  private final Kv kv;
  private final String election;
  private final Work work;
  private final String value;
  private final Duration leaseTime;
  private final Platform platform;
  private final Pauses pauses;

  /** The lease of the current campaign or term. */
  @GuardedBy("this")
  private @Nullable Lease lease;

  /** The thread that runs the function now. */
  @GuardedBy("this")
  private @Nullable Thread leader;

  /** Completes when the latest term has ended, and its leadership has been given up. */
  @GuardedBy("this")
  private CompletableFuture<Boolean> resigned = CompletableFuture.completedFuture(true);

  private LeaderTask(Builder builder) {
    this.kv = builder.kv;
    this.election = builder.election;
    this.work = builder.work;
    this.value = builder.value;
    this.leaseTime = builder.leaseTime;
    this.platform = builder.platform;
    this.pauses = new Pauses(platform);
  }

  /**
   * Returns a builder for a task.
   *
   * @param election the name of the election, as for {@link Lease#election}
   */
  public static Builder of(Kv kv, String election, Work work) {
    return new Builder(kv, election, work);
  }

  /** Configures a task. */
  public static final class Builder {
    private final Kv kv;
    private final String election;
    private final Work work;
    private String value = "";
    private Duration leaseTime = Duration.ofSeconds(10);
    private Platform platform = Platform.system();

    private Builder(Kv kv, String election, Work work) {
      this.kv = Objects.requireNonNull(kv, "kv");
      this.election = Objects.requireNonNull(election, "election");
      this.work = Objects.requireNonNull(work, "work");
    }

    /** Sets what {@link Election#leader} reports while this process leads. Empty by default. */
    public Builder value(String text) {
      this.value = Objects.requireNonNull(text, "value");
      return this;
    }

    /** Sets how long a leader that has crashed keeps the others waiting; 10 seconds by default. */
    public Builder leaseTime(Duration time) {
      this.leaseTime = Objects.requireNonNull(time, "leaseTime");
      return this;
    }

    /** Sets the source of time and threads, such as that of a simulated cluster. */
    public Builder platform(Platform other) {
      this.platform = Objects.requireNonNull(other, "platform");
      return this;
    }

    /**
     * Starts campaigning, without waiting for the store. Close the task before the store.
     *
     * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} for an invalid name or lease time
     */
    public LeaderTask start() {
      try (Lease unusedLease = kv.lease(leaseTime)) {
        var _ = unusedLease.election(election);
      }
      LeaderTask task = new LeaderTask(this);
      platform.scheduler().executeBlocking(task::run);
      return task;
    }
  }

  private void run() {
    int failures = 0;
    while (!pauses.isClosed()) {
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      Lease next = null;
      try {
        next = kv.lease(leaseTime);
        campaign(next, ended);
        failures = 0;
      } catch (RuntimeException | OutOfMemoryError e) {
        if (next == null && e instanceof KvException known && known.code() == ErrorCode.CLOSED) {
          return;
        } else if (failures++ == 0 && !pauses.isClosed()) {
          LOG.log(
              Level.WARNING, "cannot campaign in election {0}, and keeps trying: {1}", election, e);
        }
      } finally {
        release(next);
        ended.complete(true);
      }
      if (failures == 0) {
        pauses.pause(PAUSE_AFTER_TERM);
      } else {
        pauses.afterFailures(failures);
      }
    }
  }

  private void campaign(Lease next, CompletableFuture<Boolean> ended) {
    synchronized (this) {
      if (pauses.isClosed()) {
        return;
      }
      lease = next;
    }
    next.onLost(() -> interrupt(next));
    Hold hold = next.election(election).campaign(value, CAMPAIGN_TIMEOUT);
    synchronized (this) {
      if (pauses.isClosed() || !hold.isValid()) {
        return;
      }
      leader = Thread.currentThread();
      resigned = ended;
    }
    try {
      work.run(hold.token());
    } catch (Exception | Error e) {
      if (hold.isValid() && !pauses.isClosed()) {
        LOG.log(Level.WARNING, "the leader of election " + election + " failed, and resigns", e);
      }
    } finally {
      synchronized (this) {
        leader = null;
      }
      var _ = Thread.interrupted();
    }
  }

  private synchronized void interrupt(Lease lost) {
    if (leader != null && lost.equals(lease)) {
      leader.interrupt();
    }
  }

  private void release(@Nullable Lease ended) {
    try {
      if (ended != null) {
        ended.close();
      }
    } catch (KvException e) {
      LOG.log(
          Level.DEBUG, "cannot resign from election " + election + "; the lease will expire", e);
    }
  }

  /**
   * Stops campaigning. If this process leads, interrupts the function, waits for it to end, and
   * resigns. The function itself may call this, and then does not wait. An interrupt of the caller
   * ends its wait, and stays set.
   */
  @Override
  public void close() {
    Lease waiting;
    CompletableFuture<Boolean> term;
    synchronized (this) {
      pauses.close();
      waiting = resigned.isDone() ? lease : null;
      term = resigned;
      if (leader != null) {
        leader.interrupt();
        if (leader.equals(Thread.currentThread())) {
          return;
        }
      }
    }
    release(waiting);
    try {
      platform.scheduler().await(term);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
