package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.PeerLink;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The consensus protocol on one node, which runs all of that node's groups. Thread-safe, and
 * non-blocking unless a method says otherwise.
 *
 * <p><b>Threading.</b> An implementation has one <i>loop</i>: a sequence of tasks, each of which
 * happens before the next, although they need not run on one thread. The loop makes all calls to
 * {@link GroupStateMachine}s, and runs the node's own tasks. None of them blocks, except to write
 * to the log. The implementation also syncs the log for the node's eventual pools, so that their
 * writes share its syncs.
 *
 * <p><b>Failures.</b> If a task, a state machine, a write or a sync throws, the implementation must
 * {@link #halt}. It must never retry a sync, because the data may be lost although a retry
 * succeeds.
 */
public interface Consensus extends Executor, AutoCloseable {
  /** The maximum number of heartbeat intervals between two heartbeats of an idle node. */
  int IDLE_HEARTBEATS = 2;

  /**
   * Creates this node's member of a group, which resumes from {@code storage} unless that is empty.
   * The member is inactive until {@link ConsensusGroup#start}. May block on reads of the log.
   *
   * <p>A group that continues existing data, as after a split or a restore, has a storage that the
   * node has prepared: an identity, initial members, term 1 and a snapshot, but no entries.
   *
   * @throws dev.quoin.kv.KvException {@code DAMAGED} if the stored state is incomplete; {@code
   *     UNSUPPORTED} if the implementation cannot run such a group
   */
  ConsensusGroup open(GroupConfig config, GroupStorage storage, GroupStateMachine machine);

  /** Runs a task on the loop, never within this call. One thread's tasks run in order. */
  @Override
  void execute(Runnable task);

  /**
   * Runs a task on the loop no later than the start of the next sync. The node uses it to batch
   * writes, which would become durable no sooner if they were made earlier. By default, calls
   * {@link #execute}.
   */
  default void beforeSync(Runnable task) {
    execute(task);
  }

  /**
   * Runs a task on the loop once all earlier writes to the log are durable. Tasks run in the order
   * of these calls, which the node makes on the loop.
   */
  void whenDurable(Runnable task);

  /**
   * Returns the executor for the blocking work that the loop starts, such as applying entries to an
   * engine. An implementation may save a thread handoff by running such work after a task, provided
   * that the loop continues meanwhile. By default, returns {@code pool}.
   */
  default Executor afterTask(Executor pool) {
    return pool;
  }

  /**
   * Returns how long the running sync or write to the log has taken so far, or 0 if there is none.
   * A node whose disk hangs reports its replicas as stalled, and hands over its leadership.
   */
  long blockedNanos();

  /**
   * Blocks until a future completes, normally or not, or until the implementation halts. The node
   * never calls this on the loop.
   */
  void await(CompletableFuture<?> future);

  /**
   * Sets the links to another node, which the caller closes. Small messages that must not wait
   * behind entries, such as heartbeats, belong on the {@code urgent} link. By default, does
   * nothing.
   */
  default void connect(NodeId node, PeerLink urgent, PeerLink bulk) {}

  /** Stops sending to a node. By default, does nothing. */
  default void disconnect(NodeId node) {}

  /**
   * Handles a message that the implementation on another node has sent. Called on a transport's
   * thread. Messages may be lost, and those of different links reordered. By default, drops it.
   */
  default void received(String node, Bytes message) {}

  /**
   * Reports that a node refuses connections, so that its groups may replace it as their leader
   * without waiting for a timeout. It is only a hint, which the default ignores.
   */
  default void refusedBy(NodeId node) {}

  /**
   * Sets whether the node is idle, so that its leaders may send heartbeats only every {@link
   * #IDLE_HEARTBEATS} intervals. It is only a hint, which the default ignores.
   */
  default void setIdle(boolean isIdle) {}

  /**
   * Stops the loop permanently, and reports the first cause to {@link ConsensusContext#halted}.
   * Later tasks do not run, nothing more is committed or sent, and pending futures may never
   * complete.
   */
  void halt(Throwable cause);

  /**
   * Stops the loop, and blocks until the implementation no longer uses the log. The node stops all
   * groups first. Idempotent.
   */
  @Override
  void close();
}
