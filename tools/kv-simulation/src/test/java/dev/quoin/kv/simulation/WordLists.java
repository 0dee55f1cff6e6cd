package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Keeps a list of words in each shard of a cluster, as the value of one key. Words are appended
 * without a session, so a replica's list shows which writes it has applied, how often and in which
 * order.
 */
final class WordLists {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final ClusterDriver cluster;
  private final int keyspace;
  private final Map<Long, Bytes> keys = new TreeMap<>();

  /** Waits until every node has a replica of every shard, and chooses a key in each shard. */
  WordLists(ClusterDriver cluster) {
    this.cluster = cluster;
    ShardMap map = cluster.shardMap();
    ShardMap.KeyspaceRoute route = map.keyspace(Kv.DEFAULT_KEYSPACE);
    this.keyspace = route.number();
    int shards = ClusterOperations.groups(cluster, ClusterOperations.POOL).size();
    for (int i = 0; keys.size() < shards; i++) {
      Bytes key = utf8("list-" + i);
      keys.putIfAbsent(map.shard(route, key).group(), key);
    }
    for (String node : cluster.nodes()) {
      for (long group : groups()) {
        cluster.until("the replicas of " + node, () -> replica(node, group).isPresent());
      }
    }
  }

  Set<Long> groups() {
    return keys.keySet();
  }

  /** Returns the node that leads a group in the highest term, unless it is stopped or paused. */
  Optional<String> leader(long group) {
    return cluster.nodes().stream()
        .flatMap(node -> replica(node, group).filter(it -> node.equals(it.leader())).stream())
        .max(Comparator.comparingInt(ReplicaStatus::term))
        .map(ReplicaStatus::leader);
  }

  /** Sends a word to a node once. The future fails unless the write is acknowledged. */
  CompletableFuture<Response> append(String node, long group, String word) {
    Request append =
        new Request.Update(Kv.DEFAULT_KEYSPACE, key(group), new Edit.Append(utf8(word + " ")));
    return cluster.node(node).call(append, TIMEOUT, UnaryOperator.identity());
  }

  /** Appends a word at the current leader until it is acknowledged, which may repeat the word. */
  void commit(long group, String word) {
    var _ =
        poll(
            word + " to commit",
            () ->
                leader(group)
                    .map(node ->
                        append(node, group, word).handle((done, failure) -> failure == null))
                    .filter(cluster::await));
  }

  /** Waits until the replica on a node has applied a word, and returns all of its words. */
  List<String> awaitWord(String node, long group, String word) {
    return poll(
        node + " to apply " + word,
        () ->
            replica(node, group)
                // A replica that is catching up would pass the read to another one.
                .filter(replica -> replica.leader() != null && !replica.catchingUp())
                .map(replica -> read(node, group))
                .filter(words -> words.contains(word)));
  }

  private <T> T poll(String what, Supplier<Optional<T>> attempt) {
    long deadline = cluster.world().time().nanos() + TIMEOUT.toNanos();
    while (cluster.world().time().nanos() < deadline) {
      Optional<T> result = attempt.get();
      if (result.isPresent()) {
        return result.get();
      }
      cluster.run(POLL_INTERVAL);
    }
    throw new AssertionError("timed out waiting for " + what + "\n" + cluster.timeline());
  }

  private List<String> read(String name, long group) {
    SimulatedNode node = cluster.node(name);
    Query get = new Query.Get(keyspace, key(group));
    Shard shard = requireNonNull(node.cluster()).shard(group);
    ReadResult read =
        cluster.await(shard.read(get, Consistency.EVENTUAL, 0, node.deadline(TIMEOUT)));
    Entry entry = ((Response.Found) read.response()).entry();
    return entry == null ? List.of() : List.of(entry.value().toUtf8().strip().split(" ", -1));
  }

  private Optional<ReplicaStatus> replica(String name, long group) {
    Cluster node = cluster.node(name).cluster();
    return node == null || cluster.node(name).isPaused()
        ? Optional.empty()
        : node.replicas().stream().filter(replica -> replica.group() == group).findAny();
  }

  private Bytes key(long group) {
    return requireNonNull(keys.get(group));
  }
}
