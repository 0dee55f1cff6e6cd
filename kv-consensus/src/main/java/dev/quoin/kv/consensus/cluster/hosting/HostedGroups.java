package dev.quoin.kv.consensus.cluster.hosting;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupReplica;
import dev.quoin.kv.consensus.group.GroupSpec;
import dev.quoin.kv.consensus.group.LeadershipListener;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The replicas on this node, but for the catalog's: opened, made and removed as the catalog says,
 * several at a time, in the background. Thread-safe.
 */
public final class HostedGroups implements AutoCloseable {
  private static final int AT_ONCE = 4;

  private final NodeId self;
  private final GroupParts parts;
  private final EventualGroups eventual;
  private final LongFunction<LeadershipListener> leaderships;
  private final Consumer<Throwable> failed;
  private final ConcurrentSkipListMap<Long, GroupReplica> replicas = new ConcurrentSkipListMap<>();
  private final Map<Long, CompletableFuture<Void>> inFlight = new ConcurrentHashMap<>();
  private CatalogState state = CatalogState.EMPTY;
  private boolean closed;

  private HostedGroups(
      NodeId self,
      GroupParts parts,
      EventualGroups eventual,
      LongFunction<LeadershipListener> leaderships,
      Consumer<Throwable> failed) {
    this.self = self;
    this.parts = parts;
    this.eventual = eventual;
    this.leaderships = leaderships;
    this.failed = failed;
  }

  /**
   * Opens no replica yet; removes what is left of those that were being removed.
   *
   * @param self this node, with its incarnation
   * @param eventual has the replicas that need no leader
   * @param leaderships makes a listener for a group
   * @param failed is told if a replica cannot be opened or removed: the node must stop
   */
  static HostedGroups open(
      NodeId self,
      GroupParts parts,
      EventualGroups eventual,
      LongFunction<LeadershipListener> leaderships,
      Consumer<Throwable> failed) {
    HostedGroups groups = new HostedGroups(self, parts, eventual, leaderships, failed);
    groups.removeRemains();
    return groups;
  }

  private void removeRemains() {
    FileStore files = parts.platform().files();
    Set<Long> logged = parts.log().groups();
    try {
      files.createDirectories(parts.directory());
      ReplicaDirectory.removeLeftovers(files, parts.directory());
      for (Path home : files.list(parts.directory())) {
        if (logged.stream().noneMatch(group -> home.endsWith(group.toString()))) {
          ReplicaDirectory.open(files, home).destroy();
        }
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot read " + parts.directory() + ": " + e, e);
    }
  }

  /** Returns the replica of a group, or null if it is not open here. */
  public @Nullable GroupReplica get(long group) {
    return replicas.get(group);
  }

  /** Returns the replicas that are open, in the order of their groups. */
  public Collection<GroupReplica> all() {
    return replicas.values();
  }

  /** Begins what there is to do until this node has the replicas that it should have. */
  synchronized void follow(CatalogState now) {
    state = now;
    eventual.follow(now);
    goOn();
  }

  private synchronized void goOn() {
    if (closed || !state.isBootstrapped()) {
      return;
    }
    Set<Long> groups = new TreeSet<>(state.groups().keySet());
    groups.addAll(parts.log().groups());
    groups.remove(CatalogState.CATALOG_GROUP);
    for (long group : groups) {
      if (inFlight.size() >= AT_ONCE) {
        return;
      }
      if (!inFlight.containsKey(group)) {
        settle(group);
      }
    }
  }

  private void settle(long group) {
    NodeId wanted = state.member(group, self.text());
    NodeId here = RestoredGroup.member(parts.log().group(group));
    CatalogState.Group known = state.groups().get(group);
    if (here != null && !here.equals(wanted)) {
      if (known != null && isEventual(known) && !eventual.has(group) && isOver(group, here)) {
        // It may have writes of which nobody else has heard.
        open(group, known, here);
      } else if (isOver(group, here) && eventual.isHandedOver(group, state)) {
        run(group, () -> remove(group));
      }
    } else if (wanted != null && known != null && !isOpen(group)) {
      open(group, known, wanted);
    }
  }

  private boolean isEventual(CatalogState.Group group) {
    CatalogState.Pool pool = state.pools().get(group.pool());
    return pool != null && pool.mode() == PoolMode.EVENTUAL;
  }

  private void open(long group, CatalogState.Group known, NodeId member) {
    List<NodeId> originals = known.originalMembers().stream().map(NodeId::new).toList();
    GroupSpec spec = new GroupSpec(group, known.pool(), member, originals);
    CatalogState now = state;
    run(group, isEventual(known) ? () -> eventual.open(spec, now) : () -> open(spec));
  }

  private boolean isOpen(long group) {
    return replicas.containsKey(group) || eventual.has(group);
  }

  /**
   * Returns whether a membership has ended for good. A state that is older than the membership has
   * just not heard of it.
   */
  private boolean isOver(long group, NodeId member) {
    return member.joined() == 0 ? group <= state.lastGroup() : member.joined() <= state.epoch();
  }

  private void run(long group, Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    inFlight.put(group, done);
    parts
        .platform()
        .scheduler()
        .execute(
            () -> {
              try {
                task.run();
                inFlight.remove(group);
              } catch (RuntimeException | Error e) {
                // It stays there, so that it is not tried again.
                failed.accept(e);
              }
              done.complete(null);
              goOn();
            });
  }

  private void open(GroupSpec spec) {
    GroupReplica replica = GroupReplica.open(spec, parts, leaderships.apply(spec.number()));
    replicas.put(spec.number(), replica);
    var unused =
        replica
            .start()
            .whenComplete(
                (started, failure) -> {
                  if (failure != null) {
                    failed.accept(failure);
                  }
                });
  }

  private void remove(long group) {
    GroupReplica replica = replicas.remove(group);
    if (replica != null) {
      replica.destroy();
    } else if (!eventual.remove(group)) {
      parts.log().forget(group);
      parts.log().sync();
      Path home = parts.directory().resolve(Long.toString(group));
      ReplicaDirectory.open(parts.platform().files(), home).destroy();
    }
  }

  public void tick() {
    eventual.tick();
    replicas.values().forEach(GroupReplica::tick);
  }

  /** Closes all replicas, and returns when they are. May be called twice. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    inFlight.values().forEach(CompletableFuture::join);
    List<GroupReplica> last = List.copyOf(replicas.values());
    // Whoever asks for one is sent elsewhere from now on.
    replicas.clear();
    eventual.close();
    CompletableFuture.allOf(
            last.stream()
                .map(
                    replica ->
                        CompletableFuture.runAsync(
                            replica::close, parts.platform().scheduler()::execute))
                .toArray(CompletableFuture[]::new))
        .join();
  }
}
