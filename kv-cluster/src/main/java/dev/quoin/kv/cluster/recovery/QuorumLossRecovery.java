package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.Catalog;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Lineage;
import dev.quoin.kv.cluster.membership.CatalogFile;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.cluster.recovery.ShardSalvage.Copy;
import dev.quoin.kv.cluster.recovery.ShardSalvage.Loss;
import dev.quoin.kv.cluster.recovery.ShardSalvage.Source;
import dev.quoin.kv.cluster.shard.eventual.CellCodec;
import dev.quoin.kv.cluster.shard.group.GroupLogView;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.log.SnapshotMetadata;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.Decision;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import dev.quoin.kv.cluster.shard.state.RangeTombstone;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Recovers a backup image from the surviving disks of a cluster that has lost its majority. Each
 * Raft group is taken from the replica that Raft would elect, including its whole log, because an
 * entry that is not known to be committed may still have been acknowledged. Logs are applied to
 * copies of the engines, and what is damaged on one disk is taken from another. Not thread-safe.
 */
public final class QuorumLossRecovery implements Image, AutoCloseable {
  /**
   * The recovery result for one shard.
   *
   * @param left the number of its replicas that were found on the disks
   * @param replicas the number of replicas it had
   * @param latestMillis the time of its latest recovered write, or 0 if earlier writes may be
   *     missing too
   */
  public record Finding(
      long group, String pool, PoolMode mode, int left, int replicas, long latestMillis) {
    /** Returns whether the surviving disks are certain to hold every acknowledged write. */
    public boolean isComplete() {
      return left == replicas || (mode == PoolMode.RAFT && left + replicas / 2 >= replicas);
    }
  }

  private record Disk(NodeDirectory directory, SharedLog log) {}

  private final Closers opened = new Closers();
  private final List<Disk> disks = new ArrayList<>();
  private final Map<Long, StorageEngine> engines = new TreeMap<>();
  private final Map<Long, KeyspaceStateMachine> machines = new TreeMap<>();
  private final List<Finding> findings = new ArrayList<>();
  private final Map<Long, List<String>> losses = new TreeMap<>();
  private final Path scratch;
  private final NodeStorage storage;
  private final Layout layout;
  private int undecided;

  /**
   * Reads the directories of stopped nodes. Blocks.
   *
   * @param scratch an empty directory for the copies, which the caller must remove
   * @param engine returns the engine factory for an engine name
   */
  public QuorumLossRecovery(
      List<Path> directories,
      Path scratch,
      Platform platform,
      PhysicalLogFactory log,
      Function<String, StorageEngineFactory> engine) {
    this.scratch = scratch;
    try {
      for (Path path : directories) {
        NodeDirectory directory =
            NodeDirectory.openMember(platform.files(), path, platform.random());
        opened.add(directory::close);
        disks.add(new Disk(directory, directory.openLog(log, platform, opened)));
      }
      CatalogState state = newestCatalog(platform.files());
      layout =
          ClusterExport.layoutOf(
              state,
              state.definitions().stream()
                  .map(keyspace -> new Layout.Lifetime(keyspace, 0, Layout.Lifetime.NEVER))
                  .toList(),
              platform.clock().wallMillis());
      storage = new NodeStorage(platform, log, engine.apply(layout.engine()), Map.of());
      for (Layout.Pool pool : layout.pools()) {
        pool.groups()
            .forEach(group ->
                read(
                    Objects.requireNonNull(state.groups().get(group)),
                    pool.mode(),
                    state.lineage()));
      }
      machines.values().forEach(this::resolveTransactions);
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }

  private CatalogState newestCatalog(FileStore files) {
    List<NodeIdentity> nodes = disks.stream().map(disk -> disk.directory().identity()).toList();
    if (nodes.stream().map(NodeIdentity::clusterId).distinct().count() != 1
        || nodes.stream().map(NodeIdentity::node).distinct().count() != nodes.size()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the directories must belong to different nodes of the same cluster, but belong to %s"
              .formatted(
                  nodes.stream()
                      .map(node -> node.node() + " in cluster " + node.clusterId())
                      .toList()));
    }
    return Stream.concat(
            disks.stream().map(disk -> new CatalogFile(files, disk.directory().catalog()).load()),
            holders(CatalogState.CATALOG_GROUP).stream()
                .limit(1)
                .map(disk -> catalogOf(disk.log().group(CatalogState.CATALOG_GROUP))))
        .filter(CatalogState::isBootstrapped)
        .max(Comparator.comparingLong(CatalogState::epoch))
        .orElseThrow(() ->
            KvException.notApplied(ErrorCode.DAMAGED, "none of the directories has a catalog"));
  }

  private static CatalogState catalogOf(GroupLog log) {
    Catalog catalog = new Catalog();
    SnapshotMetadata metadata = log.state().snapshot();
    if (metadata.index() > 0) {
      catalog.restore(metadata.chunks().stream().reduce(Bytes.EMPTY, Bytes::concat));
    }
    for (long index = metadata.index() + 1; index <= log.lastIndex(); index++) {
      Bytes command = new GroupLogView(log).read(index);
      if (command != null) {
        catalog.apply(index, command);
      }
    }
    return catalog.state();
  }

  /** Returns the disks that hold a replica of a group, with the most up-to-date log first. */
  private List<Disk> holders(long group) {
    Comparator<GroupLog> order =
        Comparator.comparingInt(QuorumLossRecovery::lastTerm)
            .thenComparingLong(GroupLog::lastIndex);
    return disks.stream()
        .filter(disk -> new StoredGroup(disk.log().group(group)).identity() != null)
        .sorted(Comparator.comparing(disk -> disk.log().group(group), order.reversed()))
        .toList();
  }

  private static int lastTerm(GroupLog log) {
    SnapshotMetadata metadata = log.state().snapshot();
    return log.lastIndex() > metadata.index() ? log.term(log.lastIndex()) : metadata.term();
  }

  private void read(CatalogState.Group group, PoolMode mode, Lineage lineage) {
    long number = group.number();
    ShardSalvage salvage =
        new ShardSalvage(storage, scratch.resolve(Long.toString(number)), opened);
    List<Disk> holders =
        mode == PoolMode.RAFT ? readRaft(number, lineage, salvage) : holders(number);
    KeyspaceStateMachine machine = machines.get(number);
    long latest = 0;
    if (mode == PoolMode.EVENTUAL && !holders.isEmpty()) {
      latest = mergeAll(number, holders, salvage);
    } else if (machine != null
        && (holders.isEmpty()
            || !lineage.isUnfilled(number, holders.get(0).log().group(number).lastIndex()))) {
      latest = machine.appliedTimestamp();
    }

    int members =
        (int)
            holders.stream()
                .filter(disk -> group.replicas().contains(disk.directory().identity().id().text()))
                .count();
    findings.add(
        new Finding(
            number,
            group.pool(),
            mode,
            members,
            group.replicas().size(),
            HybridLogicalClock.millis(latest)));
  }

  /**
   * Recovers a Raft shard with the best log that some engine continues. A replica that is being
   * rebuilt may have the best log, and no data. If the shard was recovered before and that group
   * has left nothing usable, the replicas that it replaced may still exist.
   *
   * @return the disks of this group whose logs are included
   */
  private List<Disk> readRaft(long number, Lineage lineage, ShardSalvage salvage) {
    KvException first = null;
    for (Long group = number; group != null; group = lineage.recoveries().get(group)) {
      long source = group;
      // A recovered group has an empty log until it has taken over its engine.
      List<Disk> holders =
          holders(source).stream()
              .filter(disk ->
                  !lineage.recoveries().containsKey(source)
                      || disk.log().group(source).lastIndex() > 0
                      || storage.platform().files().exists(disk.directory().engine(source)))
              .toList();
      for (int best = 0; best < holders.size(); best++) {
        GroupLogView log = new GroupLogView(holders.get(best).log().group(source));
        try {
          Copy copy = recoverRaft(source, holders, log, salvage);
          StorageEngine engine = copy.engine();
          engines.put(number, engine);
          machines.put(number, KeyspaceStateMachine.open(engine, StoreLayout.unlogged(engine)));
          copy.losses().forEach(loss -> report(number, loss));
          return source == number ? holders.subList(best, holders.size()) : List.of();
        } catch (KvException e) {
          if (e.code() != ErrorCode.DAMAGED) {
            throw e;
          }
          first = first == null ? e : first;
        }
      }
    }
    if (first != null) {
      throw first;
    }
    return List.of();
  }

  /** Recovers from the active engines of a group, or as a last resort from those set aside. */
  private static Copy recoverRaft(
      long group, List<Disk> holders, GroupLogView log, ShardSalvage salvage) {
    List<ReplicaDirectory> replicas =
        holders.stream().map(disk -> disk.directory().replica(group)).toList();
    try {
      return salvage.recover(replicas.stream().map(Source::activeIn).toList(), log::applyAll);
    } catch (KvException e) {
      List<Source> aside =
          replicas.stream()
              .flatMap(replica -> replica.enginesSetAside().stream())
              .map(Source::setAside)
              .toList();
      if (e.code() != ErrorCode.DAMAGED || aside.isEmpty()) {
        throw e;
      }
      return salvage.recover(aside, log::applyAll);
    }
  }

  /** Merges all readable cells. Their damage is a loss unless one replica is intact. */
  private long mergeAll(long group, List<Disk> holders, ShardSalvage salvage) {
    LastWriteWinsStore store = null;
    List<Loss> lost = new ArrayList<>();
    boolean hasIntact = false;
    boolean knowsPurges = false;
    for (Disk disk : holders) {
      try {
        Copy readable =
            salvage.recover(List.of(Source.activeIn(disk.directory().replica(group))), any -> {});
        StorageEngine copy = readable.engine();
        LastWriteWinsStore own = LastWriteWinsStore.open(copy, StoreLayout.unlogged(copy));
        if (store == null) {
          store = own;
          engines.put(group, copy);
        } else {
          store.recordPurged(own.purgedUntil());
          merge(copy, 0, store);
        }
        knowsPurges |= own.position() > 0;
        lost.addAll(readable.losses());
        new GroupLogView(disk.log().group(group)).checkFollows(own.position());
        if (!disk.directory().replica(group).predecessors().isEmpty()) {
          lost.add(Loss.unknown("a damaged replica was still being refilled"));
        } else {
          hasIntact |= readable.losses().isEmpty();
        }
      } catch (KvException e) {
        if (!TableReader.isUnreadable(e)) {
          throw e;
        }
        lost.add(Loss.unknown(String.valueOf(e.getMessage())));
      }
    }
    if (store == null) {
      StorageEngine empty = salvage.newEngine();
      engines.put(group, empty);
      store = LastWriteWinsStore.open(empty, StoreLayout.unlogged(empty));
    }
    for (Disk disk : holders) {
      ReplicaDirectory replica = disk.directory().replica(group);
      // A write from before the last purge may have been deleted since. It counts only where the
      // alternative is a replica that was never refilled.
      int needed = hasIntact ? 0 : replica.predecessors().size();
      for (Path engine : replica.enginesSetAside()) {
        if (needed-- > 0) {
          mergeSetAside(engine, 0, salvage, store);
          lost.add(
              Loss.unknown(
                  engine
                      + " is used, so keys that were deleted after it was set aside may return"));
        } else if (knowsPurges) {
          mergeSetAside(engine, store.purgedUntil(), salvage, store);
        }
      }
      GroupLog log = disk.log().group(group);
      for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
        store.merge(CellCodec.decode(log.entry(index).data()));
      }
    }
    while (store.hasUnsweptRanges()) {
      store.sweepRanges();
    }
    for (Loss loss : hasIntact ? List.<Loss>of() : lost) {
      String table = loss.table();
      Bytes key = loss.key();
      if (table == null
          || key == null
          || !StoreLayout.isKeyspace(table)
          || store.find(StoreLayout.keyspace(table), key) == null) {
        report(group, loss);
      }
    }
    return store.latest();
  }

  private void mergeSetAside(
      Path engine, long since, ShardSalvage salvage, LastWriteWinsStore store) {
    try {
      merge(salvage.recover(List.of(Source.setAside(engine)), any -> {}).engine(), since, store);
    } catch (KvException e) {
      // The active engines decide which losses are reported.
      if (!TableReader.isUnreadable(e)) {
        throw e;
      }
    }
  }

  /** Merges the cells of an engine that were written at or after a hybrid time. */
  private void merge(StorageEngine engine, long since, LastWriteWinsStore store) {
    Consumer<Cell> merge =
        cell -> {
          if (cell.version().index() >= since) {
            store.merge(List.of(cell));
          }
        };
    forEachCell(engine, merge);
    forEachCell(engine, RangeTombstone.KEYSPACE, merge);
  }

  private void report(long group, Loss loss) {
    String place =
        layout.routes().values().stream()
            .filter(keyspace -> StoreLayout.table(keyspace.number()).equals(loss.table()))
            .map(keyspace ->
                ", keyspace " + keyspace.name() + (loss.key() == null ? "" : ", key " + loss.key()))
            .findFirst()
            .orElse("");
    losses
        .computeIfAbsent(group, first -> new ArrayList<>())
        .add("group " + group + place + ": " + loss.description());
  }

  private void resolveTransactions(KeyspaceStateMachine machine) {
    machine
        .preparedBefore(Long.MAX_VALUE)
        .forEach((id, decider) -> {
          KeyspaceStateMachine deciding = machines.get(decider);
          Decision decision =
              deciding == null ? null : deciding.decidedBefore(Long.MAX_VALUE).get(id);
          if (decision == null) {
            undecided++;
          } else {
            Submission resolve = Submission.of(new Command.Resolve(id, decision.time()));
            machine.apply(List.of(new LogEntry(machine.appliedIndex() + 1, 0, List.of(resolve))));
          }
        });
  }

  private void forEachCell(StorageEngine engine, Consumer<Cell> action) {
    layout.routes().values().forEach(keyspace -> forEachCell(engine, keyspace.number(), action));
  }

  private static void forEachCell(StorageEngine engine, int keyspace, Consumer<Cell> action) {
    String table = StoreLayout.table(keyspace);
    if (engine.tableNames().contains(table)) {
      TableReader.of(engine)
          .read(
              engine.table(table),
              null,
              row -> {
                action.accept(new Cell(keyspace, row.key(), row.stored()));
                return true;
              });
    }
  }

  /** Returns what no disk is certain to have intact, as sentences by group. */
  public Map<Long, List<String>> losses() {
    return Collections.unmodifiableMap(losses);
  }

  /** Returns the recovery result of each shard. */
  public List<Finding> findings() {
    return List.copyOf(findings);
  }

  /** Returns the number of prepared transaction parts that were dropped for lack of a decision. */
  public int undecided() {
    return undecided;
  }

  @Override
  public Layout layout() {
    return layout;
  }

  @Override
  public void replay(Consumer<Row> sink) {
    engines.forEach((group, engine) ->
        forEachCell(
            engine,
            cell -> sink.accept(new Row(group, cell.keyspace(), cell.key(), 0, cell.stored()))));
  }

  @Override
  public void close() {
    opened.close();
  }
}
