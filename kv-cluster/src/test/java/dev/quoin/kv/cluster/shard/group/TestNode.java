package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.NodeConsensusContext;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.peer.GroupPeers;
import dev.quoin.kv.cluster.shard.peer.LogPage;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReplicaMemory;
import dev.quoin.kv.cluster.shard.replica.ReplicaOptions;
import dev.quoin.kv.cluster.shard.replica.TestEngine;
import dev.quoin.kv.cluster.shard.snapshot.Difference;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotChunk;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.cluster.shard.snapshot.Throttle;
import dev.quoin.kv.cluster.shard.space.Admission;
import dev.quoin.kv.cluster.shard.space.DiskSpace;
import dev.quoin.kv.consensus.raft.MicroRaftFactory;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A node with one replica of group 1, built from production parts on a loopback network. */
final class TestNode implements GroupPeers, AutoCloseable {
  static final List<NodeId> MEMBERS =
      List.of(new NodeId("a#1"), new NodeId("b#1"), new NodeId("c#1"));

  final NodeId id;
  final Consensus consensus;
  final List<Throwable> failures = new CopyOnWriteArrayList<>();
  final GroupReplica replica;
  private final Platform platform = Platform.system();
  private final Map<String, TestNode> nodes;
  private final MmapLog physical;
  private final PeerTransport peers;
  private final ReadRounds rounds;
  private final Endpoint endpoint;
  final SharedLog log;
  private volatile boolean closed;

  /** Whether this node rejects requests for a snapshot, or for the entries that it covers. */
  volatile boolean rejectsSnapshots;

  /** The number of snapshot requests that this node has rejected. */
  final AtomicInteger rejectedSnapshots = new AtomicInteger();

  TestNode(
      NodeId id,
      Path directory,
      LoopbackTransport network,
      ConcurrentHashMap<String, TestNode> nodes,
      int snapshotEvery) {
    this.id = id;
    this.nodes = nodes;
    this.peers = network.peer();
    physical = MmapLog.open(MmapLogOptions.at(directory.resolve("log")).withFileBytes(1 << 20));
    log = SharedLog.open(physical, 1 << 20);
    DiskSpace diskSpace = new DiskSpace(platform.files(), directory, physical, 1 << 20);
    consensus =
        new MicroRaftFactory()
            .start(
                new NodeConsensusContext(
                    id,
                    platform,
                    Duration.ofMillis(100),
                    HeapShare.WHOLE.heapBytes(),
                    0,
                    log,
                    diskSpace,
                    nanos -> {},
                    failures::add));
    endpoint =
        peers
            .listen(
                ListenOptions.at(new Endpoint("localhost", 0)),
                (node, channel, message) -> consensus.received(node, message))
            .endpoint();
    rounds = new ReadRounds(this, platform.clock());
    PeerHealth health = new PeerHealth();
    GroupParts parts =
        new GroupParts(
            platform,
            directory.resolve("groups"),
            log,
            diskSpace,
            new Admission(id.name(), keyspace -> false),
            health,
            new Disposal(id, () -> CatalogState.EMPTY, health),
            new DroppedKeyspaces(() -> CatalogState.EMPTY),
            HeapShare.WHOLE,
            HistoryBudget.defaults(platform.clock()),
            new ReplicaMemory(HeapShare.WHOLE, () -> Long.MAX_VALUE),
            HeldSnapshots.Budget.of(HeapShare.WHOLE),
            consensus,
            platform.scheduler()::execute,
            new ReadThreads(platform.scheduler()::execute),
            rounds,
            this,
            at -> TestEngine.MMAP.open(at, platform),
            new Throttle(platform.clock(), 1L << 40),
            snapshotEvery,
            ReplicaOptions.defaults(),
            failures::add);
    replica =
        GroupReplica.open(new GroupSpec(1, "default", id, MEMBERS), parts, (leader, term) -> {});
    nodes.put(id.name(), this);
  }

  /** Links this node with all running nodes in both directions, and starts its replica. */
  void connect() {
    for (TestNode other : nodes.values()) {
      if (other != this) {
        link(this, other);
        link(other, this);
      }
    }
    replica.start().join();
    tickPeriodically();
  }

  private static void link(TestNode from, TestNode to) {
    from.consensus.connect(
        to.id,
        from.peers.link(to.endpoint, "", from.id.name()),
        from.peers.link(to.endpoint, "", from.id.name()));
  }

  private void tickPeriodically() {
    if (!closed) {
      replica.tick();
      rounds.tick();
      platform.scheduler().schedule(this::tickPeriodically, Duration.ofMillis(10));
    }
  }

  /** Calls another node. The request and the response each run on another thread. */
  private <T> CompletableFuture<T> call(
      String node, Function<GroupReplica, CompletableFuture<T>> request) {
    TestNode other = nodes.get(node);
    if (other == null) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(ErrorCode.UNAVAILABLE, "node is not running: " + node));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    platform.scheduler().execute(() -> respond(request.apply(other.replica), answer));
    // A node that is closed meanwhile may never respond.
    Scheduler.Cancellable timer =
        platform
            .scheduler()
            .schedule(() -> answer.completeExceptionally(noResponse(node)), Duration.ofSeconds(2));
    return answer.whenComplete((value, failure) -> timer.cancel());
  }

  private static KvException noResponse(String node) {
    return KvException.notApplied(ErrorCode.UNAVAILABLE, "node did not respond: " + node);
  }

  private <T> void respond(CompletableFuture<T> result, CompletableFuture<T> answer) {
    var _ =
        result.whenCompleteAsync(
            (value, failure) -> {
              if (failure == null) {
                answer.complete(value);
              } else {
                answer.completeExceptionally(toKvException(failure));
              }
            },
            platform.scheduler()::execute);
  }

  private static KvException toKvException(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof KvException known
        ? known
        : KvException.notApplied(ErrorCode.INTERNAL, String.valueOf(cause), cause);
  }

  @Override
  public CompletableFuture<Applied> submit(
      String node, long group, Submission submission, long deadlineNanos) {
    return call(node, other -> other.submit(submission, deadlineNanos));
  }

  @Override
  public CompletableFuture<Long> readIndex(String node, long group, long deadlineNanos) {
    return call(node, GroupReplica::readIndex);
  }

  @Override
  public CompletableFuture<List<Standing>> standings(
      String node, List<Long> groups, long deadlineNanos) {
    return call(
        node,
        other ->
            CompletableFuture.completedFuture(
                Collections.nCopies(groups.size(), other.standing())));
  }

  @Override
  public SnapshotPeer snapshots(String node, long group) {
    return new SnapshotPeer() {
      @Override
      public CompletableFuture<SnapshotManifest> open(long index) {
        return begin(source -> source.open(index));
      }

      private <T> CompletableFuture<T> begin(Function<SnapshotPeer, CompletableFuture<T>> request) {
        return transfer(node, replica -> request.apply(replica.snapshots()));
      }

      @Override
      public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location place) {
        return call(node, other -> other.snapshots().read(place));
      }

      @Override
      public CompletableFuture<Difference> compare(long index) {
        return begin(source -> source.compare(index));
      }

      @Override
      public CompletableFuture<DifferencePage> page(DifferencePage.Location place) {
        return call(node, other -> other.snapshots().page(place));
      }
    };
  }

  @Override
  public CompletableFuture<LogPage> entries(String node, long group, LogPage.Request request) {
    return transfer(node, other -> other.entries(request));
  }

  /** A log keeps its entries until the engine's next sync, and can then stand in for a snapshot. */
  private <T> CompletableFuture<T> transfer(
      String node, Function<GroupReplica, CompletableFuture<T>> request) {
    TestNode other = nodes.get(node);
    if (other != null && other.rejectsSnapshots) {
      other.rejectedSnapshots.incrementAndGet();
      return CompletableFuture.failedFuture(
          KvException.notApplied(ErrorCode.UNSUPPORTED, "snapshots are disabled"));
    }
    return call(node, request);
  }

  @Override
  public void close() {
    closed = true;
    nodes.remove(id.name());
    nodes.values().forEach(other -> other.consensus.disconnect(id));
    replica.close();
    consensus.close();
    peers.close();
    physical.close();
  }
}
