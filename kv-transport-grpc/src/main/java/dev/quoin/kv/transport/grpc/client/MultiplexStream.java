package dev.quoin.kv.transport.grpc.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.transport.grpc.channel.LoopTask;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.StatusMapping;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a Multiplex stream. Thread-safe.
 *
 * <p>A call waits until the event loop gets to it and flow control allows a message. All calls that
 * are waiting then share that message. A call that ends while it waits is never sent.
 *
 * <p>To a proxy, the requests on a stream are the body of one HTTP request, whose size it may
 * limit. So the stream continues in a new RPC before it reaches nginx's default limit. It ends when
 * its latest RPC does.
 */
final class MultiplexStream {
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

  /** The request bytes of one RPC: 1 MiB, less a margin for cancellations. */
  private static final int MAX_RPC_BYTES = 960 << 10;

  /** The prefix of a gRPC message. */
  private static final int FRAME_BYTES = 5;

  private final SendTracer tracer = new SendTracer();
  private final AtomicLong ids = new AtomicLong();
  private final Channel channel;
  private final Supplier<Metadata> headers;
  private final Executor loop;
  private final LoopTask sender;
  private final Limits limits;
  private volatile @Nullable End end;

  @GuardedBy("this")
  private final Set<MultiplexedCall<?>> waiting = new LinkedHashSet<>();

  /** The RPCs that have not closed. The last one takes new calls. */
  @GuardedBy("this")
  private final Deque<Rpc> rpcs = new ArrayDeque<>();

  /** The calls that are sent and unanswered, in all RPCs. */
  @GuardedBy("this")
  private int sentCalls;

  /**
   * Creates the stream, which starts with its first call. {@code loop} is the channel's event loop.
   */
  MultiplexStream(Channel channel, Supplier<Metadata> headers, Executor loop, Limits limits) {
    this.channel = channel;
    this.headers = headers;
    this.loop = loop;
    this.limits = limits;
    this.sender = new LoopTask(loop, this::sendWaiting);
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
    for (Rpc rpc : rpcs) {
      if (rpc.sent.remove(call.id()) != null) {
        sentCalls--;
        // An earlier RPC can send nothing more. The node ends its calls at their deadlines.
        rpc.cancellations.add(call.id());
        sender.schedule();
        return true;
      }
    }
    return waiting.remove(call);
  }

  /** Runs a task on the event loop, or on this thread if the loop has stopped. */
  void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /** Sends as much as flow control allows. An RPC's first message need not wait for the headers. */
  synchronized void sendWaiting() {
    while (end == null) {
      Rpc rpc = rpcs.peekLast();
      if (rpc != null && rpc.bytes > 0 && !rpc.call.isReady()) {
        return;
      }
      if (!waiting.isEmpty() && (rpc == null || rpc.bytes + limits.messageBytes > MAX_RPC_BYTES)) {
        startRpc(rpc);
        continue;
      }
      if (rpc == null) {
        return;
      }
      CallParts message = nextMessage(rpc);
      if (message.getPartsCount() == 0) {
        return;
      }
      rpc.bytes += message.getSerializedSize() + FRAME_BYTES;
      rpc.call.sendMessage(message);
    }
  }

  @GuardedBy("this")
  private void startRpc(@Nullable Rpc previous) {
    Rpc rpc = new Rpc();
    rpcs.add(rpc);
    if (previous != null) {
      previous.call.halfClose();
    }
    rpc.call.start(rpc, headers.get());
    rpc.call.request(1);
  }

  @GuardedBy("this")
  private CallParts nextMessage(Rpc rpc) {
    CallParts.Builder message = CallParts.newBuilder();
    int room = limits.messageBytes;
    while (room >= Multiplex.PART_OVERHEAD_BYTES && !rpc.cancellations.isEmpty()) {
      message.addParts(CallPart.newBuilder().setId(rpc.cancellations.remove()).setCancel(true));
      room -= Multiplex.PART_OVERHEAD_BYTES;
    }
    for (Iterator<MultiplexedCall<?>> calls = waiting.iterator(); calls.hasNext(); ) {
      MultiplexedCall<?> call = calls.next();
      if (call.partBytes() > room || sentCalls >= MAX_CALLS) {
        break;
      }
      long remaining = call.remainingNanos();
      // An overdue call stays until its timer removes it.
      if (remaining > 0) {
        calls.remove();
        rpc.sent.put(call.id(), call);
        sentCalls++;
        room -= call.partBytes();
        message.addParts(call.send(remaining));
      }
    }
    return message.build();
  }

  /** One RPC of the stream. The stream's lock guards its fields. */
  private final class Rpc extends ClientCall.Listener<CallParts> {
    final Map<Long, MultiplexedCall<?>> sent = new HashMap<>();
    final Queue<Long> cancellations = new ArrayDeque<>();
    final ClientCall<CallParts, CallParts> call =
        channel.newCall(
            Multiplex.METHOD,
            CallOptions.DEFAULT
                .withStreamTracerFactory(tracer)
                .withMaxInboundMessageSize(Multiplex.MAX_MESSAGE_BYTES));
    long bytes;

    @Override
    public void onReady() {
      sender.schedule();
    }

    @Override
    public void onMessage(CallParts message) {
      for (CallPart part : message.getPartsList()) {
        boolean last = part.hasFailure() || !part.getMore();
        MultiplexedCall<?> answered;
        synchronized (MultiplexStream.this) {
          answered = last ? sent.remove(part.getId()) : sent.get(part.getId());
          sentCalls -= last && answered != null ? 1 : 0;
        }
        if (answered != null) {
          answered.received(part, last, limits.responseBytes);
        }
      }
      call.request(1);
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
                  : StatusMapping.read(trailers));
      List<MultiplexedCall<?>> unanswered = new ArrayList<>();
      synchronized (MultiplexStream.this) {
        unanswered.addAll(sent.values());
        sentCalls -= sent.size();
        sent.clear();
        if (end == null && rpcs.peekLast() == this) {
          end = known;
          unanswered.addAll(waiting);
          waiting.clear();
        }
        rpcs.remove(this);
      }
      Runnable failAll =
          () -> unanswered.forEach(each -> each.streamClosed(status, known.reported));
      // An RPC on a closed channel fails as it starts, and listeners must not run under the lock.
      if (Thread.holdsLock(MultiplexStream.this)) {
        onLoop(failAll);
      } else {
        failAll.run();
      }
      sender.schedule();
    }
  }
}
