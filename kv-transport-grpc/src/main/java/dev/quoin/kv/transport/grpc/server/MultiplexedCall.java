package dev.quoin.kv.transport.grpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.transport.grpc.channel.Deadlines;
import dev.quoin.kv.transport.grpc.mapping.Multiplex;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import org.jspecify.annotations.Nullable;

/**
 * The state of one call on a {@link MultiplexStream}, from its arrival until its reply has been
 * written to the socket. Any thread may answer it; everything else runs on the event loop.
 */
final class MultiplexedCall implements Deadlines.Timed {
  /** The approximate overhead of a call. */
  private static final long FIXED_BYTES = 512;

  private final MultiplexStream stream;
  private final InFlightCalls inFlight;
  private final Reservation reservation = new Reservation();
  private final long id;
  private final long deadlineNanos;
  private volatile boolean answered;
  private @Nullable CallResponder<?, ?> responder;
  private boolean counted;
  private boolean ended;

  /** The part of the response that is still to be sent. */
  @GuardedBy("this")
  private @Nullable ByteString response;

  @GuardedBy("this")
  private @Nullable CallPart failure;

  MultiplexedCall(
      MultiplexStream stream,
      InFlightCalls inFlight,
      MemoryBudget.Account account,
      long id,
      long deadlineNanos) {
    this.stream = stream;
    this.inFlight = inFlight;
    this.id = id;
    this.deadlineNanos = deadlineNanos;
    reservation.open(account);
  }

  long id() {
    return id;
  }

  /** Admits the call. Throws a KvException if there is no memory or the listener is draining. */
  void admit(int requestBytes) {
    if (!reserve(requestBytes)) {
      throw CallMemory.overBudget();
    }
    counted = inFlight.begin();
    if (!counted) {
      throw InFlightCalls.shuttingDown();
    }
  }

  boolean reserve(long messageBytes) {
    return reservation.growTo(FIXED_BYTES + messageBytes);
  }

  /** Rejects the call. Returns false if there is no memory even for that reply. */
  boolean reject(KvException why) {
    fail(why);
    return reservation.growTo(FIXED_BYTES, true);
  }

  void handledBy(CallResponder<?, ?> created) {
    responder = created;
  }

  Reservation reservation() {
    return reservation;
  }

  boolean isAnswered() {
    return answered;
  }

  synchronized void answer(ByteString bytes) {
    if (!answered) {
      answered = true;
      response = bytes;
      stream.reply(this);
    }
  }

  synchronized void fail(KvException why) {
    if (!answered) {
      answered = true;
      failure = Multiplex.failure(id, why);
      stream.reply(this);
    }
  }

  /** Takes the next part of the reply. Returns null if the client has cancelled the call. */
  synchronized @Nullable CallPart nextPart(int maxBytes) {
    ByteString rest = response;
    if (rest == null) {
      return failure;
    }
    boolean more = rest.size() > maxBytes;
    ByteString piece = more ? rest.substring(0, maxBytes) : rest;
    response = more ? rest.substring(maxBytes) : null;
    if (!more) {
      reservation.shrinkTo(FIXED_BYTES + maxBytes);
    }
    return CallPart.newBuilder().setId(id).setMessage(piece).setMore(more).build();
  }

  /** Discards the reply. Returns false if the stream has been given one, and will end the call. */
  boolean cancel() {
    boolean wasAnswered;
    synchronized (this) {
      wasAnswered = answered;
      answered = true;
      failure = null;
      discardResponse();
    }
    abandon();
    return !wasAnswered;
  }

  /** Fails the call, also if its response is waiting for a client that does not read. */
  @Override
  public void expire() {
    stream.untime(this);
    KvException late =
        new KvException(
            ErrorCode.DEADLINE_EXCEEDED,
            Outcomes.ifUnknown(responder != null && responder.request.isWrite()),
            "the deadline passed before the response was sent");
    synchronized (this) {
      if (discardResponse()) {
        failure = Multiplex.failure(id, late);
      }
      fail(late);
    }
    abandon();
  }

  @GuardedBy("this")
  private boolean discardResponse() {
    if (response == null) {
      return false;
    }
    response = null;
    reservation.shrinkTo(FIXED_BYTES);
    return true;
  }

  /** Tells the handler to stop, and no longer lets the call delay a shutdown. */
  private void abandon() {
    uncount();
    CallResponder<?, ?> known = responder;
    responder = null;
    if (known != null) {
      known.cancelled();
    }
  }

  private void uncount() {
    if (counted) {
      counted = false;
      inFlight.end();
    }
  }

  void end() {
    ended = true;
    reservation.close();
    uncount();
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public boolean hasEnded() {
    return ended;
  }
}
