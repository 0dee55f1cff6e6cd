package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.call.SequenceWindow;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * This node's session in one group, used to forward the writes of callers that have no session. If
 * the leader fails before it responds, the write can be resent to the next leader and is still
 * applied only once. Thread-safe.
 *
 * <p>If the group rejects the session or its window is full, writes are forwarded without it.
 */
final class NodeSession {
  /** Sends a command to the leader once. */
  interface Leader {
    CompletableFuture<Applied> send(Submission submission);
  }

  private record Open(long number, SequenceWindow window) {}

  private final RandomSource random;
  private final AtomicReference<@Nullable Open> open = new AtomicReference<>();
  private final AtomicBoolean isOpening = new AtomicBoolean();

  NodeSession(RandomSource random) {
    this.random = random;
  }

  /** Opens a session unless one is open. Each registration has a new number and is sent once. */
  private CompletableFuture<?> ensureOpen(Leader leader) {
    if (open.get() != null) {
      return CompletableFuture.completedFuture(null);
    } else if (!isOpening.compareAndSet(false, true)) {
      return Failure.unavailable("the leader has not opened this node's session yet");
    }
    long number = random.nextLong() | 1;
    return CompletableFuture.completedFuture(Submission.of(new Command.RegisterSession(number)))
        .thenCompose(leader::send)
        .handle((applied, failure) -> {
          if (applied != null && applied.result() instanceof Result.Done) {
            open.compareAndSet(null, new Open(number, new SequenceWindow()));
          }
          isOpening.set(false);
          KvException why = failure == null ? null : Failure.of(failure);
          if (why != null && RetryQueue.isUnavailable(why)) {
            // Even if the registration is in doubt, the write has not been sent.
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE, String.valueOf(why.getMessage()), why);
          }
          // A group that has no room for another session may still accept the write.
          return null;
        });
  }

  /** The attempts of one write, of which one runs at a time. */
  final class Write {
    private final Command command;

    // The write keeps its sequence number in later attempts, even if this node becomes the leader.
    private volatile @Nullable Open session;
    private volatile long sequence;

    Write(Command command) {
      this.command = command;
    }

    /** Returns whether the write may be resent while it is in doubt. */
    boolean isInSession() {
      return session != null;
    }

    CompletableFuture<Applied> attempt(boolean leadsHere, Leader leader) {
      return leadsHere || isInSession()
          ? send(leader)
          : ensureOpen(leader).thenCompose(done -> join(leader));
    }

    private CompletableFuture<Applied> join(Leader leader) {
      Open current = open.get();
      sequence = current == null ? 0 : current.window.take();
      session = sequence == 0 ? null : current;
      return send(leader);
    }

    private CompletableFuture<Applied> send(Leader leader) {
      Open joined = session;
      return joined == null
          ? leader.send(Submission.of(command))
          : leader
              .send(new Submission(joined.number, sequence, joined.window.acknowledged(), command))
              .thenApply(this::checkSession);
    }

    private Applied checkSession(Applied applied) {
      if (applied.result() instanceof Result.Refused refused
          && refused.code() == ErrorCode.SESSION_EXPIRED) {
        open.compareAndSet(session, null);
        // Outside a session, the write is retried only if none of its attempts is in doubt.
        session = null;
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE,
            "the node's session expired before the leader confirmed the write");
      }
      return applied;
    }

    /** Releases the sequence number. Must be called after the last attempt. */
    void end() {
      Open joined = session;
      if (joined != null) {
        joined.window.end(sequence);
      }
    }
  }
}
