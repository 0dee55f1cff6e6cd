package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.internal.concurrent.Turns;
import dev.quoin.kv.spi.message.Check;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * FIFO queues of this process's transactions that conflicted on the same key or range. Only one of
 * them could commit at a time anyway, so they retry one after another. Thread-safe.
 */
final class ConflictQueues {
  /**
   * A key or a key range in a keyspace.
   *
   * @param isOfBounds whether the transactions only need a counter to be within bounds. They have a
   *     queue of their own, because one that has read a busy counter can starve at the head of its
   *     queue
   */
  private record Target(String keyspace, Object keyOrRange, boolean isOfBounds) {
    static Target of(Check conflict) {
      return new Target(
          conflict.keyspace(),
          conflict instanceof Check.OfKey one
              ? one.key()
              : ((Check.RangeUnchanged) conflict).range(),
          conflict instanceof Check.CounterBetween);
    }
  }

  /** A thread in the queue of a target. */
  private record Member(Target target, Thread thread) {}

  private final Turns<Target> turns = new Turns<>(1);
  private final Set<Member> members = ConcurrentHashMap.newKeySet();

  /** A position in a queue. A transaction has at most one at a time, which prevents deadlock. */
  final class Turn implements AutoCloseable {
    private final Member member;

    /** Null for a nested transaction, which must not wait for the enclosing one on its thread. */
    private Turns<Target>.@Nullable Turn queued;

    private Turn(Member member) {
      this.member = member;
    }

    /** Returns a future that completes when all earlier transactions have left the queue. */
    CompletableFuture<?> ready() {
      return queued == null ? CompletableFuture.completedFuture(true) : queued.ready();
    }

    boolean isAt(Check conflict) {
      return member.target.equals(Target.of(conflict));
    }

    /** Leaves the queue, from any position, and wakes the transaction at its head. */
    @Override
    public void close() {
      if (queued != null) {
        queued.close();
        members.remove(member);
      }
    }
  }

  /** Joins the queue for the key or range of a failed check. */
  Turn enter(Check conflict) {
    Turn turn = new Turn(new Member(Target.of(conflict), Thread.currentThread()));
    if (members.add(turn.member)) {
      turn.queued = turns.enter(turn.member.target);
    }
    return turn;
  }
}
