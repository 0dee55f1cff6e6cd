package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.Clock;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An outbox that delays commit notices: empty AppendEntries requests that only advance a follower's
 * commit index. MicroRaft sends one to each follower after every commit, and each gets a response,
 * which doubles the messages per write. The group's next request carries the commit index too and
 * replaces the notice. The remaining notices are sent together.
 */
final class CommitNotices implements Outbox {
  /** The maximum delay, which adds to the latency of sequential reads and watches on followers. */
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

  /** Detects a commit notice. Other empty requests, as for reads, have a flow control number. */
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
