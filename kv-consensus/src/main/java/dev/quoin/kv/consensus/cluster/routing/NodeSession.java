package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * This node's own session in a group, in which it sends on the writes of callers that have none:
 * when a leader dies before it has answered, the next one can be asked again, and the write happens
 * once. Thread-safe.
 *
 * <p>Only a help: while it is not open, or too much is under way, writes are sent as they came.
 */
final class NodeSession {
  /** How many results a session may leave unacknowledged. */
  private static final int WINDOW = 1024;

  private final RandomSource random;
  private final Function<Submission, CompletableFuture<?>> register;

  /** The session, or {@link Submission#NO_SESSION} while there is none. */
  private long number = Submission.NO_SESSION;

  private boolean opening;
  private final BitSet ended = new BitSet(WINDOW);
  private long last;
  private long acknowledged;

  /**
   * Makes a session that is opened when it is first needed.
   *
   * @param register has it registered by the group
   */
  NodeSession(RandomSource random, Function<Submission, CompletableFuture<?>> register) {
    this.random = random;
    this.register = register;
  }

  /** Returns a write as it is to be sent on; {@link #end} is to be called with it. */
  Submission place(Submission write) {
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

  @SuppressWarnings("FutureReturnValueIgnored") // What is done then does not fail.
  private void open() {
    long drawn = random.nextLong() | 1;
    register
        .apply(Submission.of(new Command.RegisterSession(drawn)))
        .whenComplete((done, failure) -> opened(failure == null ? drawn : Submission.NO_SESSION));
  }

  private synchronized void opened(long session) {
    opening = false;
    number = session;
    ended.clear();
    last = 0;
    acknowledged = 0;
  }

  /** Takes note that nobody asks for a write any more. */
  synchronized void end(Submission sent) {
    if (sent.session() != number || number == Submission.NO_SESSION) {
      return;
    }
    ended.set(place(sent.sequence()));
    while (acknowledged < last && ended.get(place(acknowledged + 1))) {
      acknowledged++;
      ended.clear(place(acknowledged));
    }
  }

  private static int place(long sequence) {
    return (int) (sequence % WINDOW);
  }

  /** Takes note that the group knows of this session no longer. */
  synchronized void expired(Submission sent) {
    if (sent.session() == number) {
      number = Submission.NO_SESSION;
    }
  }
}
