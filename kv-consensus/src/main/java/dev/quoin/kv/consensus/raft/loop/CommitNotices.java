package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.Clock;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An outbox that delays messages which only say how far the log is committed. MicroRaft sends one
 * to each follower after every commit, and each is answered, which doubles the messages of a write.
 * The next request of the same group says the same, and replaces the notice; notices that are left
 * leave together.
 */
final class CommitNotices implements Outbox {
  /** The longest delay: what a sequential read or a watch at a follower may wait in addition. */
  static final long DELAY_NANOS = 5_000_000;

  private record Follower(Object group, RaftEndpoint member) {}

  private final Outbox outbox;
  private final Timers timers;
  private final Clock clock;
  private final Map<Follower, RaftMessage> delayed = new LinkedHashMap<>();
  private boolean scheduled;

  CommitNotices(Outbox outbox, Timers timers, Clock clock) {
    this.outbox = outbox;
    this.timers = timers;
    this.clock = clock;
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    Follower follower = new Follower(message.getGroupId(), target);
    if (isNotice(message)) {
      delayed.put(follower, message);
      if (!scheduled) {
        scheduled = true;
        timers.schedule(
            () -> {
              scheduled = false;
              release();
            },
            clock.nanos(),
            DELAY_NANOS);
      }
      return;
    }
    RaftMessage notice = delayed.remove(follower);
    if (notice != null && !(message instanceof AppendEntriesRequest)) {
      outbox.send(target, notice);
    }
    outbox.send(target, message);
  }

  /** A request whose answer the leader waits for, as for a read, has a number for flow control. */
  private static boolean isNotice(RaftMessage message) {
    return message instanceof AppendEntriesRequest request
        && request.getLogEntries().isEmpty()
        && request.getFlowControlSequenceNumber() == 0;
  }

  void release() {
    delayed.forEach((follower, notice) -> outbox.send(follower.member(), notice));
    delayed.clear();
  }

  @Override
  public void flush() {
    outbox.flush();
  }

  @Override
  public boolean isReachable(RaftEndpoint target) {
    return outbox.isReachable(target);
  }
}
