package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * This node's session in one group, used to forward the writes of callers that have no session. If
 * the leader fails before it responds, the write can be resent to the next leader and is still
 * applied only once. Thread-safe.
 *
 * <p>The session is best effort: while it is not open or its window is full, writes are forwarded
 * without it.
 */
final class NodeSession {
  /** The maximum number of unacknowledged results in a session. */
  private static final int WINDOW = 1024;

  private final RandomSource random;
  private final Function<Submission, CompletableFuture<?>> register;

  /** The session id, or {@link Submission#NO_SESSION} if no session is open. */
  private long number = Submission.NO_SESSION;

  private boolean opening;
  private final BitSet ended = new BitSet(WINDOW);
  private long last;
  private long acknowledged;

  /** Creates a session that is opened on first use, by passing a command to {@code register}. */
  NodeSession(RandomSource random, Function<Submission, CompletableFuture<?>> register) {
    this.random = random;
    this.register = register;
  }

  /**
   * Returns the write with the next sequence number, or unchanged if the session is unavailable.
   * The caller must pass a sequenced write to {@link #end}.
   */
  Submission assignSequence(Submission write) {
    synchronized (this) {
      if (number != Submission.NO_SESSION) {
        return last - acknowledged < WINDOW
            ? new Submission(number, ++last, acknowledged, write.command())
            : write;
      }
      if (opening) {
        return write;
      }
      opening = true;
    }
    open();
    return write;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback cannot fail.
  private void open() {
    long sessionId = random.nextLong() | 1;
    register
        .apply(Submission.of(new Command.RegisterSession(sessionId)))
        .whenComplete(
            (done, failure) -> opened(failure == null ? sessionId : Submission.NO_SESSION));
  }

  private synchronized void opened(long session) {
    opening = false;
    number = session;
    ended.clear();
    last = 0;
    acknowledged = 0;
  }

  /** Records that a write will not be retried, so that its result can be acknowledged. */
  synchronized void end(Submission sent) {
    if (sent.session() != number || number == Submission.NO_SESSION) {
      return;
    }
    ended.set(slot(sent.sequence()));
    while (acknowledged < last && ended.get(slot(acknowledged + 1))) {
      acknowledged++;
      ended.clear(slot(acknowledged));
    }
  }

  private static int slot(long sequence) {
    return (int) (sequence % WINDOW);
  }

  /** Records that the group has expired the session in which a write was sent. */
  synchronized void expired(Submission sent) {
    if (sent.session() == number) {
      number = Submission.NO_SESSION;
    }
  }
}
