package dev.quoin.kv.transport.netty.binary;

import dev.quoin.kv.internal.call.PostponedReads;
import dev.quoin.kv.internal.call.ResultRoom;
import dev.quoin.kv.internal.call.WriteResults;
import dev.quoin.kv.listener.server.ConnectionContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The large responses that the socket of a connection has yet to take, and the calls that wait for
 * room behind them. Methods must be called on the event loop.
 */
final class WaitingResponses {
  /** The approximate size of the objects of a waiting call. */
  private static final int CALL_BYTES = 512;

  final PostponedReads reads;
  final WriteResults writes;
  private final ConnectionContext context;
  private final Set<NativeResponder> waiting = new HashSet<>();
  private List<ResultRoom> unsent = new ArrayList<>(0);
  private long waitingBytes;
  private boolean hasLargeResponses;
  private long lastLargeNanos;

  WaitingResponses(ConnectionContext context) {
    this.context = context;
    this.reads = context.memory().newPostponedReads();
    this.writes = context.memory().newWriteResults();
  }

  /** Charges the request of a waiting call to the listener. Returns false if it does not fit. */
  boolean add(NativeResponder call) {
    long total = waitingBytes + CALL_BYTES + call.bytes();
    if (!context.memory().reserveQueued(total)) {
      return false;
    }
    waitingBytes = total;
    return waiting.add(call);
  }

  /** Ends the wait of a call. Returns false if it was not waiting. */
  boolean remove(NativeResponder call) {
    if (!waiting.remove(call)) {
      return false;
    }
    waitingBytes -= CALL_BYTES + call.bytes();
    context.memory().reserveQueued(waitingBytes);
    return true;
  }

  void largeResponseWritten() {
    hasLargeResponses = true;
    lastLargeNanos = context.clock().nanos();
  }

  /**
   * Returns the time from which a request that is read now has waited for the node. Waiting behind
   * the connection's own large responses is no sign of overload.
   */
  long arrivedNanos() {
    long estimate = context.arrivedNanos();
    return hasLargeResponses && lastLargeNanos - estimate > 0 ? lastLargeNanos : estimate;
  }

  /** Keeps the room of a written response until the next {@link #drained}. */
  void keep(ResultRoom room) {
    unsent.add(room);
  }

  /** Called when the channel has become writable, or has closed. */
  void drained() {
    if (!unsent.isEmpty()) {
      List<ResultRoom> sent = unsent;
      unsent = new ArrayList<>(0);
      sent.forEach(ResultRoom::release);
    }
  }
}
