package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A caller who keeps what he is told, and reads as fast as the test says. */
public final class FakeResponder implements Responder {
  private final CountDownLatch end = new CountDownLatch(1);
  private final List<Response> answers = new ArrayList<>();
  private @Nullable KvException failure;
  private @Nullable Runnable onReady;
  private int room = Integer.MAX_VALUE;
  private int ends;
  private volatile int together;
  private volatile boolean cancelled;
  private volatile boolean sheddable = true;
  private volatile long arrivedNanos = Long.MIN_VALUE;

  /** Makes a caller who reads only so many answers until he is told to read more. */
  public static FakeResponder withRoomFor(int answers) {
    FakeResponder responder = new FakeResponder();
    responder.room = answers;
    return responder;
  }

  @Override
  public synchronized void answer(Response response, boolean last) {
    answers.add(response);
    room--;
    if (last) {
      ended();
    }
  }

  @Override
  public synchronized void fail(KvException why) {
    failure = why;
    ended();
  }

  private void ended() {
    ends++;
    end.countDown();
  }

  @Override
  public synchronized boolean isReady() {
    return room > 0;
  }

  @Override
  public synchronized void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  /** Says since when the request has waited in the transport. */
  public FakeResponder waitingSince(long nanos) {
    arrivedNanos = nanos;
    return this;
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
    together++;
    task.run();
  }

  /** Returns how often answers were to go together. */
  public int together() {
    return together;
  }

  /** Reads more answers. */
  public void makeRoom(int more) {
    Runnable task;
    synchronized (this) {
      boolean wasReady = room > 0;
      room += more;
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

  /** Returns the one answer, for which it waits. */
  public Response answer() {
    await();
    synchronized (this) {
      if (failure != null) {
        throw failure;
      }
      return answers.get(answers.size() - 1);
    }
  }

  /** Returns the failure, for which it waits. */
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
        throw new AssertionError("no end");
      }
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }
}
