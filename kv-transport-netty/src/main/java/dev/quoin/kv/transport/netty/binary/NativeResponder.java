package dev.quoin.kv.transport.netty.binary;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.internal.call.ResultRoom;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.internal.wire.ResponseSize;
import dev.quoin.kv.listener.loop.Mailbox;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The responder of one native call. It doubles as the mailbox task that carries the final result to
 * the event loop, so a call with a single response needs no further allocation.
 *
 * <p>A call whose response has no room waits in the connection's {@link WaitingResponses}: a read
 * after its response has been dropped, and a write before it is dispatched.
 *
 * <p>Each field has one writer at a time: the handler's threads write {@code ended}, {@code end},
 * {@code produced} and a read's {@code room}, and the event loop writes the others.
 */
final class NativeResponder extends Mailbox.Task implements Responder {
  private static final AtomicIntegerFieldUpdater<NativeResponder> ENDED =
      AtomicIntegerFieldUpdater.newUpdater(NativeResponder.class, "ended");
  private static final AtomicIntegerFieldUpdater<NativeResponder> BLOCKED =
      AtomicIntegerFieldUpdater.newUpdater(NativeResponder.class, "blocked");

  /** The number of responses in transit to the event loop at which the handler must wait. */
  private static final int MAX_IN_TRANSIT = 2;

  private final NativeServerHandler connection;
  private final int id;
  private final int bytes;
  private final Arrival arrival;
  private final boolean write;

  private volatile long arrivedNanos;
  private volatile boolean hasWaited;

  /** Null unless the call is a write that returns values, or a read with a large response. */
  private volatile @Nullable ResultRoom room;

  private volatile int ended;
  private @Nullable Object end;

  /** The number of non-final responses that the handler has produced. */
  private volatile long produced;

  /** The total number of responses that the client has granted credit for. */
  private volatile long granted = 1;

  /** The number of non-final responses that have reached the event loop. */
  private volatile long arrived;

  /** 1 from the time {@link #isReady} returns false until the ready callback is scheduled. */
  private volatile int blocked;

  private volatile boolean cancelled;
  private volatile @Nullable Runnable onReady;

  // Accessed only on the event loop.
  private long sent;
  private boolean delivered;
  private @Nullable Queue<Object> withheld;

  NativeResponder(
      NativeServerHandler connection,
      int id,
      int bytes,
      long arrivedNanos,
      RequestContext context,
      Request request) {
    this.connection = connection;
    this.id = id;
    this.bytes = bytes;
    this.arrivedNanos = arrivedNanos;
    this.arrival = new Arrival(context, request, this);
    this.write = request.isWrite();
  }

  Arrival arrival() {
    return arrival;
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

  // ---- called by the request handler

  @Override
  public void answer(Response response, boolean last) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
    } else if (last) {
      if (ended == 0 && keep(response)) {
        end(response);
      }
    } else if (ended == 0) {
      emit(response);
    }
  }

  /** Counts a large response to a read, or postpones the read and returns false. */
  private boolean keep(Response response) {
    long size = ResponseSize.payloadBytes(response);
    if (room == null && produced == 0 && size > PostponedReads.MAX_SMALL_BYTES) {
      room = connection.waitingResponses().reads.newRead(arrival.request());
    }
    if (room instanceof PostponedReads.Read read && !read.tryKeep(size)) {
      connection.execute(() -> postpone(read));
      return false;
    }
    return true;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // The handler produces one response at a time.
  private void emit(Response response) {
    produced++;
    connection.post(new Part(response));
    isReady();
  }

  @Override
  public void fail(KvException failure) {
    end(failure);
  }

  private void end(Object result) {
    if (ENDED.compareAndSet(this, 0, 1)) {
      end = result;
      connection.post(this);
    }
  }

  @Override
  public String client() {
    return connection.context().login().client();
  }

  @Override
  public String wire() {
    return connection.context().wire();
  }

  @Override
  public Identity identity() {
    return connection.context().login().identity();
  }

  @Override
  public boolean isReady() {
    if (hasRoom()) {
      return true;
    }
    blocked = 1;
    // Check again: capacity may have been freed before the loop could see the blocked flag.
    return hasRoom() && BLOCKED.compareAndSet(this, 1, 0);
  }

  private boolean hasRoom() {
    return !cancelled
        && produced < granted
        && produced - arrived < MAX_IN_TRANSIT
        && connection.ctx().channel().isWritable();
  }

  @Override
  public void onReady(Runnable task) {
    onReady = task;
  }

  @Override
  public boolean isCancelled() {
    return cancelled
        || arrival.context().remainingNanos(connection.nowNanos()) <= 0
        || !connection.ctx().channel().isActive();
  }

  @Override
  public void together(Runnable task) {
    Burst.run(task);
  }

  @Override
  public long waitedNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  @Override
  public boolean isSheddable() {
    return !hasWaited && !connection.waitingResponses().reads.isBackedUp();
  }

  // ---- called on the event loop

  /** Returns whether the call may be dispatched now. If not, it dispatches itself or fails. */
  boolean reserve() {
    if (!WriteResults.appliesTo(arrival.request())) {
      return true;
    }
    WriteResults.WriteRoom write = connection.waitingResponses().writes.newRoom();
    room = write;
    if (write.tryAcquire()) {
      return true;
    }
    if (beginWaiting()) {
      write.awaitOnNode(arrival.context(), () -> connection.execute(this::resume), this::fail);
    }
    return false;
  }

  private void postpone(PostponedReads.Read read) {
    if (beginWaiting()) {
      read.await(() -> connection.execute(this::resume));
    }
  }

  private boolean beginWaiting() {
    if (cancelled) {
      failAsCancelled();
    } else if (connection.waitingResponses().add(this)) {
      return true;
    } else {
      fail(connection.context().memory().overloaded());
    }
    return false;
  }

  private void resume() {
    if (!connection.waitingResponses().remove(this)) {
      return;
    }
    // The client was slow, not the node, so the wait must not look like overload.
    hasWaited = true;
    arrivedNanos = connection.nowNanos();
    try {
      connection.context().handler().handle(arrival.context(), arrival.request(), this);
    } catch (RuntimeException | Error e) {
      arrival.fail(e);
    }
  }

  private void failAsCancelled() {
    fail(KvException.notApplied(ErrorCode.CANCELLED, "the client cancelled the request"));
  }

  /** Frees the room of a call that has ended, once the socket has taken its response. */
  private void releaseRoom(@Nullable Response response) {
    ResultRoom held = room;
    if (held == null) {
      return;
    }
    WaitingResponses waiting = connection.waitingResponses();
    waiting.remove(this);
    if (response == null) {
      held.release();
      return;
    }
    if (held instanceof WriteResults.WriteRoom write) {
      write.settle(ResponseSize.payloadBytes(response));
    } else {
      waiting.largeResponseWritten();
    }
    Channel channel = connection.ctx().channel();
    if (channel.isActive() && !channel.isWritable()) {
      waiting.keep(held);
    } else {
      held.release();
    }
  }

  @Override
  protected void deliver() {
    Object result = end;
    if (delivered || result == null) {
      return;
    }
    if (!cancelled && mustWait(result)) {
      withhold(result);
      return;
    }
    delivered = true;
    // Whatever still refers to this call must not keep its response in memory.
    end = null;
    if (!cancelled) {
      if (result instanceof Response last) {
        connection.write(this, last, true);
      } else {
        connection.writeFailure(id, (KvException) result);
      }
    }
    releaseRoom(!cancelled && result instanceof Response sentLast ? sentLast : null);
    connection.ended(this, cancelled);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes this counter.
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
      releaseRoom(null);
      connection.ended(this, false);
    }
  }

  /** Returns whether the final result must wait for credit or behind withheld responses. */
  private boolean mustWait(Object result) {
    return result instanceof Response ? sent >= granted : withheld != null && !withheld.isEmpty();
  }

  private void withhold(Object what) {
    if (withheld == null) {
      withheld = new ArrayDeque<>();
    }
    withheld.add(what);
  }

  /** Adds flow-control credit and sends the responses that were waiting for it. */
  @SuppressWarnings({
    "NonAtomicVolatileUpdate", // Only the event loop grants credit.
    "ReferenceEquality" // The end is a marker.
  })
  void grant(long responses) {
    granted = Math.min(Long.MAX_VALUE / 2, granted + responses);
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

  /** Cancels the call and runs the ready callback so that the handler notices. */
  void cancel() {
    cancelled = true;
    withheld = null;
    if (room != null && connection.waitingResponses().remove(this)) {
      connection.execute(this::failAsCancelled);
    }
    if (end != null && ended == 1 && !delivered) {
      // The final result was withheld or is still in the mailbox. Delivering twice is harmless.
      connection.execute(this::deliver);
    }
    wake();
  }

  /** Runs the ready callback if the handler was blocked and can now continue. */
  void signal() {
    if (onReady != null && blocked == 1 && hasRoom() && BLOCKED.compareAndSet(this, 1, 0)) {
      wake();
    }
  }

  private void wake() {
    Runnable task = onReady;
    if (task != null) {
      connection.execute(() -> {
        try {
          task.run();
        } catch (RuntimeException | Error e) {
          connection.failed(this, e);
        }
      });
    }
  }

  /** A non-final response in transit to the event loop. */
  private final class Part extends Mailbox.Task {
    private final Response response;

    Part(Response response) {
      this.response = response;
    }

    @Override
    protected void deliver() {
      arrive(response);
    }
  }
}
