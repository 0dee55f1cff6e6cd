package dev.quoin.kv.core.operation;

import dev.quoin.kv.spi.message.Response;
import java.util.List;

/**
 * A query that reads several keys and ranges of one shard at one instant, in any of its keyspaces.
 *
 * <p>Like every linearizable read, it waits for keys that a transaction has locked. While
 * transactions across shards keep overlapping, some key of a wide read may always be locked. The
 * replica then responds with {@link #LOCKED}, and the caller queues for the locks through the log.
 */
public sealed interface CompoundQuery extends Query
    permits ReadOnlyTransaction, SnapshotQuery.Take {
  /** The response of a replica that has found no instant without locks. */
  Response LOCKED = Response.Found.NOTHING;

  /** Returns simple queries that together cover the keys that this one reads. */
  List<Query> reads();
}
