package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;

/**
 * Rejects a request that would exhaust the heap even on an idle node, before it is proposed. It
 * assumes that the other nodes have the same heap, and that the replicas are spread evenly.
 */
record HeapLimits(long heapBytes) {
  /** A member's budget does not apply, because these limits only avert an OutOfMemoryError. */
  static final HeapLimits PROCESS = new HeapLimits(HeapShare.WHOLE.heapBytes());

  /** What any node accepts. The limit on values applies to single puts instead. */
  private static final int MIN_WRITE_BYTES = 2 << 20;

  /** Twice what a standalone node needs, because a write is also decoded from its log entry. */
  private static final int HEAP_PER_KEY = 2 * RequestKeys.HEAP_PER_KEY;

  /** Throws TOO_LARGE if a request has too many keys, or writes too many bytes. */
  void check(Request request, CatalogState state) {
    RequestType type = request.type();
    // Each step of a transaction also has a result, which passes through the log.
    int heapPerKey = type == RequestType.TRANSACT ? 2 * HEAP_PER_KEY : HEAP_PER_KEY;
    RequestKeys.check(RequestKeys.count(request), heapBytes / heapPerKey);
    long bytes = type == RequestType.BATCH || type == RequestType.TRANSACT ? request.bytes() : 0;
    if (bytes <= MIN_WRITE_BYTES) {
      return;
    }
    long max =
        Share.CLUSTER_WRITE.of(heapBytes - replicasPerNode(state, 0) * HeapShare.REPLICA_BYTES);
    if (bytes > max) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "the write has %s bytes, but this node's heap allows %s; send fewer keys at a time"
              .formatted(bytes, Math.max(max, MIN_WRITE_BYTES)));
    }
  }

  /** Throws TOO_LARGE if the empty replicas of a new pool would leave too little of the heap. */
  void checkPool(int shards, int copies, CatalogState state) {
    long replicas = replicasPerNode(state, (long) shards * Math.min(copies, nodes(state)));
    long max = Share.EMPTY_REPLICAS.of(heapBytes) / HeapShare.REPLICA_BYTES;
    if (replicas > max) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "each node would have about %s replicas, but its heap allows %s; create fewer shards, or add nodes or heap"
              .formatted(replicas, max));
    }
  }

  private static long replicasPerNode(CatalogState state, long added) {
    long all = state.groups().values().stream().mapToLong(group -> group.replicas().size()).sum();
    return (all + added) / nodes(state);
  }

  private static int nodes(CatalogState state) {
    return Math.max(1, state.usable().size());
  }
}
