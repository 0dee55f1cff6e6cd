package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The waits of {@code DurableCalls} for a client. A cluster applies only what is durable, so it
 * needs no request. A standalone node answers a transaction only once the last writes to its keys
 * are durable, also if it writes nothing.
 */
record ClientDurableReads(Calls calls, ShardMaps maps, String keyspace, long nanos) {
  /** The result of the checks does not matter. */
  void await(Collection<Bytes> keys) {
    if (!keys.isEmpty() && isStandalone()) {
      check(keys.stream().map(this::absent).toList());
    }
  }

  /** The check of a range, however small, covers all keys of a node. */
  void awaitAll(Bytes anyKey) {
    if (isStandalone()) {
      Check range = new Check.RangeUnchanged(keyspace, KeyRange.single(anyKey), 0, 0);
      check(List.of(range));
    }
  }

  /** A new client may not know yet, and on a cluster a check would create an absent keyspace. */
  private boolean isStandalone() {
    if (maps.isCluster() || maps.isStandalone()) {
      return !maps.isCluster();
    }
    try {
      Request ask = new Request.GetShardMap(0);
      return !(calls.await(calls.call(nanos, ask, Function.identity())) instanceof Response.Mapped);
    } catch (KvException e) {
      if (!e.isUnsupportedOperation()) {
        throw e;
      }
      return true;
    }
  }

  private Check absent(Bytes key) {
    return new Check.Unchanged(keyspace, key, null);
  }

  private void check(List<Check> checks) {
    Request request = new Request.Transact(checks, List.of(), List.of());
    try {
      var _ = calls.await(calls.call(Math.max(0, nanos), request, Function.identity()));
    } catch (KvException e) {
      // A read-only store opens no session, and has nothing to sync.
      if (e.code() != ErrorCode.UNSUPPORTED) {
        // The client takes every transaction for a write.
        throw e.outcome() == Outcome.NOT_APPLIED
            ? e
            : KvException.notApplied(e.code(), String.valueOf(e.getMessage()), e);
      }
    }
  }
}
