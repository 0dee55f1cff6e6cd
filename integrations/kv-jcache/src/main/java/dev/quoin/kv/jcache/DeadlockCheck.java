package dev.quoin.kv.jcache;

import dev.quoin.kv.spi.runtime.Clock;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether another thread waits for a lock that the calling thread holds. One instance
 * serves the repeated checks of one wait.
 *
 * <p>The answer is exact, except for a virtual thread that is blocked on a monitor: the JVM reports
 * neither that monitor nor its owner. Such a thread counts as waiting for the caller once it has
 * been blocked for a second, unless another listener is running, which may well be the owner.
 */
final class DeadlockCheck {
  private static final long MAX_BLOCKED_NANOS = Duration.ofSeconds(1).toNanos();

  /** Where a writer enters the monitor of the queues, which the caller releases while it waits. */
  private static final Set<String> QUEUE_FRAMES =
      Set.of(KeyQueues.class.getName(), Object.class.getName());

  private final Clock clock;
  private final BooleanSupplier isAnyListenerRunning;

  /** The virtual thread that was blocked at each check since {@link #sinceNanos}. */
  private @Nullable Thread blocked;

  private long sinceNanos;

  DeadlockCheck(Clock clock, BooleanSupplier isAnyListenerRunning) {
    this.clock = clock;
    this.isAnyListenerRunning = isAnyListenerRunning;
  }

  boolean waitsForCaller(@Nullable Thread thread) {
    if (thread != null && thread.isVirtual() && thread.getState() == Thread.State.BLOCKED) {
      return staysBlocked(thread);
    }
    blocked = null;
    return thread != null
        && (isHeldByCaller(LockSupport.getBlocker(thread)) || waitsForMonitorOfCaller(thread));
  }

  private boolean staysBlocked(Thread thread) {
    long now = clock.nanos();
    if (thread.equals(blocked) && now - sinceNanos < MAX_BLOCKED_NANOS) {
      return false;
    }
    boolean isOverdue = thread.equals(blocked);
    blocked = thread;
    sinceNanos = now;
    if (!isOverdue || isAnyListenerRunning.getAsBoolean()) {
      return false;
    }
    StackTraceElement[] stack = thread.getStackTrace();
    return stack.length > 0 && !QUEUE_FRAMES.contains(stack[0].getClassName());
  }

  /** Only the thread that holds a lock of {@code java.util.concurrent} may query its conditions. */
  private static boolean isHeldByCaller(@Nullable Object blocker) {
    try {
      return switch (blocker) {
        case AbstractQueuedSynchronizer lock -> !lock.hasWaiters(lock.new ConditionObject());
        case AbstractQueuedLongSynchronizer lock -> !lock.hasWaiters(lock.new ConditionObject());
        case null, default -> false;
      };
    } catch (IllegalMonitorStateException | UnsupportedOperationException e) {
      return false; // another thread holds it, or it has no owner, like a semaphore
    }
  }

  private static boolean waitsForMonitorOfCaller(Thread thread) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
    if (info == null
        || info.getLockOwnerName() == null
        || KeyQueues.class.getName().equals(info.getLockInfo().getClassName())) {
      return false;
    }
    Thread caller = Thread.currentThread();
    // The JVM reports a running virtual thread as its carrier, which only toString() reveals.
    return info.getLockOwnerId() == caller.threadId()
        || (caller.isVirtual() && caller.toString().endsWith("@" + info.getLockOwnerName()));
  }
}
