package dev.quoin.kv.cluster.hosting;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.cluster.ComparisonProgress;
import dev.quoin.kv.cluster.Verdict;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.peer.ComparedReplica;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The comparisons that this node runs, for its scrub or for an operator. Thread-safe. */
public final class Comparisons {
  private static final System.Logger LOG = System.getLogger(Comparisons.class.getName());

  private final String self;
  private final Supplier<CatalogState> catalog;
  private final HostedGroups groups;
  private final ShardCalls peers;
  private final Scheduler scheduler;
  private final ClusterListener listener;

  @GuardedBy("this")
  private @Nullable List<Long> requested;

  @GuardedBy("this")
  private final Map<Long, Verdict> verdicts = new TreeMap<>();

  @GuardedBy("this")
  private long bytes;

  Comparisons(
      String self,
      Supplier<CatalogState> catalog,
      HostedGroups groups,
      ShardCalls peers,
      Scheduler scheduler,
      ClusterListener listener) {
    this.self = self;
    this.catalog = catalog;
    this.groups = groups;
    this.peers = peers;
    this.scheduler = scheduler;
    this.listener = listener;
  }

  /** Compares the replicas of one shard. See {@link Comparison}. */
  CompletableFuture<Verdict> compare(long group, Duration pause, LongConsumer compared) {
    return new Comparison(group, replicas(group), scheduler, pause, compared)
        .begin()
        .whenComplete((verdict, failure) -> report(group, verdict));
  }

  /** Returns whether a responding replica of a shard is in dispute. The future never fails. */
  public CompletableFuture<Boolean> isDisputed(long group) {
    return RangeDigests.askAll(replicas(group), ComparedReplica::provenance)
        .thenApply(known -> known.values().stream().anyMatch(Provenance::isDisputed));
  }

  private Map<String, ComparedReplica> replicas(long group) {
    CatalogState.Group known = catalog.get().groups().get(group);
    Map<String, ComparedReplica> replicas = new TreeMap<>();
    for (String id : known == null ? List.<String>of() : known.replicas()) {
      String node = new NodeId(id).name();
      GroupReplica local = node.equals(self) ? groups.get(group) : null;
      replicas.put(node, local != null ? local.compared() : peers.compared(node, group));
    }
    return replicas;
  }

  private void report(long group, Verdict verdict) {
    if (verdict.kind() == Verdict.Kind.REBUILDING || verdict.kind() == Verdict.Kind.UNDECIDED) {
      LOG.log(System.Logger.Level.WARNING, verdict.detail());
      listener.replicasDiffer(group);
    }
  }

  /**
   * Starts comparing all Raft shards, one after another and without pauses, unless it already is.
   */
  public synchronized void compareAll() {
    if (requested != null && verdicts.size() < requested.size()) {
      return;
    }
    CatalogState state = catalog.get();
    List<Long> shards =
        state.groups().keySet().stream()
            .filter(group -> group != CatalogState.CATALOG_GROUP)
            .filter(group -> state.isServing(group) && !state.isEventual(group))
            .sorted()
            .toList();
    requested = shards;
    verdicts.clear();
    bytes = 0;
    compareFrom(shards, 0);
  }

  private void compareFrom(List<Long> shards, int position) {
    if (position < shards.size()) {
      long group = shards.get(position);
      scheduler.execute(() -> {
        var _ =
            compare(group, Duration.ZERO, this::addBytes)
                .thenAccept(verdict -> {
                  addVerdict(group, verdict);
                  compareFrom(shards, position + 1);
                });
      });
    }
  }

  private synchronized void addBytes(long more) {
    bytes += more;
  }

  private synchronized void addVerdict(long group, Verdict verdict) {
    verdicts.put(group, verdict);
  }

  /** Returns the progress of the latest {@link #compareAll}, or null if there was none. */
  public synchronized @Nullable ComparisonProgress progress() {
    return requested == null
        ? null
        : new ComparisonProgress(requested.size(), new TreeMap<>(verdicts), bytes);
  }
}
