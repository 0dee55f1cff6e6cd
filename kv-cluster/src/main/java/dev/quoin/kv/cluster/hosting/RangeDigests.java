package dev.quoin.kv.cluster.hosting;

import dev.quoin.kv.cluster.shard.peer.ComparedReplica;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica.Reply;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica.Request;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.FrozenState.Digest;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Gets the digests of one range from a shard's replicas, all at the same log index. Nothing is
 * written to the log and no replica pauses, so under writes the index must lie far enough ahead for
 * the request to arrive in time. The distance adapts. Calls must not overlap.
 */
final class RangeDigests {
  private static final int MAX_ATTEMPTS = 16;

  private final Map<String, ComparedReplica> replicas;

  /** How many entries the next index lies ahead of the commit index. */
  private volatile long distance;

  RangeDigests(Map<String, ComparedReplica> replicas) {
    this.replicas = replicas;
  }

  /** Returns the digests by node, without the replicas that gave none. Never fails. */
  CompletableFuture<Map<String, Digest>> fetch(Position from) {
    distance /= 2;
    return ask(new Request(0, from)).thenCompose(replies -> attempt(from, commitIndex(replies), 1));
  }

  private CompletableFuture<Map<String, Digest>> attempt(
      Position from, long committed, int number) {
    long index = committed + distance;
    return ask(new Request(index, from))
        .thenCompose(replies -> {
          Map<String, Digest> digests = new TreeMap<>();
          replies.forEach((node, reply) -> digests.compute(node, (same, none) -> reply.digest()));
          if (digests.size() == replies.size() || number == MAX_ATTEMPTS) {
            return CompletableFuture.completedFuture(digests);
          }
          long now = commitIndex(replies);
          distance = now > index ? 2 * distance + 2 : 0;
          return attempt(from, now, number + 1);
        });
  }

  private static long commitIndex(Map<String, Reply> replies) {
    return replies.values().stream().mapToLong(Reply::commitIndex).max().orElse(0);
  }

  private CompletableFuture<Map<String, Reply>> ask(Request request) {
    return askAll(replicas, replica -> replica.digest(request));
  }

  /** Omits a replica that fails. The comparison reports it as not compared. */
  static <T> CompletableFuture<Map<String, T>> askAll(
      Map<String, ComparedReplica> replicas, Function<ComparedReplica, CompletableFuture<T>> call) {
    Map<String, T> replies = new ConcurrentSkipListMap<>();
    return CompletableFuture.allOf(
            replicas.entrySet().stream()
                .map(it ->
                    call.apply(it.getValue()).thenAccept(reply -> replies.put(it.getKey(), reply)))
                .toArray(CompletableFuture<?>[]::new))
        .handle((done, failure) -> replies);
  }
}
