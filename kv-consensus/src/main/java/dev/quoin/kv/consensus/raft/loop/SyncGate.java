package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What a loop holds back until it is durable: messages that promise something, and the count of a
 * leader's own entries.
 *
 * <p>At the end of a turn all of it goes with one sync, unless one is under way already; what comes
 * up meanwhile goes with the next. Turns go on during a sync, so what it covers is settled when it
 * begins: an entry that is appended while the device works is not counted. Messages leave in the
 * order in which they were held, as syncs end in the order in which they began.
 *
 * <p>For the loop's thread, but for the sync itself.
 */
final class SyncGate {
  /** One sync and what waits for it. */
  private static final class Round {
    final List<Held> held;
    final List<Runnable> flushed = new ArrayList<>();
    long position;
    volatile boolean done;

    Round(List<Held> held) {
      this.held = held;
    }
  }

  private record Held(RaftEndpoint target, RaftMessage message) {}

  /**
   * How long a leader is left without a sign of life while the device works: a fraction of the time
   * after which it would give up.
   */
  private static final long TIMEOUT_NANOS = 50_000_000;

  private final Barrier barrier;
  private final Executor syncLane;
  private final RaftLoop loop;
  private final Outbox outbox;
  private List<Held> held = new ArrayList<>();
  private final Set<NodeState> unflushed = new LinkedHashSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private final Queue<Runnable> writers = new ArrayDeque<>();
  private @Nullable Round inFlight;

  /**
   * When the sync under way has begun, or its followers' leaders were last shown a sign of life.
   */
  private long silentSince;

  /** Up to where the log is known to be durable; before the first sync nothing is known. */
  private long synced = Long.MIN_VALUE;

  SyncGate(Barrier barrier, Executor syncLane, RaftLoop loop, Outbox outbox) {
    this.barrier = barrier;
    this.syncLane = syncLane;
    this.loop = loop;
    this.outbox = outbox;
  }

  /** Holds a message until everything written so far is durable. */
  void hold(RaftEndpoint target, RaftMessage message) {
    held.add(new Held(target, message));
  }

  /** Counts what this node has in its log as flushed, once it is durable. */
  void flush(NodeState node) {
    unflushed.add(node);
  }

  /** Runs a task once everything written so far is durable. */
  void whenDurable(Runnable task) {
    waiting.add(task);
  }

  /** Runs a task as soon as a sync can begin, which then covers what it has written. */
  void beforeSync(Runnable task) {
    writers.add(task);
  }

  /** Lets go of what the sync under way has made durable; returns whether there was anything. */
  boolean release() {
    Round round = inFlight;
    if (round == null || !round.done) {
      return false;
    }
    inFlight = null;
    synced = Math.max(synced, round.position);
    letGo(round);
    return true;
  }

  /**
   * Makes everything written so far durable before it returns.
   *
   * @throws RuntimeException if that has failed: the loop must halt
   */
  void syncNow() {
    long written = barrier.written();
    barrier.sync();
    synced = Math.max(synced, written);
  }

  /**
   * Begins a sync, if there is a need and none is under way; returns whether it did anything.
   *
   * @throws RuntimeException if a write of this turn has failed, which MicroRaft tells the caller
   *     of a proposal, and nobody else
   */
  boolean endTurn() {
    while (inFlight == null && !writers.isEmpty()) {
      writers.remove().run();
    }
    long written = barrier.written();
    if (!isWaiting()) {
      return false;
    }
    Round round = new Round(held);
    held = new ArrayList<>();
    for (NodeState node : unflushed) {
      Runnable end = node.beginFlush();
      if (end != null) {
        round.flushed.add(end);
      }
    }
    unflushed.clear();
    round.flushed.addAll(waiting);
    waiting.clear();
    round.position = written;
    if (round.position <= synced) {
      letGo(round);
    } else {
      inFlight = round;
      silentSince = loop.clock().nanos();
      syncLane.execute(() -> sync(round));
    }
    return true;
  }

  /**
   * Tells the leaders whose answers are held that somebody is there, where a sync takes so long
   * that they would take this node for dead.
   */
  void showPresence(long now) {
    Round round = inFlight;
    if (round == null || now - silentSince < TIMEOUT_NANOS) {
      return;
    }
    silentSince = now;
    showPresence(round.held);
    showPresence(held);
  }

  private void showPresence(List<Held> waiting) {
    for (Held one : waiting) {
      if (one.message instanceof AppendEntriesSuccessResponse answer) {
        outbox.send(one.target, EarlyAck.of(answer));
      }
    }
  }

  boolean hasRoom(long bytes) {
    return barrier.hasRoom(bytes);
  }

  /** Returns whether everything written so far is known to be durable. */
  boolean isDurable() {
    return barrier.written() <= synced;
  }

  /** Returns whether something is held and could begin its sync. */
  boolean isWaiting() {
    return inFlight == null && !(held.isEmpty() && unflushed.isEmpty() && waiting.isEmpty());
  }

  /** Returns whether a sync has ended and {@link #release} has something to do. */
  boolean isDone() {
    Round round = inFlight;
    return round != null && round.done;
  }

  private void letGo(Round round) {
    round.held.forEach(one -> outbox.send(one.target, one.message));
    round.flushed.forEach(Runnable::run);
  }

  private void sync(Round round) {
    long began = loop.clock().nanos();
    try {
      barrier.sync();
    } catch (RuntimeException | Error e) {
      loop.halt(e);
      return;
    }
    round.done = true;
    loop.wake();
    loop.listener().synced(loop.clock().nanos() - began);
  }
}
