package dev.quoin.kv.transport.grpc.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.transport.grpc.channel.LoopTask;
import dev.quoin.kv.transport.grpc.mapping.Failures;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one Multiplex stream. Thread-safe.
 *
 * <p>A call waits until the event loop gets to it and flow control allows a message. All calls that
 * are waiting then share that message. A call that ends while it waits is never sent.
 */
final class MultiplexStream extends ClientCall.Listener<CallParts> {
  /**
   * The size limits of a connection, in bytes.
   *
   * @param messageBytes the largest message to send on the stream
   * @param responseBytes the largest response to accept for one call
   */
  record Limits(int messageBytes, int responseBytes) {}

  private record End(Status status, @Nullable KvException reported) {}

  /** Further calls wait here, so that a burst does not exhaust the node's memory for calls. */
  static final int MAX_CALLS = 8_192;

  private final SendTracer tracer = new SendTracer();
  private final AtomicLong ids = new AtomicLong();
  private final ClientCall<CallParts, CallParts> stream;
  private final Executor loop;
  private final LoopTask sender;
  private final Limits limits;
  private volatile @Nullable End end;

  @GuardedBy("this")
  private final Set<MultiplexedCall<?>> waiting = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Map<Long, MultiplexedCall<?>> sent = new HashMap<>();

  @GuardedBy("this")
  private final Queue<Long> cancellations = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean started;

  @GuardedBy("this")
  private boolean hasSentMessage;

  /** Creates the stream without starting it. {@code loop} is the channel's event loop. */
  MultiplexStream(Channel channel, Executor loop, Limits limits) {
    this.loop = loop;
    this.limits = limits;
    this.sender = new LoopTask(loop, this::sendWaiting);
    this.stream =
        channel.newCall(
            Multiplex.METHOD,
            CallOptions.DEFAULT
                .withStreamTracerFactory(tracer)
                .withMaxInboundMessageSize(Multiplex.MAX_MESSAGE_BYTES));
  }

  void start(Metadata headers) {
    stream.start(this, headers);
    stream.request(1);
    synchronized (this) {
      started = true;
    }
    sender.schedule();
  }

  long nextId() {
    return ids.incrementAndGet();
  }

  boolean mayHaveConnected() {
    return tracer.mayHaveBeenSent();
  }

  boolean hasEnded() {
    return end != null;
  }

  /**
   * Returns whether the stream was refused as unknown, as a proxy may do for a node that has it.
   */
  boolean isUnimplemented() {
    End known = end;
    return known != null && known.status.getCode() == Status.Code.UNIMPLEMENTED;
  }

  /** Queues a call, or fails it if the stream has ended. */
  void add(MultiplexedCall<?> call) {
    End known;
    synchronized (this) {
      known = end;
      if (known == null) {
        waiting.add(call);
      }
    }
    if (known == null) {
      sender.schedule();
    } else {
      call.streamClosed(known.status, known.reported);
    }
  }

  /** Removes a call, and cancels it on the node if it was sent. Returns false if it has ended. */
  synchronized boolean withdraw(MultiplexedCall<?> call) {
    if (sent.remove(call.id()) == null) {
      return waiting.remove(call);
    }
    cancellations.add(call.id());
    sender.schedule();
    return true;
  }

  /** Runs a task on the event loop, or on this thread if the loop has stopped. */
  void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /** Sends as much as flow control allows. The first message need not wait for the headers. */
  synchronized void sendWaiting() {
    while (started && end == null && (!hasSentMessage || stream.isReady())) {
      CallParts.Builder message = nextMessage();
      if (message.getPartsCount() == 0) {
        return;
      }
      hasSentMessage = true;
      stream.sendMessage(message.build());
    }
  }

  @GuardedBy("this")
  private CallParts.Builder nextMessage() {
    CallParts.Builder message = CallParts.newBuilder();
    int room = limits.messageBytes;
    while (room >= Multiplex.PART_OVERHEAD_BYTES && !cancellations.isEmpty()) {
      message.addParts(CallPart.newBuilder().setId(cancellations.remove()).setCancel(true));
      room -= Multiplex.PART_OVERHEAD_BYTES;
    }
    for (Iterator<MultiplexedCall<?>> calls = waiting.iterator(); calls.hasNext(); ) {
      MultiplexedCall<?> call = calls.next();
      if (call.partBytes() > room || sent.size() >= MAX_CALLS) {
        break;
      }
      long remaining = call.remainingNanos();
      // An overdue call stays until its timer removes it.
      if (remaining > 0) {
        calls.remove();
        sent.put(call.id(), call);
        room -= call.partBytes();
        message.addParts(call.send(remaining));
      }
    }
    return message;
  }

  @Override
  public void onReady() {
    sender.schedule();
  }

  @Override
  public void onMessage(CallParts message) {
    for (CallPart part : message.getPartsList()) {
      boolean last = part.hasFailure() || !part.getMore();
      MultiplexedCall<?> call;
      synchronized (this) {
        call = last ? sent.remove(part.getId()) : sent.get(part.getId());
      }
      if (call != null) {
        call.received(part, last, limits.responseBytes);
      }
    }
    stream.request(1);
    // Also sends the calls that the listeners have just made.
    sendWaiting();
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    End known =
        new End(
            status,
            status.getCode() == Status.Code.UNIMPLEMENTED
                ? KvException.notApplied(
                    ErrorCode.UNAVAILABLE,
                    "the Multiplex stream was refused; further calls will use the unary methods")
                : Failures.read(trailers));
    List<MultiplexedCall<?>> unanswered;
    synchronized (this) {
      end = known;
      unanswered = new ArrayList<>(sent.values());
      unanswered.addAll(waiting);
      sent.clear();
      waiting.clear();
    }
    unanswered.forEach(call -> call.streamClosed(status, known.reported));
  }
}
