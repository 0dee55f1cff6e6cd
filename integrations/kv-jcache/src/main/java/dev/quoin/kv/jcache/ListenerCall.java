package dev.quoin.kv.jcache;

import org.jspecify.annotations.Nullable;

/** The call of a synchronous listener for one event. It is made once. */
final class ListenerCall {
  private final Runnable listener;
  private volatile @Nullable Throwable failure;
  private volatile boolean isDone;

  /** The writer that will make this call, or null if any thread may. */
  volatile @Nullable Thread owner;

  ListenerCall(Runnable listener) {
    this.listener = listener;
  }

  /** Keeps a failure for the thread that waits for this call, which may be another one. */
  void run() {
    try {
      listener.run();
    } catch (Throwable e) {
      failure = e;
    } finally {
      isDone = true;
    }
  }

  boolean isDone() {
    return isDone;
  }

  @Nullable Throwable failure() {
    return failure;
  }
}
