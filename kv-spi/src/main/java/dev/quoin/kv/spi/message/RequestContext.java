package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The metadata that accompanies every request. Transports send the deadline as the remaining time,
 * so the clocks of client and node need not agree.
 *
 * @param deadlineNanos the call's deadline, on the monotonic clock of the current process
 * @param session the client's session, or {@link #NO_SESSION}
 * @param sequence the number of this write within the session, from 1; 0 for reads and without a
 *     session
 * @param acknowledged the sequence number up to which the client has received every response
 * @param principal the user on whose behalf the call is made, or null
 * @param trace the W3C trace parent and, after a space, the trace state if there is one; or null
 * @param readToken the encoded log positions that the client has seen, for sequential reads; or
 *     null
 * @param mapEpoch the epoch of the shard map by which the client routed the request, or 0
 * @param hops the number of nodes that have forwarded this request: 0 or 1
 * @param stamp the hybrid time that the client assigned to a write to an eventual pool, or {@link
 *     #NO_STAMP}. All attempts of the write carry the same stamp, which orders it among the writes
 *     of its key. A fast write that has lost to a later write gets {@link
 *     Response.ConditionFailed}. On {@link Request.GetShardMap}, any stamp asks for {@link
 *     dev.quoin.kv.spi.routing.ShardMap.Pool#time}. Clients stamp writes only after they have
 *     received that time, so a transport that drops stamps never gets a stamped write
 * @param isValidated whether this is a linearizable get whose result a transaction's commit will
 *     validate, so that a stale one costs only another attempt. If the request has a map epoch, the
 *     shard's leader answers without a quorum round, at the position of the read token or later.
 *     Any other node redirects it. A transport may drop the flag, which only costs that round
 */
public record RequestContext(
    long deadlineNanos,
    long session,
    long sequence,
    long acknowledged,
    @Nullable String principal,
    @Nullable String trace,
    @Nullable Bytes readToken,
    long mapEpoch,
    int hops,
    long stamp,
    boolean isValidated) {
  /** The stamp of a write whose timestamp the node assigns. */
  public static final long NO_STAMP = 0;

  /** The session number of a client without a session, whose retried writes may apply twice. */
  public static final long NO_SESSION = 0;

  /** The maximum number of times that a request is forwarded. */
  public static final int MAX_HOPS = 1;

  /** Returns a context that has only a deadline. */
  public static RequestContext until(long deadlineNanos) {
    return new RequestContext(
        deadlineNanos, NO_SESSION, 0, 0, null, null, null, 0, 0, NO_STAMP, false);
  }

  /** Returns a copy with the given deadline. */
  public RequestContext withDeadline(long nanos) {
    return new RequestContext(
        nanos,
        session,
        sequence,
        acknowledged,
        principal,
        trace,
        readToken,
        mapEpoch,
        hops,
        stamp,
        isValidated);
  }

  /** Returns a copy with the given session, sequence number and acknowledged sequence number. */
  public RequestContext withSession(long number, long newSequence, long newAcknowledged) {
    return new RequestContext(
        deadlineNanos,
        number,
        newSequence,
        newAcknowledged,
        principal,
        trace,
        readToken,
        mapEpoch,
        hops,
        stamp,
        isValidated);
  }

  /**
   * Returns a copy with the given routing information.
   *
   * @param epoch the epoch of the client's shard map, or 0
   * @param token the read token, or null
   */
  public RequestContext withRoute(long epoch, @Nullable Bytes token) {
    return new RequestContext(
        deadlineNanos,
        session,
        sequence,
        acknowledged,
        principal,
        trace,
        token,
        epoch,
        hops,
        stamp,
        isValidated);
  }

  /** Returns a copy with the given trace context, or without one if {@code parent} is null. */
  public RequestContext withTrace(@Nullable String parent) {
    return new RequestContext(
        deadlineNanos,
        session,
        sequence,
        acknowledged,
        principal,
        parent,
        readToken,
        mapEpoch,
        hops,
        stamp,
        isValidated);
  }

  /** Returns a copy with the given stamp. */
  public RequestContext withStamp(long hybridTime) {
    return new RequestContext(
        deadlineNanos,
        session,
        sequence,
        acknowledged,
        principal,
        trace,
        readToken,
        mapEpoch,
        hops,
        hybridTime,
        isValidated);
  }

  /** Returns a copy with the given {@link #isValidated} flag. */
  public RequestContext withValidated(boolean flag) {
    return new RequestContext(
        deadlineNanos,
        session,
        sequence,
        acknowledged,
        principal,
        trace,
        readToken,
        mapEpoch,
        hops,
        stamp,
        flag);
  }

  /** Returns the nanoseconds from {@code nowNanos} to the deadline; 0 or less if it has passed. */
  public long remainingNanos(long nowNanos) {
    return deadlineNanos - nowNanos;
  }
}
