package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import java.util.concurrent.CompletableFuture;

/**
 * The attempts of a write whose caller has no session. The node forwards such a write in its own
 * session, so that it can resend the write if the leader fails. One attempt runs at a time.
 */
final class SessionlessWrite {
  /** Sends a command to the leader once. See {@link RetryQueue.Task} for {@code waitedNanos}. */
  interface Sender {
    CompletableFuture<Applied> send(Submission submission, long waitedNanos);
  }

  private final Submission original;
  private final NodeSession session;
  private final Sender sender;

  /** Keeps its sequence number in all later attempts, even if this node becomes the leader. */
  private volatile Submission current;

  SessionlessWrite(Submission write, NodeSession session, Sender sender) {
    this.original = write;
    this.current = write;
    this.session = session;
    this.sender = sender;
  }

  /** Returns whether the write may be resent while it is in doubt. */
  boolean isInSession() {
    return current.session() != Submission.NO_SESSION;
  }

  CompletableFuture<Applied> attempt(boolean leadsHere, long waitedNanos) {
    if (leadsHere || isInSession()) {
      return send(waitedNanos);
    }
    return openSession(waitedNanos)
        .thenCompose(
            done -> {
              current = session.assignSequence(original);
              return send(waitedNanos);
            });
  }

  /** Releases the sequence number. Must be called after the last attempt. */
  void end() {
    if (isInSession()) {
      session.end(current);
    }
  }

  private CompletableFuture<?> openSession(long waitedNanos) {
    Command.RegisterSession registration = session.registration();
    if (registration == null) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.completedFuture(Submission.of(registration))
        .thenCompose(submission -> sender.send(submission, waitedNanos))
        .whenComplete(
            (applied, failure) ->
                session.opened(
                    applied != null && applied.result() instanceof Result.Done
                        ? registration.session()
                        : Submission.NO_SESSION))
        .exceptionally(
            failure -> {
              KvException why = Failure.of(failure);
              if (RetryQueue.isUnavailable(why)) {
                // Even if the registration is in doubt, the write has not been sent.
                throw KvException.notApplied(
                    ErrorCode.UNAVAILABLE, String.valueOf(why.getMessage()), why);
              }
              // A group that has no room for another session may still accept the write.
              return null;
            });
  }

  private CompletableFuture<Applied> send(long waitedNanos) {
    CompletableFuture<Applied> result = sender.send(current, waitedNanos);
    return isInSession() ? result.thenApply(this::checkSession) : result;
  }

  private Applied checkSession(Applied applied) {
    if (applied.result() instanceof Result.Refused refused
        && refused.code() == ErrorCode.SESSION_EXPIRED) {
      session.expired(current);
      // Outside a session, the write is retried only if none of its attempts is in doubt.
      current = original;
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the node's session expired before the leader confirmed the write");
    }
    return applied;
  }
}
