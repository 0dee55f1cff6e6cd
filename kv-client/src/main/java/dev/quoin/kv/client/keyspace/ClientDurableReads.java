package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.api.internal.DurableReads;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link DurableReads} for a client. A cluster applies only what is durable, so it needs
 * no request. A standalone node answers a transaction only once the last writes to its keys are
 * durable, also if it writes nothing.
 */
record ClientDurableReads(Calls calls, ShardMaps maps, String keyspace, long nanos) {
  /** The result of the checks does not matter. */
  void await(Collection<Bytes> keys) {
    if (!keys.isEmpty() && isStandalone()) {
      var _ = execute(calls, keys.stream().map(this::absent).toList(), List.of(), List.of());
    }
  }

  /** The check of a range, however small, covers all keys of a node. */
  void awaitAll(Bytes anyKey) {
    if (isStandalone()) {
      Check range = new Check.RangeUnchanged(keyspace, KeyRange.single(anyKey), 0, 0);
      var _ = execute(calls, List.of(range), List.of(), List.of());
    }
  }

  /**
   * Implements {@link DurableReads#getAllToWrite} with one request, or returns null if the store is
   * not known to be a standalone node that takes it.
   */
  @Nullable Map<Bytes, Entry> tryRead(List<Bytes> keys, Bytes decisive, DurableReads.Ends ends) {
    if (!maps.isStandalone()) {
      return null;
    }
    EscapedWrites.recordReads(calls.accepted(), keyspace, keys);
    List<Request> all = new ArrayList<>(keys.size());
    List<Request> others = new ArrayList<>(keys.size());
    for (Bytes key : keys) {
      Request get = new Request.Get(keyspace, key, ReadOptions.DEFAULT);
      all.add(get);
      if (!key.equals(decisive)) {
        others.add(get);
      }
    }
    // With this flag, the node does not wait if the check fails, because a write will follow.
    Calls target = ends == DurableReads.Ends.IF_ABSENT ? calls.validated() : calls;
    Response.Transacted done = execute(target, List.of(absent(decisive)), others, all);
    if (done == null) {
      return null;
    }
    Map<Bytes, Entry> found = new LinkedHashMap<>();
    for (Response response : done.responses()) {
      if (response instanceof Response.Found(Entry entry, long _) && entry != null) {
        found.put(entry.key(), entry);
      }
    }
    return found;
  }

  /** A new client may not know yet, and on a cluster a check would create an absent keyspace. */
  private boolean isStandalone() {
    if (maps.isCluster() || maps.isStandalone()) {
      return !maps.isCluster();
    }
    try {
      Request ask = new Request.GetShardMap(0);
      return !(Calls.await(calls.call(nanos, ask, Function.identity())) instanceof Response.Mapped);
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

  /**
   * Returns null if the store is read-only, so that it opens no session and has nothing to sync.
   */
  private Response.@Nullable Transacted execute(
      Calls target, List<Check> checks, List<Request> then, List<Request> otherwise) {
    Request request = new Request.Transact(checks, then, otherwise);
    try {
      return Calls.await(
          target.call(Math.max(0, nanos), request, Response.Transacted.class, done -> done));
    } catch (KvException e) {
      if (e.code() == ErrorCode.UNSUPPORTED) {
        return null;
      }
      // The client takes every transaction for a write.
      throw e.outcome() == Outcome.NOT_APPLIED
          ? e
          : KvException.notApplied(e.code(), String.valueOf(e.getMessage()), e);
    }
  }
}
