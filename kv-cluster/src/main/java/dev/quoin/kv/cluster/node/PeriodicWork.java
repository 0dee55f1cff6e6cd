package dev.quoin.kv.cluster.node;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.controller.LeadershipHandover;
import dev.quoin.kv.cluster.hosting.PeriodicTask;
import dev.quoin.kv.cluster.hosting.Replication;
import dev.quoin.kv.cluster.membership.CatalogFile;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.cluster.membership.ClusterClock;
import dev.quoin.kv.cluster.membership.Founders;
import dev.quoin.kv.cluster.membership.NodeAddresses;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.NodeIdentity;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.routing.ShardMapCache;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.group.PeerHealth;
import dev.quoin.kv.cluster.transaction.UnresolvedTransactions;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The heartbeat and the periodic work of a node, and its handover when it leaves. Thread-safe.
 *
 * <p>The tick also applies the entries that no local caller is waiting for. A follower without
 * reads or watches may thus apply an entry up to one relaxed tick late.
 */
final class PeriodicWork {
  private static final Duration TICK = Duration.ofMillis(20);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofMillis(50);
  private static final Duration RELAXED_TICK = Duration.ofMillis(80);
  private static final Duration RELAXED_MAINTENANCE_INTERVAL = Duration.ofMillis(200);
  private static final Duration IDLE_MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

  /** The interval between attempts to transfer leadership away from a running node. */
  private static final Duration HANDOVER_INTERVAL = Duration.ofSeconds(2);

  private final ClusterOptions options;
  private final Platform platform;
  private final NodeLifecycle.Context context;
  private final NodeDirectory directory;
  private final CatalogView view;
  private final PeerNodes peerNodes;
  private final ClusterClock clock;
  private final NodeLifecycle lifecycle;
  private final CatalogFile file;
  private final ShardMapCache map;
  private final Pace pace;
  private final BooleanSupplier hasFailed;
  private final NodeAddresses addresses;
  private final UnresolvedTransactions unresolved;
  private CompletableFuture<?> handover = CompletableFuture.completedFuture(null);
  private long lastHandoverNanos;
  private long tickedEpoch;
  private Map<Long, ReplicaHealth> announcedHealth = Map.of();
  private volatile boolean leaving;

  PeriodicWork(
      ClusterOptions options,
      Platform platform,
      NodeLifecycle.Context context,
      NodeLifecycle lifecycle,
      CatalogFile file,
      ShardMapCache map,
      Pace pace,
      BooleanSupplier hasFailed) {
    this.options = options;
    this.platform = platform;
    this.context = context;
    this.directory = context.directory();
    this.view = context.view();
    this.peerNodes = context.peerNodes();
    this.clock = context.clock();
    this.lifecycle = lifecycle;
    this.file = file;
    this.map = map;
    this.pace = pace;
    this.hasFailed = hasFailed;
    this.addresses = new NodeAddresses(options, peerNodes);
    this.unresolved = new UnresolvedTransactions(clock, context.shards(), view::state);
  }

  /** Starts the periodic tasks, which run until {@code opened} is closed. */
  void start(Closers opened) {
    options.founders().forEach(peerNodes::addPeer);
    // Open an existing member's replicas synchronously, so that a failure is thrown from start().
    maintain();
    PeriodicTask ticks = PeriodicTask.start(platform.scheduler(), this::tick, context.failed());
    opened.add(ticks::close);
    PeriodicTask maintenance =
        PeriodicTask.start(platform.scheduler(), this::maintain, context.failed());
    opened.add(maintenance::close);
    pace.onWake(() -> {
      ticks.runWithin(TICK);
      maintenance.runWithin(TICK);
    });
  }

  NodeHeartbeat heartbeat() {
    Replication local = lifecycle.replication();
    NodeIdentity identity = directory.identity();
    return new NodeHeartbeat(
        identity,
        options.reached(),
        view.state().epoch(),
        leaving || hasFailed.getAsBoolean() || (local != null && avoidsLeading(local)),
        Feature.LATEST_LEVEL,
        local == null ? Map.of() : local.leads(),
        local == null ? Map.of() : local.catchingUp(),
        clock.reading(),
        replicaHealth(),
        local == null ? null : local.admission().own(),
        Founders.digest(identity, options.founders().keySet()),
        context.consensus(),
        context.holdsLongKeys());
  }

  /** Returns the replicas on this node that are not healthy, by group. */
  Map<Long, ReplicaHealth> replicaHealth() {
    Replication local = lifecycle.replication();
    NodeIdentity identity = directory.identity();
    if (local != null) {
      return local.health();
    }
    return identity.isMember() ? Replication.unopened(view.state(), identity.id()) : Map.of();
  }

  /** Must not wait for the disk, because heartbeats, retries and timeouts depend on it. */
  private Duration tick() {
    peerNodes.tick(pace.isIdle());
    lifecycle.tick(!pace.isRelaxed());
    Joined joined = lifecycle.joined();
    clock.update(clockSources(), joined == null ? 0 : joined.replication().hybridMillis());
    long epoch = view.state().epoch();
    pace.update(
        joined == null || hasPendingWork(joined),
        epoch != tickedEpoch
            || (joined != null && joined.replication().groups().needsFrequentTicks()));
    tickedEpoch = epoch;
    if (joined != null) {
      joined.replication().protectLeases();
      joined.replication().consensus().setIdle(pace.isIdle());
      Map<String, PeerHealth.Report> live = new TreeMap<>();
      peerNodes
          .live()
          .forEach((node, heartbeat) ->
              live.put(
                  node,
                  new PeerHealth.Report(
                      heartbeat.identity().id(), heartbeat.epoch(), heartbeat.health())));
      joined.replication().peerHealth().update(live);
    }
    return pace.isIdle() ? peerNodes.untilNextHeartbeat() : pace.isRelaxed() ? RELAXED_TICK : TICK;
  }

  /** Returns whether the node has work that needs frequent ticks even when no request arrives. */
  private boolean hasPendingWork(Joined joined) {
    CatalogState state = view.state();
    return leaving
        || !state.isBootstrapped()
        || !state.moves().isEmpty()
        || state.lineage().hasPending()
        || joined.calls().retries().hasPending()
        || clock.problem() != null;
  }

  private Duration maintain() {
    lifecycle.advance(leaving);
    CatalogState state = view.state();
    if (addresses.follow(state)) {
      file.save(state);
    }
    Joined joined = lifecycle.joined();
    if (joined != null) {
      Replication local = joined.replication();
      local.measure();
      local.admission().retain(peerNodes.live().keySet());
      announceHealth(local.health());
      if (!leaving) {
        handOverIfAvoiding(local);
        unresolved.tick(
            local.groups().all(),
            ids -> joined.calls().coordinators().orphans(ids, reachablePeers()));
      }
    }
    // The leaders of groups without a local replica come from heartbeats, so refresh the map.
    map.leadersChanged();
    return pace.isIdle()
        ? IDLE_MAINTENANCE_INTERVAL
        : pace.isRelaxed() ? RELAXED_MAINTENANCE_INTERVAL : MAINTENANCE_INTERVAL;
  }

  private void announceHealth(Map<Long, ReplicaHealth> health) {
    if (!health.equals(announcedHealth)) {
      announcedHealth = health;
      peerNodes.announce();
      pace.recordActivity();
    }
  }

  /** Returns the members whose release reports its clock in heartbeats. */
  private Set<String> clockSources() {
    CatalogState state = view.state();
    if (!state.isBootstrapped()) {
      return options.founders().keySet();
    }
    Set<String> names = new HashSet<>();
    for (CatalogState.Node node : state.nodes().values()) {
      if (node.isMember()) {
        names.add(node.name());
      }
    }
    return names;
  }

  private Set<String> reachablePeers() {
    Set<String> names = new TreeSet<>(peerNodes.reachable().keySet());
    names.addAll(peerNodes.relayed().keySet());
    return names;
  }

  private boolean avoidsLeading(Replication local) {
    return local.hasUnusableDisk() || view.state().isInMaintenance(options.node());
  }

  /** Transfers leadership away from this node or its sick replicas, if others can take it. */
  private void handOverIfAvoiding(Replication local) {
    long now = clock.nanos();
    if (!handover.isDone() || now - lastHandoverNanos < HANDOVER_INTERVAL.toNanos()) {
      return;
    }
    Map<Long, LeadershipHandover.Urgency> sick = new TreeMap<>();
    for (GroupReplica replica : local.groups().all()) {
      if (replica.member().leads() && replica.health().isSick()) {
        sick.put(
            replica.member().id(),
            replica.replica().damage().isParked()
                ? LeadershipHandover.Urgency.PARKED
                : LeadershipHandover.Urgency.SICK);
      }
    }
    boolean avoids = avoidsLeading(local);
    if (avoids || !sick.isEmpty()) {
      lastHandoverNanos = now;
      List<GroupMember> unfit =
          local.members().stream()
              .filter(member -> avoids || sick.containsKey(member.id()))
              .toList();
      handover =
          LeadershipHandover.handOver(
              unfit, sick, view.state()::isInMaintenance, peerNodes, platform);
    }
  }

  /**
   * Transfers leadership, and asks the other nodes to give this one none. Blocks, within a timeout.
   */
  void handOver() {
    leaving = true;
    peerNodes.announce();
    pace.recordActivity();
    Joined joined = lifecycle.joined();
    if (joined != null && !hasFailed.getAsBoolean()) {
      LeadershipHandover.handOverAll(joined.replication().members(), peerNodes, platform).join();
    }
  }

  /** Hands over, and finishes the peers' requests within a timeout. Blocks. */
  void leave() {
    handOver();
    if (lifecycle.joined() != null && !hasFailed.getAsBoolean()) {
      lifecycle.awaitIdle();
    }
  }
}
