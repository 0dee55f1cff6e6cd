package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.mapping.ParsingCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one call has reserved from its listener's {@link MemoryBudget}: a fixed overhead
 * plus the call's largest message in either direction. It is held until gRPC closes the stream.
 * Thread-safe.
 *
 * <p>As a stream tracer, this class sees each chunk of a request as it arrives, so incomplete
 * requests are counted too. A compressed request is counted again as it is inflated. A Multiplex
 * stream holds only the message that is arriving, because its calls have reservations of their own.
 */
public final class CallMemory extends ServerStreamTracer implements ParsingCall {
  /**
   * How many messages to request from gRPC when exactly one is expected. Requesting two makes gRPC
   * fail the call if a second one arrives. Otherwise gRPC would buffer it, outside the budget, up
   * to the flow control window.
   */
  static final int ONE_MESSAGE = 2;

  /** The approximate overhead of a call, mostly inside gRPC. */
  private static final long FIXED_BYTES = 2_048;

  /** How much of a request may arrive between two checks of the buffers that are in use. */
  private static final long STEP_BYTES = 64 << 10;

  /**
   * The most memory that one byte of a request to gRPC's own services can take, because their
   * parsers keep unknown fields.
   */
  private static final int FOREIGN_EXPANSION = 128;

  private static final Context.Key<CallMemory> KEY = Context.key("dev.quoin.memory");

  private final Reservation reservation = new Reservation();
  private final boolean withoutDeadline;
  private final boolean multiplexed;
  private final int expansion;
  // Accessed only on the event loop.
  private @Nullable Consumer<KvException> onRefusal;
  private long incomingBytes;
  private long messageBytes;
  private boolean inflating;
  private volatile @Nullable ConnectionGuard connection;

  private CallMemory(boolean withoutDeadline, String method) {
    this.multiplexed = method.equals(Multiplex.METHOD.getFullMethodName());
    this.expansion = method.startsWith("grpc.") ? FOREIGN_EXPANSION : 1;
    this.withoutDeadline = withoutDeadline;
  }

  /**
   * Returns a factory that creates an instance for each call.
   *
   * @param timed the full names of the methods that get a deadline if the client set none
   * @param timeoutNanos that deadline; gRPC resets and frees a call whose response has not been
   *     read by then
   */
  static Factory factory(Set<String> timed, long timeoutNanos) {
    return new Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        boolean untimed = timed.contains(method) && !headers.containsKey(Contexts.TIMEOUT);
        if (untimed) {
          Contexts.putTimeout(headers, timeoutNanos);
        }
        return new CallMemory(untimed, method);
      }
    };
  }

  /** Returns the instance of the call that is starting on this thread. */
  public static CallMemory current() {
    return KEY.get();
  }

  static KvException overBudget() {
    return KvException.notApplied(
        ErrorCode.OVERLOADED,
        "the node has no memory for this call; too many requests are arriving or responses are"
            + " unread");
  }

  /** Returns whether the client sent no deadline. */
  boolean isWithoutDeadline() {
    return withoutDeadline;
  }

  /**
   * Sets the task to run on the event loop whenever incoming data exceeds a limit. Without a task,
   * the connection is closed instead.
   */
  public void onRefusal(Consumer<KvException> task) {
    onRefusal = task;
  }

  /** Grows the reservation to fit a message. Returns false if the budget is exhausted. */
  boolean reserve(long bytes) {
    return reservation.growTo(FIXED_BYTES + bytes, multiplexed && bytes > 0);
  }

  /** Grows the reservation to fit the request that the last message was decoded to. */
  boolean reserveDecoded(Request request) {
    ConnectionGuard guard = connection;
    return guard == null || reserve(guard.account().decodedBytes(messageBytes, request));
  }

  @Override
  public boolean reserveKeys(long keys) {
    ConnectionGuard guard = connection;
    if (multiplexed || guard == null || reserve(guard.account().parsingBytes(keys))) {
      return true;
    }
    refuse(overBudget());
    return false;
  }

  Reservation reservation() {
    return reservation;
  }

  /** Returns whether the arriving message is larger than a Multiplex stream allows. */
  boolean isMessageTooLarge() {
    return multiplexed && Math.max(incomingBytes, messageBytes) > Multiplex.MAX_MESSAGE_BYTES;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValues(KEY, this, ParsingCall.CURRENT, this);
  }

  @Override
  public void serverCallStarted(ServerCallInfo<?, ?> call) {
    ConnectionGuard guard = ConnectionGate.guardOf(call.getAttributes());
    connection = guard;
    if (guard != null) {
      reservation.open(guard.account());
    }
  }

  @Override
  public void inboundWireSize(long bytes) {
    boolean isNewStep = (incomingBytes + bytes) / STEP_BYTES > incomingBytes / STEP_BYTES;
    incomingBytes += bytes;
    if (multiplexed
        ? isMessageTooLarge()
        : isNewStep && connection != null && !connection.hasBuffersFor(incomingBytes)) {
      refuse(overBudget());
    } else {
      reserveIncoming();
    }
  }

  private void reserveIncoming() {
    if (!reserve(incomingBytes * expansion)) {
      refuse(overBudget());
    }
  }

  @Override
  public void refuse(KvException why) {
    if (onRefusal != null) {
      onRefusal.accept(why);
    } else if (connection != null) {
      connection.close();
    }
  }

  @Override
  public void inboundMessageRead(int number, long wireSize, long size) {
    incomingBytes = 0;
    messageBytes = 0;
    inflating = wireSize != size;
    if (multiplexed) {
      reservation.shrinkTo(FIXED_BYTES);
    }
    reserveIncoming();
    if (connection != null) {
      connection.requestArrived();
    }
  }

  /**
   * Called once for an uncompressed message, and for each piece that a parser reads from a
   * compressed one. Only an exception stops that parser.
   */
  @Override
  public void inboundUncompressedSize(long bytes) {
    messageBytes += bytes;
    if (inflating && (isMessageTooLarge() || !reserve(messageBytes * expansion))) {
      refuse(overBudget());
      throw new UncheckedIOException(new IOException("no memory for the inflated request"));
    }
  }

  @Override
  public void streamClosed(Status status) {
    reservation.close();
  }
}
