package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A scheduler that forwards every call, of which a subclass changes some. */
public abstract class ForwardingScheduler implements Scheduler {
  private final Scheduler delegate;

  protected ForwardingScheduler(Scheduler delegate) {
    this.delegate = delegate;
  }

  @Override
  public void execute(Runnable task) {
    delegate.execute(task);
  }

  @Override
  public Cancellable schedule(Runnable task, Duration delay) {
    return delegate.schedule(task, delay);
  }

  @Override
  public void executeBlocking(Runnable task) {
    delegate.executeBlocking(task);
  }

  @Override
  public void await(CompletableFuture<?> future) throws InterruptedException {
    delegate.await(future);
  }

  @Override
  public boolean awaitNanos(CompletableFuture<?> future, long nanos) throws InterruptedException {
    return delegate.awaitNanos(future, nanos);
  }
}
