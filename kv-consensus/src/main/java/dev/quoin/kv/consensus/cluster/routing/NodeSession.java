package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.retry.SequenceWindow;
import dev.quoin.kv.spi.runtime.RandomSource;
import org.jspecify.annotations.Nullable;

/**
 * This node's session in one group, used to forward the writes of callers that have no session. If
 * the leader fails before it responds, the write can be resent to the next leader and is still
 * applied only once. Thread-safe.
 *
 * <p>If the group rejects the session or its window is full, writes are forwarded without it.
 */
final class NodeSession {
  private final RandomSource random;

  /** The session id, or {@link Submission#NO_SESSION} while no session is open. */
  private long number = Submission.NO_SESSION;

  private boolean isOpening;
  private SequenceWindow window = new SequenceWindow();

  NodeSession(RandomSource random) {
    this.random = random;
  }

  /**
   * Returns the command that opens a new session, or null if one is open. The caller sends it at
   * most once, and then calls {@link #opened}.
   *
   * @throws KvException UNAVAILABLE while another write is opening the session
   */
  synchronized Command.@Nullable RegisterSession registration() {
    if (isOpening) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE, "the leader has not opened this node's session yet");
    }
    isOpening = number == Submission.NO_SESSION;
    return isOpening ? new Command.RegisterSession(random.nextLong() | 1) : null;
  }

  /** Ends a {@link #registration} with the session's id, or with NO_SESSION if it failed. */
  synchronized void opened(long session) {
    isOpening = false;
    number = session;
    window = new SequenceWindow();
  }

  /**
   * Returns the write with the next sequence number, or unchanged if the session is unavailable.
   * The caller must pass a sequenced write to {@link #end}.
   */
  synchronized Submission assignSequence(Submission write) {
    long sequence = number == Submission.NO_SESSION ? 0 : window.take();
    return sequence == 0
        ? write
        : new Submission(number, sequence, window.acknowledged(), write.command());
  }

  /** Records that a write will not be retried, so that its result can be acknowledged. */
  synchronized void end(Submission sent) {
    if (sent.session() == number) {
      window.end(sent.sequence());
    }
  }

  /** Records that the group has expired the session in which a write was sent. */
  synchronized void expired(Submission sent) {
    if (sent.session() == number) {
      number = Submission.NO_SESSION;
    }
  }
}
