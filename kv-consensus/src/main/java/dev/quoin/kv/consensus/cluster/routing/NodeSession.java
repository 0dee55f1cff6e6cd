package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * This node's session in one group, used to forward the writes of callers that have no session. If
 * the leader fails before it responds, the write can be resent to the next leader and is still
 * applied only once. Thread-safe.
 *
 * <p>If the group rejects the session or its window is full, writes are forwarded without it.
 */
final class NodeSession {
  /** The maximum number of unacknowledged results in a session. */
  private static final int WINDOW = 1024;

  private final RandomSource random;

  /** The session id, or {@link Submission#NO_SESSION} before first use and after expiry. */
  private long number = Submission.NO_SESSION;

  private boolean isOpen;
  private final BitSet ended = new BitSet(WINDOW);
  private long last;
  private long acknowledged;

  NodeSession(RandomSource random) {
    this.random = random;
  }

  /**
   * Returns the command that opens the session, or null if it is open. Concurrent writes get the
   * same idempotent command, so that each can wait for it with its own deadline.
   */
  synchronized Command.@Nullable RegisterSession registration() {
    if (number == Submission.NO_SESSION) {
      number = random.nextLong() | 1;
    }
    return isOpen ? null : new Command.RegisterSession(number);
  }

  /** Records that the group has applied a {@link #registration}. */
  synchronized void opened(Command.RegisterSession registration) {
    isOpen |= registration.session() == number;
  }

  /**
   * Returns the write with the next sequence number, or unchanged if the session is unavailable.
   * The caller must pass a sequenced write to {@link #end}.
   */
  synchronized Submission assignSequence(Submission write) {
    return isOpen && last - acknowledged < WINDOW
        ? new Submission(number, ++last, acknowledged, write.command())
        : write;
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
      isOpen = false;
      ended.clear();
      last = 0;
      acknowledged = 0;
    }
  }
}
