package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.CommandCodec;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.entry.HybridLogicalClock;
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
 * The way of commands into entries of a group's log: those that come together become one entry, and
 * each has a result of its own. While as many entries are under way as may be, what comes waits and
 * is combined, so that entries grow with the load.
 *
 * <p>{@link #submit}, {@link #flush}, {@link #tick} and {@link #stop} are for any thread; the rest
 * happens on the consensus loop. Futures complete on the loop, on the thread that applies, or on
 * the caller's.
 *
 * <p><b>What a failure means.</b> Turned away, late or given up before it was proposed:
 * NOT_APPLIED. After that nothing takes a command back: it has a result, or is IN_DOUBT.
 */
final class Proposals {
  /**
   * With its own bytes, so that what an entry changes stays within what an engine takes at once.
   */
  private static final long MAX_REWRITTEN_BYTES = 18L << 20;

  /** All groups of a node propose their deferred commands at the same moments, to share a sync. */
  private static final long BEAT_NANOS = 25_000_000;

  private final Proposer proposer;
  private final HybridLogicalClock stamps;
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
  private volatile long beat;
  private volatile @Nullable KvException stopped;

  /** Both are of the loop. */
  private final ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();

  private final ArrayDeque<PendingEntry> proposed = new ArrayDeque<>();

  /**
   * Makes a way that is open.
   *
   * @param loop runs tasks on the consensus loop of the group, never in line
   * @param stamps gives entries their time
   */
  Proposals(
      Proposer proposer,
      Executor loop,
      HybridLogicalClock stamps,
      Clock clock,
      ReplicaOptions options,
      ReplicaListener listener) {
    this.proposer = proposer;
    this.stamps = stamps;
    this.clock = clock;
    this.options = options;
    this.listener = listener;
    this.turns = new SerialTask(loop, this::turn);
  }

  /**
   * Lets a command in.
   *
   * @param deadlineNanos when its time is up; a command whose future is completed by its caller
   *     before it is proposed is dropped as well
   * @return its result; or INVALID_ARGUMENT, TOO_LARGE, OVERLOADED, CLOSED, and what the consensus
   *     says, such as UNAVAILABLE where this replica does not lead
   */
  CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    if (count.incrementAndGet() > options.commands()) {
      count.decrementAndGet();
      return refused(
          ErrorCode.OVERLOADED,
          "more than " + options.commands() + " commands are waiting or under way");
    }
    Bytes encoded;
    try {
      encoded = checked(submission);
    } catch (KvException e) {
      count.decrementAndGet();
      return CompletableFuture.failedFuture(e);
    }
    if (bytes.addAndGet(encoded.length()) > options.commandBytes()) {
      count.decrementAndGet();
      bytes.addAndGet(-encoded.length());
      return refused(
          ErrorCode.OVERLOADED,
          "the commands waiting or under way have more than %s bytes"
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
   * No client waits for the cleanup after a transaction, so it joins the next entry: one of its own
   * would cost a sync that the next write has to wait for.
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

  /** What cannot be applied must not get into the log: there it would stop every replica. */
  private static Bytes checked(Submission submission) {
    Bytes encoded = CommandCodec.encode(submission);
    if (encoded.length() > EntryCodec.MAX_COMMAND_BYTES) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "command of %s bytes (expected: <= %s)"
              .formatted(encoded.length(), EntryCodec.MAX_COMMAND_BYTES));
    }
    CommandCodec.decode(encoded);
    return encoded;
  }

  /** Proposes deferred commands and ends those whose time is up. Call it every 10 to 50 ms. */
  void tick(long now) {
    long next = Math.floorDiv(now, BEAT_NANOS);
    if (next != beat) {
      beat = next;
      flush();
    }
    if (count.get() > 0) {
      expiring = true;
      turns.run();
    }
  }

  /**
   * Lets nothing in any more. What was not proposed is NOT_APPLIED, what was is IN_DOUBT. The loop
   * has to run once more.
   */
  void stop(KvException why) {
    stopped = why;
    admitDeferred();
    turns.run();
  }

  /** Returns how many commands are waiting or under way. */
  int pending() {
    return count.get();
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
      if (isDropped(next, now)) {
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
    Bytes payload = EntryCodec.encode(stamps.next(), encoded);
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

  /** Returns whether a command is not to be proposed, having ended it. */
  private boolean isDropped(PendingCommand command, long now) {
    if (command.isLateAt(now)) {
      command
          .result()
          .completeExceptionally(
              KvException.notApplied(
                  ErrorCode.DEADLINE_EXCEEDED, "the time was up before the write was proposed"));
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
      if (isDropped(all.next(), now)) {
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

  private static CompletableFuture<Applied> refused(ErrorCode code, String message) {
    return CompletableFuture.failedFuture(KvException.notApplied(code, message));
  }
}
