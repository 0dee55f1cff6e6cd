package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Holds back actions until the log is durable: sending messages that vouch for persistent state,
 * and counting a leader's own entries toward a commit.
 *
 * <p>At the end of a turn, one sync starts for everything pending, unless a sync is already
 * running; later actions wait for the next one. Turns continue during a sync, so its coverage is
 * fixed when it starts and excludes entries appended afterwards. Held messages keep their order,
 * because syncs finish in the order in which they start.
 *
 * <p>Confined to the loop thread, except for the sync itself.
 */
final class SyncGate {
  /** One sync and the actions that wait for it. */
  private static final class Round {
    final List<Held> held;
    final List<Runnable> flushed = new ArrayList<>();
    long position;
    long startedNanos;
    volatile boolean done;

    Round(List<Held> held) {
      this.held = held;
    }
  }

  private record Held(RaftEndpoint target, RaftMessage message) {
    Topic topic() {
      return new Topic(target, message.getGroupId(), message.getClass());
    }
  }

  /** The messages of one type that a group sends to one member. */
  private record Topic(RaftEndpoint target, Object group, Class<?> type) {}

  /**
   * The messages of a topic that a slow sync keeps. Peers keep asking while a disk hangs, and Raft
   * tolerates the loss of the older responses.
   */
  private static final int MAX_HELD_PER_TOPIC = 16;

  /** The interval between keep-alives to leaders during a slow sync, well below their timeout. */
  private static final long KEEP_ALIVE_NANOS = 50_000_000;

  private final Barrier barrier;
  private final Executor syncExecutor;
  private final RaftLoop loop;
  private final Outbox outbox;
  private List<Held> held = new ArrayList<>();
  private final Set<NodeState> unflushed = new LinkedHashSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private final Queue<Runnable> writers = new ArrayDeque<>();
  private volatile @Nullable Round inFlight;

  /** When the current sync started or keep-alives were last sent, whichever is later. */
  private long silentSince;

  /** The log position known to be durable, or Long.MIN_VALUE before the first sync. */
  private long synced = Long.MIN_VALUE;

  SyncGate(Barrier barrier, Executor syncExecutor, RaftLoop loop, Outbox outbox) {
    this.barrier = barrier;
    this.syncExecutor = syncExecutor;
    this.loop = loop;
    this.outbox = outbox;
  }

  void hold(RaftEndpoint target, RaftMessage message) {
    held.add(new Held(target, message));
  }

  void flush(NodeState node) {
    unflushed.add(node);
  }

  void whenDurable(Runnable task) {
    waiting.add(task);
  }

  /** Runs a task just before the next sync starts, so that the sync covers the task's writes. */
  void beforeSync(Runnable task) {
    writers.add(task);
  }

  /** Runs the actions that waited for a finished sync. Returns false if no sync has finished. */
  boolean release() {
    Round round = inFlight;
    if (round == null || !round.done) {
      return false;
    }
    inFlight = null;
    synced = Math.max(synced, round.position);
    complete(round);
    return true;
  }

  /** Blocks until all earlier writes are durable. If this method throws, the loop must halt. */
  void syncNow() {
    long written = barrier.written();
    barrier.sync();
    synced = Math.max(synced, written);
  }

  /**
   * Starts a sync if one is needed and none is running. Returns whether it did any work.
   *
   * @throws RuntimeException if a write to the log has failed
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
      complete(round);
    } else {
      silentSince = loop.clock().nanos();
      round.startedNanos = silentSince;
      inFlight = round;
      syncExecutor.execute(() -> sync(round));
    }
    return true;
  }

  /** Sends early acks during a slow sync, so that leaders do not consider this node dead. */
  void sendKeepAlives(long now) {
    Round round = inFlight;
    if (round == null || now - silentSince < KEEP_ALIVE_NANOS) {
      return;
    }
    silentSince = now;
    dropOldest();
    Map<Topic, AppendEntriesSuccessResponse> latest = new LinkedHashMap<>();
    for (List<Held> messages : List.of(round.held, held)) {
      for (Held each : messages) {
        if (each.message instanceof AppendEntriesSuccessResponse response) {
          latest.put(each.topic(), response);
        }
      }
    }
    latest.forEach((topic, response) -> outbox.send(topic.target, EarlyAck.of(response)));
  }

  private void dropOldest() {
    Map<Topic, Integer> counts = new HashMap<>();
    held.forEach(each -> counts.merge(each.topic(), 1, Integer::sum));
    List<Held> kept = new ArrayList<>();
    for (Held each : held) {
      if (counts.merge(each.topic(), -1, Integer::sum) < MAX_HELD_PER_TOPIC) {
        kept.add(each);
      }
    }
    held = kept;
  }

  /** Returns how long the running sync has taken so far, or 0 if none is running. Thread-safe. */
  long syncNanos() {
    Round round = inFlight;
    return round == null || round.done ? 0 : loop.clock().nanos() - round.startedNanos;
  }

  /** Throws if a write to the log has failed. */
  void checkWrites() {
    var _ = barrier.written();
  }

  boolean hasRoom(long bytes) {
    return barrier.hasRoom(bytes);
  }

  boolean isDurable() {
    return barrier.written() <= synced;
  }

  /** Returns whether actions are pending and no sync is running. */
  boolean isWaiting() {
    return inFlight == null && !(held.isEmpty() && unflushed.isEmpty() && waiting.isEmpty());
  }

  /** Returns whether a sync has finished and awaits {@link #release}. */
  boolean isDone() {
    Round round = inFlight;
    return round != null && round.done;
  }

  private void complete(Round round) {
    round.held.forEach(each -> outbox.send(each.target, each.message));
    round.flushed.forEach(Runnable::run);
  }

  private void sync(Round round) {
    try {
      barrier.sync();
    } catch (RuntimeException | Error e) {
      loop.halt(e);
      return;
    }
    round.done = true;
    loop.wake();
  }
}
