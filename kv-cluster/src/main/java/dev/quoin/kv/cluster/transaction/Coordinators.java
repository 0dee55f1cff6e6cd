package dev.quoin.kv.cluster.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the transactions that this node coordinates, and finds orphans, which have no coordinator.
 * A wrong result costs time but is safe, because only the deciding group commits or aborts a
 * transaction. Thread-safe.
 */
public final class Coordinators {
  /** A node that does not respond within this time is assumed to coordinate no transaction. */
  private static final Duration QUERY_TIMEOUT = Duration.ofMillis(750);

  private final PeerCalls calls;
  private final Clock clock;
  private final Set<TransactionId> own = ConcurrentHashMap.newKeySet();

  public Coordinators(PeerCalls calls, Clock clock) {
    this.calls = calls;
    this.clock = clock;
    calls.serve(Kind.COORDINATED, (from, request) -> serve(request));
  }

  /** Registers this node as a transaction's coordinator until the returned task is run. */
  public Runnable claim(TransactionId id) {
    own.add(id);
    return () -> own.remove(id);
  }

  private CompletableFuture<Bytes> serve(Bytes request) {
    return CompletableFuture.completedFuture(
        encode(decode(request).stream().filter(own::contains).toList()));
  }

  /** Returns the transactions that neither this node nor any of {@code nodes} coordinates. */
  public CompletableFuture<List<TransactionId>> orphans(
      List<TransactionId> ids, Collection<String> nodes) {
    List<TransactionId> foreign = without(ids, own);
    CompletableFuture<List<TransactionId>> orphans = CompletableFuture.completedFuture(foreign);
    if (foreign.isEmpty()) {
      return orphans;
    }
    Bytes request = encode(foreign);
    for (String node : nodes) {
      CompletableFuture<List<TransactionId>> claimed =
          calls
              .call(node, Kind.COORDINATED, request, clock.nanos() + QUERY_TIMEOUT.toNanos())
              .thenApply(Coordinators::decode)
              .exceptionally(failure -> List.of());
      orphans = orphans.thenCombine(claimed, (left, remote) -> without(left, Set.copyOf(remote)));
    }
    return orphans;
  }

  private static List<TransactionId> without(List<TransactionId> ids, Set<TransactionId> claimed) {
    return ids.stream().filter(id -> !claimed.contains(id)).toList();
  }

  private static Bytes encode(List<TransactionId> ids) {
    BinaryWriter out = new BinaryWriter();
    return out.list(ids, id -> out.number(id.notAfter()).number(id.number())).finish();
  }

  private static List<TransactionId> decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "transactions");
    List<TransactionId> ids =
        in.list("count", from -> new TransactionId(from.number(), from.number()));
    in.end();
    return ids;
  }
}
