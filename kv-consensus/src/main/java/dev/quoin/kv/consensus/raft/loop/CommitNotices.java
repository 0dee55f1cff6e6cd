package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.spi.runtime.Clock;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An outbox that delays commit notices: empty AppendEntries requests that only advance a follower's
 * commit index. MicroRaft sends one to each follower after every commit. The group's next request
 * carries the commit index too and replaces the notice. The remaining notices are sent together.
 */
final class CommitNotices implements Outbox {
  /** The usual delay, which adds to the latency of sequential reads and watches on followers. */
  static final long DELAY_NANOS = 5_000_000;

  /** How many delays a notice may wait under load, when the next request usually replaces it. */
  private static final int MAX_DELAYS = 5;

  private record Follower(Object group, RaftEndpoint member) {}

  private final Outbox outbox;
  private final Timers timers;
  private final Clock clock;
  private final Map<Follower, RaftMessage> delayed = new LinkedHashMap<>();
  private boolean scheduled;
  private boolean sentEntries;
  private volatile boolean hasDelayed;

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
      hasDelayed = true;
      if (!scheduled) {
        scheduled = true;
        schedule(MAX_DELAYS);
      }
      return;
    }
    sentEntries |= message instanceof AppendEntriesRequest;
    RaftMessage notice = delayed.remove(follower);
    if (notice != null && !(message instanceof AppendEntriesRequest)) {
      outbox.send(target, notice);
    }
    outbox.send(target, message);
  }

  private void schedule(int delays) {
    sentEntries = false;
    timers.schedule(
        () -> {
          if (sentEntries && delays > 1) {
            schedule(delays - 1);
          } else {
            scheduled = false;
            release();
          }
        },
        clock.nanos(),
        DELAY_NANOS);
  }

  /** Detects a commit notice. Other empty requests, as for reads, have a flow control number. */
  private static boolean isNotice(RaftMessage message) {
    return message instanceof AppendEntriesRequest request
        && request.getLogEntries().isEmpty()
        && request.getFlowControlSequenceNumber() == 0;
  }

  /** Makes {@link #hasDelayed} true before other threads can see a commit that needs a notice. */
  void expect() {
    hasDelayed = true;
  }

  /** Returns whether a notice may be delayed. Thread-safe. */
  boolean hasDelayed() {
    return hasDelayed;
  }

  void release() {
    delayed.forEach((follower, notice) -> outbox.send(follower.member(), notice));
    delayed.clear();
    hasDelayed = false;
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
