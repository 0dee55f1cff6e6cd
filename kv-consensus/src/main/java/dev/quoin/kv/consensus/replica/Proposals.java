package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands into log entries and proposes them. Each command gets its own result. While the
 * maximum number of entries is in flight, new commands accumulate, so batches grow with the load.
 *
 * <p>{@link #submit}, {@link #flush}, {@link #tick} and {@link #stop} are thread-safe; everything
 * else runs on the Raft loop. Futures complete on the loop, the apply thread or the caller's
 * thread.
 *
 * <p><b>Failures.</b> A command that is rejected, times out or is cancelled before it is proposed
 * is NOT_APPLIED. A proposed command cannot be withdrawn: it gets a result or is IN_DOUBT.
 */
final class Proposals {
  /** The maximum existing data that one entry may rewrite, so that it fits in an engine batch. */
  private static final long MAX_REWRITTEN_BYTES = 18L << 20;

  /** The period at which all groups flush deferred commands together, to share a sync. */
  private static final long FLUSH_PERIOD_NANOS = 25_000_000;

  private final Proposer proposer;
  private final HybridLogicalClock hybridClock;
  private final Clock clock;
  private final ReplicaOptions options;
  private final ReplicaListener listener;
  private final SerialTask turns;

  private final ConcurrentLinkedQueue<PendingCommand> inbox = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<PendingCommand> deferred = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile boolean expiring;
  private volatile long flushPeriod;
  private volatile @Nullable KvException stopped;

  /** This queue and {@link #proposed} are confined to the Raft loop. */
  private final ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();

  private final ArrayDeque<PendingEntry> proposed = new ArrayDeque<>();

  /** Creates an instance. {@code loop} must run tasks on the group's Raft loop, never inline. */
  Proposals(
      Proposer proposer,
      Executor loop,
      HybridLogicalClock hybridClock,
      Clock clock,
      ReplicaOptions options,
      ReplicaListener listener) {
    this.proposer = proposer;
    this.hybridClock = hybridClock;
    this.clock = clock;
    this.options = options;
    this.listener = listener;
    this.turns = new SerialTask(loop, this::turn);
  }

  /**
   * Admits a command. It is dropped if its deadline passes, or the caller completes its future,
   * before it is proposed.
   *
   * @return the result; fails with INVALID_ARGUMENT, TOO_LARGE, OVERLOADED, CLOSED or a Raft
   *     failure, such as UNAVAILABLE if this replica is not the leader
   */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    if (count.incrementAndGet() > options.commands()) {
      count.decrementAndGet();
      return rejected(
          ErrorCode.OVERLOADED,
          "too many commands are queued or in flight (limit: " + options.commands() + ")");
    }
    Bytes encoded;
    try {
      encoded = encodeChecked(submission);
    } catch (KvException e) {
      count.decrementAndGet();
      return CompletableFuture.failedFuture(e);
    }
    if (bytes.addAndGet(encoded.length()) > options.commandBytes()) {
      count.decrementAndGet();
      bytes.addAndGet(-encoded.length());
      return rejected(
          ErrorCode.OVERLOADED,
          "queued and in-flight commands exceed the limit of %s bytes"
              .formatted(options.commandBytes()));
    }
    PendingCommand command =
        new PendingCommand(encoded, submission.command(), deadlineNanos, new CompletableFuture<>());
    if (isDeferred(submission.command())) {
      deferred.add(command);
      if (stopped != null) {
        flush();
      }
    } else {
      admitDeferred();
      inbox.add(command);
      turns.run();
    }
    return command.result();
  }

  /**
   * Returns whether a command cleans up after a transaction. No client waits for it, so it joins
   * the next entry instead of costing a sync that would delay the next write.
   */
  private static boolean isDeferred(Command command) {
    return command instanceof Command.Resolve || command instanceof Command.Forget;
  }

  private void admitDeferred() {
    for (PendingCommand next = deferred.poll(); next != null; next = deferred.poll()) {
      inbox.add(next);
    }
  }

  /** Proposes deferred commands without waiting for another command. */
  void flush() {
    if (!deferred.isEmpty()) {
      admitDeferred();
      turns.run();
    }
  }

  /** Encodes a command and checks that it decodes, since a bad entry would stop every replica. */
  private static Bytes encodeChecked(Submission submission) {
    Bytes encoded = CommandCodec.encode(submission);
    if (encoded.length() > EntryCodec.MAX_COMMAND_BYTES) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "command size: %s bytes (expected: <= %s)"
              .formatted(encoded.length(), EntryCodec.MAX_COMMAND_BYTES));
    }
    CommandCodec.decode(encoded);
    return encoded;
  }

  /** Proposes deferred commands and fails expired ones. Call it every 10 to 50 ms. */
  void tick(long now) {
    long next = Math.floorDiv(now, FLUSH_PERIOD_NANOS);
    if (next != flushPeriod) {
      flushPeriod = next;
      flush();
    }
    if (count.get() > 0) {
      expiring = true;
      turns.run();
    }
  }

  /**
   * Rejects further commands. The next loop turn fails queued commands as NOT_APPLIED and proposed
   * ones as IN_DOUBT, so the loop must still be running.
   */
  void stop(KvException why) {
    stopped = why;
    admitDeferred();
    turns.run();
  }

  private void turn() {
    for (PendingCommand next = inbox.poll(); next != null; next = inbox.poll()) {
      waiting.add(next);
    }
    while (!proposed.isEmpty() && proposed.element().isEnded()) {
      proposed.remove();
    }
    KvException why = stopped;
    if (why != null) {
      dropAll(why);
      return;
    }
    if (expiring) {
      expiring = false;
      expireNow();
    }
    while (!waiting.isEmpty() && inFlight.get() < options.entriesInFlight()) {
      proposeNext();
    }
  }

  private void proposeNext() {
    long now = clock.nanos();
    List<PendingCommand> commands = new ArrayList<>();
    List<Bytes> encoded = new ArrayList<>();
    long size = 0;
    long rewritten = 0;
    while (!waiting.isEmpty()) {
      PendingCommand next = waiting.element();
      if (dropIfDone(next, now)) {
        waiting.remove();
        continue;
      }
      rewritten += next.command().rewrittenBytes();
      boolean isFull = !commands.isEmpty() && rewritten > MAX_REWRITTEN_BYTES;
      if (isFull || !EntryCodec.fits(commands.size(), size, next.encoded().length())) {
        break;
      }
      waiting.remove();
      commands.add(next);
      encoded.add(next.encoded());
      size += next.encoded().length();
    }
    if (commands.isEmpty()) {
      return;
    }
    Bytes payload = EntryCodec.encode(hybridClock.next(), encoded);
    PendingEntry entry = new PendingEntry(commands, this::decided, this::release);
    inFlight.incrementAndGet();
    proposed.add(entry);
    listener.proposed(commands.size(), payload.length());
    proposer.propose(payload, entry);
  }

  private void decided() {
    inFlight.decrementAndGet();
    turns.run();
  }

  /** Releases a command that has expired or was cancelled, and returns whether it did. */
  private boolean dropIfDone(PendingCommand command, long now) {
    if (command.isLateAt(now)) {
      command
          .result()
          .completeExceptionally(
              KvException.notApplied(
                  ErrorCode.DEADLINE_EXCEEDED,
                  "the deadline passed before the write was proposed"));
    }
    if (!command.result().isDone()) {
      return false;
    }
    release(List.of(command));
    return true;
  }

  private void expireNow() {
    long now = clock.nanos();
    for (Iterator<PendingCommand> all = waiting.iterator(); all.hasNext(); ) {
      if (dropIfDone(all.next(), now)) {
        all.remove();
      }
    }
    for (PendingEntry entry : proposed) {
      entry.expire(now);
    }
  }

  private void dropAll(KvException why) {
    for (PendingCommand command : waiting) {
      release(List.of(command));
      command.result().completeExceptionally(Failures.notApplied(why));
    }
    waiting.clear();
    for (PendingEntry entry : proposed) {
      entry.inDoubt(why);
    }
    proposed.clear();
  }

  private void release(List<PendingCommand> commands) {
    for (PendingCommand command : commands) {
      count.decrementAndGet();
      bytes.addAndGet(-command.encoded().length());
    }
  }

  private static CompletableFuture<Applied> rejected(ErrorCode code, String message) {
    return CompletableFuture.failedFuture(KvException.notApplied(code, message));
  }
}
