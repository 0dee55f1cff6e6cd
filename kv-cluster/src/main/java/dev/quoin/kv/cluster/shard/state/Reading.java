package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.spi.message.Response;

/**
 * A replica's response to a query, and whether the expiries that it shows are final. An expiry
 * takes effect at the first log entry whose time has reached it, unless a transaction holds the
 * key.
 *
 * @param unloggedMillis the latest expiry shown that the log has not reached, in milliseconds since
 *     1970, or 0. A write in flight, or one of a leader with a slower clock, may still extend it
 * @param isLocked whether an undecided transaction may rely on an entry that is shown as expired
 * @param stateIndex the last log entry that the response can reflect, or {@link Long#MAX_VALUE} if
 *     unknown
 */
public record Reading(Response response, long unloggedMillis, boolean isLocked, long stateIndex) {
  Reading(Response response, long unloggedMillis, boolean isLocked) {
    this(response, unloggedMillis, isLocked, Long.MAX_VALUE);
  }

  Reading at(long index) {
    return new Reading(response, unloggedMillis, isLocked, index);
  }
}
