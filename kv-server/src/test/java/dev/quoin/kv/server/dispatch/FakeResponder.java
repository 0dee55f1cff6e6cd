package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A responder that records responses, and whose flow control the test drives. */
public final class FakeResponder implements Responder {
  private final CountDownLatch end = new CountDownLatch(1);
  private final List<Response> answers = new ArrayList<>();
  private @Nullable KvException failure;
  private @Nullable Runnable onReady;
  private int credit = Integer.MAX_VALUE;
  private int ends;
  private volatile Identity identity = Identity.NOBODY;
  private volatile int responseGroups;
  private volatile boolean cancelled;
  private volatile boolean sheddable = true;
  private volatile long arrivedNanos = Long.MIN_VALUE;

  /** Returns a responder that is ready for only this many responses; see {@link #grantCredit}. */
  public static FakeResponder withCredit(int answers) {
    FakeResponder responder = new FakeResponder();
    responder.credit = answers;
    return responder;
  }

  @Override
  public synchronized void answer(Response response, boolean last) {
    answers.add(response);
    credit--;
    if (last) {
      ended();
    }
  }

  @Override
  public synchronized void fail(KvException cause) {
    failure = cause;
    ended();
  }

  private void ended() {
    ends++;
    end.countDown();
  }

  @Override
  public synchronized boolean isReady() {
    return credit > 0;
  }

  @Override
  public synchronized void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  /** Sets the time at which the request arrived in the transport. */
  public FakeResponder waitingSince(long nanos) {
    arrivedNanos = nanos;
    return this;
  }

  public FakeResponder from(Identity who) {
    identity = who;
    return this;
  }

  @Override
  public Identity identity() {
    return identity;
  }

  /** Exempts the request from load shedding. */
  public FakeResponder underBackPressure() {
    sheddable = false;
    return this;
  }

  @Override
  public boolean isSheddable() {
    return sheddable && Responder.super.isSheddable();
  }

  @Override
  public long waitedNanos(long nowNanos) {
    return arrivedNanos == Long.MIN_VALUE ? 0 : nowNanos - arrivedNanos;
  }

  public void cancel() {
    cancelled = true;
    Runnable task;
    synchronized (this) {
      task = onReady;
    }
    if (task != null) {
      task.run();
    }
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // One thread at a time, in these tests.
  public void together(Runnable task) {
    responseGroups++;
    task.run();
  }

  /** Returns the number of calls of {@link #together}. */
  public int responseGroups() {
    return responseGroups;
  }

  /** Makes the responder ready for more responses. */
  public void grantCredit(int more) {
    Runnable task;
    synchronized (this) {
      boolean wasReady = credit > 0;
      credit += more;
      task = wasReady ? null : onReady;
    }
    if (task != null) {
      task.run();
    }
  }

  public synchronized List<Response> answers() {
    return List.copyOf(answers);
  }

  public synchronized int ends() {
    return ends;
  }

  public boolean hasEnded() {
    return end.getCount() == 0;
  }

  /** Waits for the call to end and returns its last response. */
  public Response answer() {
    await();
    synchronized (this) {
      if (failure != null) {
        throw failure;
      }
      return answers.getLast();
    }
  }

  /** Waits for the call to fail and returns the failure. */
  public KvException failure() {
    await();
    synchronized (this) {
      if (failure == null) {
        throw new AssertionError("answered: " + answers);
      }
      return failure;
    }
  }

  public ErrorCode code() {
    return failure().code();
  }

  private void await() {
    try {
      if (!end.await(20, TimeUnit.SECONDS)) {
        throw new AssertionError("the call did not end within 20 seconds");
      }
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }
}
