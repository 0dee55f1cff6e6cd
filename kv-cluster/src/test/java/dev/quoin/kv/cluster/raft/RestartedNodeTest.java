package dev.quoin.kv.cluster.raft;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.log.TestLog;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNode.RaftNodeBuilder;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Cuts the power of a single-member group that takes snapshots but has no durable engine. */
class RestartedNodeTest {
  private static final RaftId SELF = new RaftId("self/1");

  /** The node from a start to the next crash, run on the caller's thread. */
  private static final class NodeRun implements RaftNodeExecutor, Transport, StateMachine {
    final Queue<Runnable> tasks = new ArrayDeque<>();
    final Queue<Runnable> flushes = new ArrayDeque<>();
    final List<Bytes> applied = new ArrayList<>();
    final TestLog shared;
    final RaftNode node;

    NodeRun(CrashableFiles disk) {
      shared = new TestLog(disk);
      GroupLog log = shared.log.group(1);
      RestoredRaftState restored = RestoredGroup.of(log.group(), new StoredGroup(log));
      RaftNodeBuilder builder = RaftNode.newBuilder().setGroupId(1L);
      builder =
          restored != null
              ? builder.setRestoredState(restored)
              : builder.setLocalEndpoint(SELF).setInitialGroupMembers(List.of(SELF));
      node =
          builder
              .setConfig(RaftConfig.newBuilder().setCommitCountToTakeSnapshot(10).build())
              .setExecutor(this)
              .setTransport(this)
              .setStateMachine(this)
              .setStore(new GroupStore(new StoredGroup(log), new PayloadBudget(() -> 1 << 20)))
              .build();
      var _ = node.start();
      turn();
    }

    void turn() {
      while (!tasks.isEmpty() || !flushes.isEmpty()) {
        while (!tasks.isEmpty()) {
          tasks.remove().run();
        }
        shared.log.sync();
        while (!flushes.isEmpty()) {
          flushes.remove().run();
        }
      }
    }

    boolean replicate(Bytes payload) {
      var answer = node.replicate(Operation.of(payload));
      turn();
      return answer.isDone() && !answer.isCompletedExceptionally();
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void submit(Runnable task) {
      flushes.add(task);
    }

    /** A single-member group needs no timers. */
    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {}

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
      throw new AssertionError("unexpected message in a single-member group: " + message);
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
      return false;
    }

    @Override
    public Object runOperation(long commitIndex, Object operation) {
      Bytes payload = ((Operation) operation).payload();
      if (!payload.isEmpty()) {
        applied.add(payload);
      }
      return payload;
    }

    @Override
    public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
      chunks.accept(Operation.of(utf8("at " + commitIndex)));
    }

    /** Replays the log up to the snapshot, because the engine keeps nothing. */
    @Override
    public void installSnapshot(long commitIndex, List<Object> chunks) {
      assertThat(chunks).hasSize(1);
      assertThat(((Operation) chunks.get(0)).payload()).isEqualTo(utf8("at " + commitIndex));
      shared
          .log
          .group(1)
          .entries(1, commitIndex)
          .filter(entry -> entry.kind() == RaftCodec.COMMAND)
          .map(LoggedEntry::data)
          .filter(payload -> !payload.isEmpty())
          .forEach(applied::add);
    }

    @Override
    public Object getNewTermOperation() {
      return Operation.of(Bytes.EMPTY);
    }
  }

  @Test
  void acknowledgedEntriesAreReappliedInOrderAfterPowerLoss() {
    long seed = Seeds.next("RestartedNodeTest");
    SplittableRandom random = new SplittableRandom(seed);
    CrashableFiles disk = new CrashableFiles();
    List<Bytes> acknowledged = new ArrayList<>();
    int term = 0;
    boolean snapshots = false;
    for (int crash = 0; crash < 15; crash++) {
      NodeRun nodeRun = new NodeRun(disk);
      assertThat(nodeRun.applied).as("seed %d, crash %d", seed, crash).isEqualTo(acknowledged);
      assertThat(nodeRun.node.getTerm().getTerm()).isGreaterThan(term);
      term = nodeRun.node.getTerm().getTerm();
      for (int i = random.nextInt(30); i >= 0; i--) {
        Bytes payload = utf8(crash + "." + i);
        assertThat(nodeRun.replicate(payload)).isTrue();
        acknowledged.add(payload);
      }
      snapshots |= nodeRun.shared.log.group(1).state().snapshot().index() > 0;
      disk = disk.afterPowerLoss(random.nextLong());
    }
    assertThat(snapshots).isTrue();
  }
}
