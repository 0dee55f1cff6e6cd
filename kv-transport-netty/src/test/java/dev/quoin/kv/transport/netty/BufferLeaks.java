package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Tracks every Netty buffer that is allocated until {@link #close}. */
public final class BufferLeaks implements AutoCloseable {
  private final ResourceLeakDetector.Level levelBefore = ResourceLeakDetector.getLevel();
  private final Queue<String> leaks = new ConcurrentLinkedQueue<>();

  public BufferLeaks() {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    ByteBufUtil.setLeakListener((type, records) -> leaks.add(type + " " + records));
  }

  /** Fails if a buffer has become unreachable without being released. */
  public void assertNone() throws Exception {
    // The second collection is processed only after all references of the first one.
    collect();
    collect();
    // Netty reports leaks when it tracks the next buffer.
    ByteBufAllocator.DEFAULT.directBuffer(16).release();
    assertThat(leaks).isEmpty();
  }

  private static void collect() throws Exception {
    ReferenceQueue<Object> queue = new ReferenceQueue<>();
    Reference<Object> canary = new WeakReference<>(new Object(), queue);
    System.gc();
    Awaits.until("a garbage collection", () -> canary.equals(queue.poll()));
  }

  @Override
  public void close() {
    ByteBufUtil.setLeakListener(null);
    ResourceLeakDetector.setLevel(levelBefore);
  }
}
