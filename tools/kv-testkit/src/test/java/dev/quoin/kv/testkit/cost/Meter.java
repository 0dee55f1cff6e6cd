package dev.quoin.kv.testkit.cost;

import com.sun.management.ThreadMXBean;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Counts allocations in this JVM, and writes to the real engines and logs that it wraps. */
final class Meter {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Set<String> ENGINE_WRITES = Set.of("write", "put", "delete");

  private final AtomicLong engineWrites = new AtomicLong();
  private final AtomicLong logWrites = new AtomicLong();
  private final AtomicLong syncs = new AtomicLong();

  /**
   * Returns a counting view of an engine, a log, or a factory of either. Each call to the view
   * allocates an array for its arguments.
   */
  <T> T wrap(Class<T> type, Object target) {
    AtomicBoolean hasBuffered = new AtomicBoolean();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (type == StorageEngine.class && ENGINE_WRITES.contains(method.getName())) {
            engineWrites.incrementAndGet();
            if (arguments[arguments.length - 1] == Durability.SYNC) {
              syncs.incrementAndGet();
            }
          } else if (type == PhysicalLog.class && method.getName().equals("append")) {
            hasBuffered.set(false);
            logWrites.incrementAndGet();
          } else if (method.getName().equals("appendBuffered")) {
            hasBuffered.set(true);
          } else if (method.getName().equals("sync")) {
            logWrites.addAndGet(hasBuffered.getAndSet(false) ? 1 : 0);
            syncs.incrementAndGet();
          }
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            boolean opened = returned == StorageEngine.class || returned == PhysicalLog.class;
            return opened ? wrap(returned, result) : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Returns the cost of {@code work}, including what other threads allocate while it runs. */
  Cost onAllThreads(Runnable work, LongSupplier peerMessages) {
    long self = Thread.currentThread().threadId();
    long[] others = Arrays.stream(THREADS.getAllThreadIds()).filter(id -> id != self).toArray();
    long before = allocatedBytes(others);
    Cost own = onThisThread(work, peerMessages);
    return own.plusBytes(allocatedBytes(others) - before);
  }

  /** Returns the cost of {@code work} that uses no other thread. */
  Cost onThisThread(Runnable work, LongSupplier peerMessages) {
    long engine = engineWrites.get();
    long log = logWrites.get();
    long synced = syncs.get();
    long messages = peerMessages.getAsLong();
    long bytes = THREADS.getCurrentThreadAllocatedBytes();
    work.run();
    bytes = THREADS.getCurrentThreadAllocatedBytes() - bytes;
    return new Cost(
        bytes,
        engineWrites.get() - engine,
        logWrites.get() - log,
        syncs.get() - synced,
        peerMessages.getAsLong() - messages);
  }

  private static long allocatedBytes(long[] threads) {
    return Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum();
  }
}
