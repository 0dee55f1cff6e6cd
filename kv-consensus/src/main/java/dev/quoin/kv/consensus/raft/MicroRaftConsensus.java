package dev.quoin.kv.consensus.raft;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.raft.loop.LoopDriver;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.transport.PeerLink;
import io.microraft.persistence.RestoredRaftState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The Raft loop of a node, and the router of its messages. Public for the simulation. */
@Internal
public final class MicroRaftConsensus implements Consensus {
  private final ConsensusContext context;
  private final MessageRouter router;
  private final LoopDriver driver;
  private final RaftLoop loop;

  /** The cache of log entries is small, because every GC copies them. */
  private final PayloadBudget payloads;

  /** Starts a loop that {@code loops} drives. */
  public MicroRaftConsensus(ConsensusContext context, LoopDriver.Starter loops) {
    this.context = context;
    HeapShare heap = new HeapShare(context.memoryBytes());
    this.payloads = new PayloadBudget(() -> Share.RAFT_PAYLOADS.of(heap));
    this.router = new MessageRouter(context.node(), context.channel(), heap);
    int scale = (int) (Duration.ofSeconds(1).toNanos() / context.heartbeat().toNanos());
    this.driver =
        loops.start(
            "quoin-" + context.node().name(),
            syncExecutor ->
                new RaftLoop(
                    context.platform().clock(),
                    scale,
                    new NodeLog(context),
                    syncExecutor,
                    router.outbox(),
                    context::halted));
    this.loop = driver.loop();
  }

  private record NodeLog(ConsensusContext context) implements Barrier {
    @Override
    public long written() {
      return context.written();
    }

    @Override
    public boolean hasRoom(long bytes) {
      return context.hasRoom(bytes);
    }

    @Override
    public void sync() {
      context.sync();
    }
  }

  @Override
  public ConsensusGroup open(GroupConfig config, GroupStorage storage, GroupStateMachine machine) {
    RestoredRaftState restored = RestoredGroup.of(config.id(), storage);
    GroupStore store = new GroupStore(storage, payloads);
    GroupOptions options = GroupOptions.defaults().snapshotEvery(config.snapshotEvery());
    RaftStateMachine adapted = new RaftStateMachine(machine, loop);
    return new MicroRaftGroup(
        reports -> {
          RaftGroup.Parts parts =
              new RaftGroup.Parts(store, adapted, context.platform().random(), reports);
          return restored == null
              ? RaftGroup.create(
                  config.id(),
                  loop,
                  options,
                  parts,
                  new RaftId(config.self()),
                  RaftId.wrap(config.initialMembers()))
              : RaftGroup.restore(config.id(), loop, options, parts, restored);
        },
        router,
        adapted::leaderChanged);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void beforeSync(Runnable task) {
    loop.beforeSync(task);
  }

  @Override
  public void whenDurable(Runnable task) {
    loop.whenDurable(task);
  }

  @Override
  public Executor afterTask(Executor pool) {
    return driver.afterTurn(pool);
  }

  @Override
  public long blockedNanos() {
    return loop.waitedNanos();
  }

  @Override
  public void await(CompletableFuture<?> future) {
    loop.await(future);
  }

  @Override
  public void connect(NodeId node, PeerLink urgent, PeerLink bulk) {
    router.connect(node, new MessageRouter.Links(urgent, bulk));
  }

  @Override
  public void disconnect(NodeId node) {
    router.disconnect(node);
  }

  @Override
  public void received(String node, Bytes message) {
    router.received(node, router.channel(), message);
  }

  @Override
  public void refusedBy(NodeId node) {
    router.refusedBy(node);
  }

  @Override
  public void setIdle(boolean isIdle) {
    loop.setIdle(isIdle);
  }

  @Override
  public void halt(Throwable cause) {
    loop.halt(cause);
  }

  @Override
  public void close() {
    driver.close();
  }
}
