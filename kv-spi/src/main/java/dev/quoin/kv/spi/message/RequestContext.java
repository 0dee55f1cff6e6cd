package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * What every request carries beside its own fields. On the wire the deadline is the time that
 * remains, so that clocks need not agree.
 *
 * @param deadlineNanos when the call's time is up, on the clock of the process that holds this
 * @param session the client's session, or {@link #NO_SESSION}
 * @param sequence the number of this write within the session, from 1; 0 without a session and for
 *     reads
 * @param acknowledged up to which sequence the client has seen every answer
 * @param principal in whose name the call is made, or null for nobody's
 * @param trace the W3C trace parent and, after a space, the trace state if there is one; or null
 * @param readToken what the session has seen, for sequential reads, or null
 * @param mapEpoch the epoch of the shard map the client went by, or 0
 * @param hops how many nodes have forwarded this request: 0 or 1
 * @param stamp the hybrid time that a client has given a write to an eventual pool, or {@link
 *     #NO_STAMP}. All attempts of the write carry the same stamp, which fixes its place in the
 *     order of its key. A fast write that a later one has beaten is answered by {@link
 *     Response.ConditionFailed}. On {@link Request.GetShardMap}, any stamp asks for {@link
 *     dev.quoin.kv.spi.routing.ShardMap.Pool#time}; a transport that drops stamps therefore never
 *     sees them on writes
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
    long stamp) {
  /** The stamp of a write that the node is to stamp. */
  public static final long NO_STAMP = 0;

  /** The session of a client that has none: a write sent twice may happen twice. */
  public static final long NO_SESSION = 0;

  /** How often a request may be forwarded. */
  public static final int MAX_HOPS = 1;

  /** Creates a context without a stamp. */
  public RequestContext(
      long deadlineNanos,
      long session,
      long sequence,
      long acknowledged,
      @Nullable String principal,
      @Nullable String trace,
      @Nullable Bytes readToken,
      long mapEpoch,
      int hops) {
    this(
        deadlineNanos,
        session,
        sequence,
        acknowledged,
        principal,
        trace,
        readToken,
        mapEpoch,
        hops,
        NO_STAMP);
  }

  /** Returns the context of a call of which nothing is known but its deadline. */
  public static RequestContext until(long deadlineNanos) {
    return new RequestContext(deadlineNanos, NO_SESSION, 0, 0, null, null, null, 0, 0);
  }

  /** Returns the same context with another deadline, or with the same one on another clock. */
  public RequestContext withDeadline(long nanos) {
    return new RequestContext(
        nanos, session, sequence, acknowledged, principal, trace, readToken, mapEpoch, hops, stamp);
  }

  /** Returns the same context for a write of a session. */
  public RequestContext withSession(long number, long itsSequence, long itsAcknowledged) {
    return new RequestContext(
        deadlineNanos,
        number,
        itsSequence,
        itsAcknowledged,
        principal,
        trace,
        readToken,
        mapEpoch,
        hops,
        stamp);
  }

  /**
   * Returns the same context for a request that goes by a shard map, or by none.
   *
   * @param epoch the epoch of the map, or 0
   * @param token what the session has seen, or null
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
        stamp);
  }

  /** Returns the same context for a request that is a part of this trace, or of none. */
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
        stamp);
  }

  /** Returns the same context with another stamp. */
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
        hybridTime);
  }

  /** Returns the nanoseconds that remain at {@code nowNanos}; 0 or less if the time is up. */
  public long remainingNanos(long nowNanos) {
    return deadlineNanos - nowNanos;
  }
}
