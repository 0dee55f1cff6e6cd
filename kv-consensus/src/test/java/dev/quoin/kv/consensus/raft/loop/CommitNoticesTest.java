package dev.quoin.kv.consensus.raft.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.tck.reference.VirtualTime;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.RaftMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitNoticesTest {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();
  private static final RaftEndpoint LEADER = () -> "leader";
  private static final RaftEndpoint FOLLOWER = () -> "follower";

  private final VirtualTime time = new VirtualTime(1);
  private final Clock clock = time.platform().clock();
  private final Timers timers = new Timers(clock.nanos(), 1);
  private final List<RaftMessage> sent = new ArrayList<>();
  private final Outbox notices =
      new CommitNotices(
          new Outbox() {
            @Override
            public void send(RaftEndpoint target, RaftMessage message) {
              sent.add(message);
            }

            @Override
            public void flush() {}

            @Override
            public boolean isReachable(RaftEndpoint target) {
              return true;
            }
          },
          timers,
          clock);

  private RaftMessage request(long group, long commit, long flowControl) {
    RaftMessage request =
        MODELS
            .createAppendEntriesRequestBuilder()
            .setGroupId(group)
            .setSender(LEADER)
            .setTerm(1)
            .setCommitIndex(commit)
            .setLogEntries(List.of())
            .setFlowControlSequenceNumber(flowControl)
            .build();
    notices.send(FOLLOWER, request);
    return request;
  }

  private void advance(long nanos) {
    time.advance(Duration.ofNanos(nanos));
    timers.runDue(clock.nanos());
  }

  @Test
  void commitIndexUpdatesToAFollowerAreDelayedAndCoalescedPerRaftGroup() {
    request(1, 5, 0);
    advance(CommitNotices.DELAY_NANOS - 1);
    RaftMessage later = request(1, 6, 0);
    RaftMessage other = request(2, 9, 0);
    assertThat(sent).isEmpty();
    advance(1);
    assertThat(sent).containsExactly(later, other);
  }

  @Test
  void appendRequestForAReadIsSentImmediatelyAndReplacesADelayedCommitIndexUpdate() {
    request(1, 5, 0);
    RaftMessage read = request(1, 5, 7);
    assertThat(sent).containsExactly(read);
    advance(CommitNotices.DELAY_NANOS);
    assertThat(sent).containsExactly(read);
  }

  @Test
  void delayedCommitIndexUpdateIsSentBeforeALaterMessageToTheSameFollower() {
    RaftMessage notice = request(1, 5, 0);
    RaftMessage handover =
        MODELS
            .createTriggerLeaderElectionRequestBuilder()
            .setGroupId(1L)
            .setSender(LEADER)
            .setTerm(1)
            .build();
    notices.send(FOLLOWER, handover);
    assertThat(sent).containsExactly(notice, handover);
  }
}
