package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartSplit;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.cluster.hosting.Comparisons;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Places the children of a split, and checks that the nodes have room for them. Thread-safe. */
record SplitPlanner(Remote remote, UsageReports usage, Comparisons comparisons) {
  /**
   * The disk space that a copy needs per byte of entries, for the engine's overhead and new writes.
   */
  private static final double OVERHEAD = 1.5;

  /** Each table of a child has an index of some minimum size, however few keys it gets. */
  private static final long MAX_FIXED_INDEX_BYTES = 1 << 20;

  /** The copy also passes through the log, which grows by up to two files before it reuses any. */
  private static final long MAX_LOG_GROWTH_BYTES = 128L << 20;

  /** Starts splitting a pool of {@code shards}, unless that split has already been started. */
  CompletableFuture<?> start(String name, long shards, long deadlineNanos) {
    CatalogState state = remote.view().state();
    CatalogState.Pool pool =
        state.dataPools().stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                KvException.notApplied(
                    ErrorCode.NOT_FOUND,
                    "cannot split pool %s; the pools that hold data are %s"
                        .formatted(
                            name,
                            state.dataPools().stream().map(CatalogState.Pool::name).toList())));
    if (pool.mode() != PoolMode.RAFT) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "pool " + name + " is eventual; only a pool in raft mode can be split");
    }
    Split pending = state.lineage().pending(name);
    int count = pool.groups().size();
    if (count == 2 * shards
        || (count == shards && pending != null && pending.stage() == Split.Stage.COPYING)) {
      return CompletableFuture.completedFuture(null);
    } else if (count != shards) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "pool %s has %s shards, not %s".formatted(name, count, shards));
    }
    Map<String, CompletableFuture<Usage>> reports = new TreeMap<>();
    for (String id : state.usable()) {
      String node = new NodeId(id).name();
      reports.put(
          id,
          usage
              .of(node, deadlineNanos)
              .exceptionally(failure -> {
                throw KvException.notApplied(
                    ErrorCode.UNAVAILABLE,
                    "cannot check the memory and disk of node %s (%s); start or drain the node before splitting"
                        .formatted(node, Failure.of(failure).getMessage()),
                    failure);
              }));
    }
    return CompletableFuture.allOf(reports.values().toArray(CompletableFuture[]::new))
        .thenCompose(done -> checkUndisputed(pool))
        .thenComposeAsync(
            done -> {
              Map<String, Usage> nodes = new TreeMap<>();
              reports.forEach((id, report) -> nodes.put(id, report.join()));
              return remote.catalog().change(plan(state, pool, nodes), deadlineNanos);
            },
            remote.executor());
  }

  /** The children would all get the entries of one replica, which may be the wrong one. */
  private CompletableFuture<Void> checkUndisputed(CatalogState.Pool pool) {
    return CompletableFuture.allOf(
        pool.groups().stream()
            .map(group ->
                comparisons
                    .isDisputed(group)
                    .thenAccept(isDisputed -> {
                      if (isDisputed) {
                        throw KvException.notApplied(
                            ErrorCode.CONDITION_FAILED,
                            "cannot split pool %s while the replicas of group %s differ; see entry 16 of docs/guides/operations.md"
                                .formatted(pool.name(), group));
                      }
                    }))
            .toArray(CompletableFuture[]::new));
  }

  private static StartSplit plan(
      CatalogState state, CatalogState.Pool pool, Map<String, Usage> nodes) {
    List<List<String>> children = state.place(pool.name(), 2 * pool.groups().size(), pool.copies());
    List<Long> sizes =
        pool.groups().stream()
            .map(group ->
                nodes.values().stream()
                    .map(node -> node.liveBytes().get(group))
                    .filter(Objects::nonNull)
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() ->
                        KvException.notApplied(
                            ErrorCode.UNAVAILABLE,
                            "no node has opened group " + group + " yet; see kv status")))
            .toList();
    nodes.forEach((id, node) -> {
      long disk = 0;
      long memory = 0;
      for (int child = 0; child < children.size(); child++) {
        if (children.get(child).contains(id)) {
          disk += (long) (OVERHEAD * sizes.get(child / 2) / 2);
          long half = indexBytes(pool.groups().get(child / 2), nodes) / 2;
          memory += half + Math.min(half, MAX_FIXED_INDEX_BYTES);
        }
      }
      disk += Math.min(disk, MAX_LOG_GROWTH_BYTES);
      String shortage = node.shortage(new NodeId(id).name(), Priority.BACKGROUND, memory, disk);
      if (shortage != null) {
        throw KvException.notApplied(
            ErrorCode.NO_SPACE,
            "splitting pool %s needs %s, because the old shards remain until the new ones serve; make room or add nodes first"
                .formatted(pool.name(), shortage));
      }
    });
    long lastIndex = nodes.values().stream().mapToLong(Usage::lastIndex).max().orElse(0);
    return new StartSplit(
        pool.name(),
        children,
        lastIndex + Lineage.INDEX_GAP,
        sizes.stream().mapToLong(Long::longValue).sum());
  }

  private static long indexBytes(long group, Map<String, Usage> nodes) {
    return nodes.values().stream()
        .mapToLong(node -> node.indexBytes().getOrDefault(group, 0L))
        .max()
        .orElse(0);
  }
}
