package dev.quoin.kv.member;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.status.HeapExhaustion;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns a member's node, and restarts it from its directory after an error that is not the disk's.
 * Thread-safe.
 *
 * <p>It polls on a thread of its own, because a callback or a timer can be lost while the heap is
 * full. For the same reason a node can be left stuck without having failed, so one that is sick for
 * a while just after the heap has run out is restarted too.
 */
final class NodeSupervisor {
  private static final System.Logger LOG = System.getLogger(KvMember.class.getName());

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long FIRST_BACKOFF_NANOS = Duration.ofMillis(100).toNanos();
  private static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(10).toNanos();

  /** A node that has run this long resets the backoff. */
  private static final long STABLE_NANOS = Duration.ofSeconds(5).toNanos();

  /** The attempts after which a node that does not start counts as failed: about two minutes. */
  private static final int MAX_ATTEMPTS = 18;

  private static final long SUSPECT_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long SICK_NANOS = Duration.ofSeconds(5).toNanos();

  /** How long to wait for a broken node to stop. It may be waiting for a lost task. */
  private static final Duration BROKEN_STOP = Duration.ofSeconds(10);

  /** How long that node waits for its requests, some of which may never complete. */
  private static final Duration BROKEN_DRAIN = Duration.ofSeconds(2);

  private final Supplier<Node> starter;
  private final Platform platform;

  /** Held while a node starts, so that none starts after {@link #close}. */
  private final Object starting = new Object();

  private volatile Node node;
  private volatile @Nullable KvException restartingAfter;
  private volatile @Nullable KvException failure;
  private volatile @Nullable Thread thread;
  private volatile boolean isClosed;
  private volatile long suspectUntilNanos;

  // Confined to the thread.
  private final HeapExhaustion exhaustion = new HeapExhaustion();
  private long startedNanos;
  private long healthyNanos;
  private long backoffNanos = FIRST_BACKOFF_NANOS;

  /** Starts the first node, or throws. */
  NodeSupervisor(Supplier<Node> starter) {
    this.starter = starter;
    this.node = starter.get();
    this.platform = node.platform();
    this.startedNanos = platform.clock().nanos();
    this.suspectUntilNanos = startedNanos;
  }

  /** Starts watching the node. {@code observer} runs on each poll. */
  void start(Runnable observer) {
    Threads.system().start("quoin-member-" + node.name(), () -> run(observer));
  }

  /** Returns the latest node, which may have stopped. */
  Node node() {
    return node;
  }

  /** Returns why the node has stopped for good, or null. */
  @Nullable KvException failure() {
    KvException stopped = restartingAfter == null ? node.deviceFailure().getNow(null) : null;
    return stopped != null && !isTransient(stopped) ? stopped : failure;
  }

  /** Returns why the node is being restarted, or null. */
  @Nullable KvException restartingAfter() {
    KvException cause = restartingAfter;
    return cause != null ? cause : node.deviceFailure().getNow(null);
  }

  /** A failed sync must not be followed by a restart, which could read what the disk has lost. */
  private static boolean isTransient(Throwable error) {
    return !Futures.hasCause(error, IOException.class)
        && (Futures.hasCause(error, Error.class)
            || (error instanceof KvException known && known.code() == ErrorCode.INTERNAL));
  }

  private void run(Runnable observer) {
    thread = Thread.currentThread();
    while (!isClosed) {
      try {
        observer.run();
        check(observer);
      } catch (OutOfMemoryError e) {
        // The next poll tries again.
      } catch (RuntimeException | Error e) {
        LOG.log(System.Logger.Level.WARNING, "cannot check the node of member " + node.name(), e);
      }
      pause(POLL_NANOS);
    }
  }

  private void check(Runnable observer) {
    if (isClosed) {
      return;
    }
    KvException fatal = failure();
    if (fatal != null) {
      if (failure == null) {
        giveUp(fatal);
      }
      return;
    }
    KvException cause = restartingAfter();
    if (cause == null && isStuck()) {
      cause =
          KvException.notApplied(
              ErrorCode.INTERNAL, "its node has made no progress since the heap ran out");
    }
    if (cause != null) {
      restartingAfter = cause;
      HeapExhaustion.awaitRoom();
      observer.run();
      LOG.log(
          System.Logger.Level.WARNING,
          "member {0} restarts its node: {1}",
          node.name(),
          cause.getMessage());
      restart();
    }
  }

  private boolean isStuck() {
    long now = platform.clock().nanos();
    if (exhaustion.hasOccurred()) {
      healthyNanos = isSuspect() ? healthyNanos : now;
      suspectUntilNanos = now + SUSPECT_NANOS;
    }
    if (!isSuspect()) {
      return false;
    }
    Cluster cluster = Objects.requireNonNull(node.cluster());
    if (node.isReady()
        && cluster.replicaHealth().values().stream().noneMatch(NodeSupervisor::isStopped)) {
      healthyNanos = now;
    }
    return now - healthyNanos >= SICK_NANOS;
  }

  private static boolean isStopped(ReplicaHealth health) {
    return health == ReplicaHealth.STALLED || health == ReplicaHealth.CATCHING_UP;
  }

  private boolean isSuspect() {
    return platform.clock().nanos() - suspectUntilNanos < 0;
  }

  private void restart() {
    if (platform.clock().nanos() - startedNanos >= STABLE_NANOS) {
      backoffNanos = FIRST_BACKOFF_NANOS;
    }
    try {
      stopBroken();
    } catch (KvException e) {
      if (!isTransient(e)) {
        giveUp(e);
        return;
      }
    }
    for (int attempt = 1; ; attempt++) {
      pause(backoffNanos);
      backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
      HeapExhaustion.awaitRoom();
      synchronized (starting) {
        if (isClosed || tryStart(attempt)) {
          return;
        }
      }
    }
  }

  /** Returns false if another attempt should follow. */
  private boolean tryStart(int attempt) {
    KvException disk = Objects.requireNonNull(node.cluster()).diskFailure();
    if (disk != null) {
      giveUp(disk);
      return true;
    }
    // The new node owes nothing to an earlier lack of memory.
    var _ = exhaustion.hasOccurred();
    try {
      node = starter.get();
    } catch (RuntimeException | Error e) {
      KvException why = Failure.of(e);
      // The old node may still hold the directory or a port.
      if (attempt < MAX_ATTEMPTS && (isTransient(why) || why.code() == ErrorCode.IN_USE)) {
        restartingAfter = why;
        return false;
      }
      giveUp(why);
      return true;
    }
    startedNanos = platform.clock().nanos();
    suspectUntilNanos = startedNanos;
    restartingAfter = null;
    return true;
  }

  private void giveUp(KvException why) {
    failure = why;
    LOG.log(
        System.Logger.Level.ERROR,
        "member {0} has stopped, and the application must be restarted: {1}",
        node.name(),
        why.getMessage());
  }

  /** Returns early once closed. */
  private void pause(long nanos) {
    if (!isClosed) {
      LockSupport.parkNanos(nanos);
    }
  }

  /** Closes the node on another thread, and waits for that at most {@link #BROKEN_STOP}. */
  private void stopBroken() {
    Node broken = node;
    CompletableFuture<Void> stopped =
        CompletableFuture.runAsync(() -> broken.stop(BROKEN_DRAIN), platform.scheduler()::execute);
    Scheduler.Cancellable timer =
        platform
            .scheduler()
            .schedule(
                () -> {
                  if (stopped.complete(null)) {
                    LOG.log(
                        System.Logger.Level.WARNING,
                        "the node of member {0} has not stopped in time",
                        node.name());
                  }
                },
                BROKEN_STOP);
    try {
      stopped.join();
    } catch (CompletionException e) {
      throw Failure.of(e);
    } finally {
      timer.cancel();
    }
  }

  /**
   * Ends the watch and stops the node. Blocks, but not for the watching thread, which may be in a
   * listener that has called {@link System#exit}.
   */
  void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    synchronized (starting) {
      stopLatest();
    }
  }

  private void stopLatest() {
    if (isSuspect() || restartingAfter() != null) {
      stopBroken();
    } else {
      node.close();
    }
  }
}
