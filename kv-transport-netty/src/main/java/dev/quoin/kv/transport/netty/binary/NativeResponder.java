package dev.quoin.kv.transport.netty.binary;

import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.loop.Mailbox;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The way back of one call. It is also the letter that brings the end of the call to the event
 * loop, so that a call that is answered once makes no other object.
 *
 * <p>What the handler's threads write and what the loop writes are different fields: {@code ended},
 * {@code end} and {@code handed} are the handler's, the others the loop's.
 */
final class NativeResponder extends Mailbox.Task implements Responder {
  private static final AtomicIntegerFieldUpdater<NativeResponder> ENDED =
      AtomicIntegerFieldUpdater.newUpdater(NativeResponder.class, "ended");
  private static final AtomicIntegerFieldUpdater<NativeResponder> BLOCKED =
      AtomicIntegerFieldUpdater.newUpdater(NativeResponder.class, "blocked");

  /** How many answers may be on their way to the loop before the handler is to wait for it. */
  private static final int MAX_ON_THE_WAY = 2;

  private final NativeServerHandler connection;
  private final int id;
  private final int bytes;
  private final long arrivedNanos;
  private final long deadlineNanos;
  private final boolean write;

  private volatile int ended;
  private @Nullable Object end;

  /** Answers but the last that the handler has given. */
  private volatile long handed;

  /** Answers that the client lets come. */
  private volatile long granted = 1;

  /** Answers but the last that have come to the loop. */
  private volatile long arrived;

  /** 1 from when the handler was told to wait until its task is to run. */
  private volatile int blocked;

  private volatile boolean cancelled;
  private volatile @Nullable Runnable onReady;

  // For the loop only.
  private long sent;
  private boolean delivered;
  private @Nullable Queue<Object> withheld;

  NativeResponder(
      NativeServerHandler connection,
      int id,
      int bytes,
      long arrivedNanos,
      long deadlineNanos,
      boolean write) {
    this.connection = connection;
    this.id = id;
    this.bytes = bytes;
    this.arrivedNanos = arrivedNanos;
    this.deadlineNanos = deadlineNanos;
    this.write = write;
  }

  int id() {
    return id;
  }

  int bytes() {
    return bytes;
  }

  boolean isWrite() {
    return write;
  }

  // ---- for the handler

  @Override
  public void answer(Response response, boolean last) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
    } else if (last) {
      end(response);
    } else if (ended == 0) {
      say(response);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // The handler gives one answer at a time.
  private void say(Response response) {
    handed++;
    connection.post(new Part(this, response));
    isReady();
  }

  @Override
  public void fail(KvException failure) {
    end(failure);
  }

  private void end(Object how) {
    if (ENDED.compareAndSet(this, 0, 1)) {
      end = how;
      connection.post(this);
    }
  }

  @Override
  public String client() {
    return connection.context().client();
  }

  @Override
  public String wire() {
    return connection.context().wire();
  }

  @Override
  public Identity identity() {
    return connection.context().identity();
  }

  @Override
  public boolean isReady() {
    if (hasRoom()) {
      return true;
    }
    blocked = 1;
    // Room that was made before the loop could see that somebody waits for it.
    return hasRoom() && BLOCKED.compareAndSet(this, 1, 0);
  }

  private boolean hasRoom() {
    return !cancelled
        && handed < granted
        && handed - arrived < MAX_ON_THE_WAY
        && connection.ctx().channel().isWritable();
  }

  @Override
  public void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return cancelled
        || connection.nowNanos() - deadlineNanos >= 0
        || !connection.ctx().channel().isActive();
  }

  @Override
  public void together(Runnable task) {
    connection.together(task);
  }

  @Override
  public long waitedNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  // ---- for the loop

  @Override
  protected void deliver() {
    Object how = end;
    if (delivered || how == null) {
      return;
    }
    if (!cancelled && isBehindOthers(how)) {
      withhold(how);
      return;
    }
    delivered = true;
    if (!cancelled) {
      if (how instanceof Response last) {
        connection.write(this, last, true);
      } else {
        connection.writeFailure(id, (KvException) how);
      }
    }
    connection.ended(this, cancelled);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop counts what has arrived.
  private void arrive(Response response) {
    arrived++;
    if (!cancelled && !delivered) {
      if (sent < granted) {
        send(response);
      } else {
        withhold(response);
      }
    }
    signal();
  }

  private void send(Response response) {
    sent++;
    if (!connection.write(this, response, false)) {
      ENDED.set(this, 1);
      delivered = true;
      connection.ended(this, false);
    }
  }

  /**
   * Returns whether an end must wait: an answer for credit, a failure for the answers before it.
   */
  private boolean isBehindOthers(Object how) {
    return how instanceof Response ? sent >= granted : withheld != null && !withheld.isEmpty();
  }

  private void withhold(Object what) {
    if (withheld == null) {
      withheld = new ArrayDeque<>();
    }
    withheld.add(what);
  }

  /** Lets more answers go: first those that came before they were let. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop lets.
  void grant(long answers) {
    granted = Math.min(Long.MAX_VALUE / 2, granted + answers);
    while (withheld != null && !withheld.isEmpty() && !delivered) {
      Object next = withheld.element();
      if (next instanceof Response && sent >= granted) {
        break;
      }
      withheld.remove();
      if (next == end) {
        deliver();
      } else {
        send((Response) next);
      }
    }
    signal();
  }

  /** Says that nobody waits any more. The handler's task is run, so that it sees it. */
  void cancel() {
    cancelled = true;
    withheld = null;
    if (end != null && ended == 1 && !delivered) {
      // Its letter was delivered and held back, or is on the way and then finds this done.
      connection.execute(this::deliver);
    }
    wake();
  }

  /** Has the task run if the handler was told to wait and need not any more. */
  void signal() {
    if (onReady != null && blocked == 1 && hasRoom() && BLOCKED.compareAndSet(this, 1, 0)) {
      wake();
    }
  }

  private void wake() {
    Runnable task = onReady;
    if (task != null) {
      connection.execute(
          () -> {
            try {
              task.run();
            } catch (RuntimeException | Error e) {
              connection.failed(this, e);
            }
          });
    }
  }

  /** An answer that is not the last one, on its way to the loop. */
  private static final class Part extends Mailbox.Task {
    private final NativeResponder call;
    private final Response response;

    Part(NativeResponder call, Response response) {
      this.call = call;
      this.response = response;
    }

    @Override
    protected void deliver() {
      call.arrive(response);
    }
  }
}
