package dev.quoin.kv.consensus.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.cluster.ListMachine;
import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.consensus.raft.loop.Outbox;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.tck.internal.FakeClock;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageRouterTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final long CHANNEL = 99;

  private final MessageRouter router = new MessageRouter(A, CHANNEL, HeapShare.WHOLE);
  private final RecordingLink urgent = new RecordingLink();
  private final RecordingLink bulk = new RecordingLink();
  private final Outbox outbox = router.outbox();

  private static AppendEntriesRequest append(NodeId sender, long group, int... sizes) {
    List<LogEntry> entries = new ArrayList<>();
    for (int size : sizes) {
      entries.add(
          RaftCodec.logEntry(entries.size() + 1, 1, Operation.of(Bytes.copyOf(new byte[size]))));
    }
    return new DefaultRaftModelFactory()
        .createAppendEntriesRequestBuilder()
        .setGroupId(group)
        .setSender(new RaftId(sender))
        .setTerm(1)
        .setPreviousLogIndex(0)
        .setPreviousLogTerm(0)
        .setCommitIndex(0)
        .setLogEntries(entries)
        .setQuerySequenceNumber(0)
        .setFlowControlSequenceNumber(entries.isEmpty() ? 0 : 1)
        .build();
  }

  private static int entries(RecordingLink link) {
    RaftMessage only = link.frames().get(0).envelopes().get(0).message();
    return ((AppendEntriesRequest) only).getLogEntries().size();
  }

  @Test
  void heartbeatsOfAllGroupsShareOneFramePerFlush() {
    router.connect(B, new MessageRouter.Links(urgent, bulk));
    for (long group = 1; group <= 200; group++) {
      outbox.send(new RaftId(B), append(A, group));
    }
    assertThat(urgent.sent).isEmpty();
    outbox.flush();
    assertThat(urgent.frames()).hasSize(1);
    assertThat(urgent.frames().get(0).envelopes()).hasSize(200);
    assertThat(urgent.sent.get(0).length()).isLessThan(200 * 16);
    assertThat(urgent.channels).containsExactly(CHANNEL);
    assertThat(bulk.sent).isEmpty();
    outbox.flush();
    assertThat(urgent.sent).as("nothing is sent twice").hasSize(1);
  }

  @Test
  void largeRaftAppendIsSentOnTheConnectionReservedForBulkData() {
    router.connect(B, new MessageRouter.Links(urgent, bulk));
    outbox.send(new RaftId(B), append(A, 1, 100_000));
    outbox.send(new RaftId(B), append(A, 2, 100));
    outbox.flush();
    assertThat(urgent.frames()).singleElement().matches(frame -> frame.envelopes().size() == 1);
    assertThat(bulk.frames()).singleElement().matches(frame -> frame.envelopes().size() == 1);
    outbox.send(new RaftId(B), append(A, 1, 300_000));
    assertThat(bulk.sent).as("a large frame does not wait").hasSize(2);
  }

  @Test
  void raftAppendRequestIsTrimmedToTheByteLimitButKeepsAtLeastOneEntry() {
    router.connect(B, new MessageRouter.Links(urgent, bulk));
    int third = PeerOutbox.MAX_ENTRY_BYTES / 3;
    outbox.send(new RaftId(B), append(A, 1, third, third, third, third));
    assertThat(entries(bulk)).isEqualTo(2);
    bulk.sent.clear();
    outbox.send(new RaftId(B), append(A, 1, 3 * third + 100, third));
    assertThat(entries(bulk)).as("at least one").isEqualTo(1);
  }

  @Test
  void messagesToADisconnectedPeerAreDropped() {
    assertThat(outbox.isReachable(new RaftId(B))).isFalse();
    outbox.send(new RaftId(B), append(A, 1));
    outbox.flush();
    router.connect(B, new MessageRouter.Links(urgent, bulk));
    assertThat(outbox.isReachable(new RaftId(B))).isTrue();
    outbox.flush();
    assertThat(urgent.sent).as("no stale messages after reconnecting").isEmpty();
    router.disconnect(B);
    outbox.send(new RaftId(B), append(A, 1));
    outbox.flush();
    assertThat(urgent.sent).isEmpty();
  }

  @Test
  void messageIsDeliveredOnlyToTheAddressedGroupMember() {
    FakeClock clock = new FakeClock();
    List<Throwable> halts = new ArrayList<>();
    router.connect(B, new MessageRouter.Links(urgent, bulk));
    RaftLoop loop =
        new RaftLoop(clock, 10, new MemoryLog(), Runnable::run, router.outbox(), halts::add);
    MemoryLog log = new MemoryLog();
    var parts = new RaftGroup.Parts(log.store(4), new ListMachine(), () -> 1, report -> {});
    RaftGroup group =
        RaftGroup.create(
            4, loop, GroupOptions.defaults(), parts, new RaftId(A), RaftId.wrap(List.of(A, B, C)));
    var started = group.start();
    run(loop);
    assertThat(started).isCompleted();
    urgent.sent.clear();

    Bytes frame = frame(A, append(B, 4, 3), append(B, 5, 3));
    router.received("b", CHANNEL, frame);
    run(loop);
    assertThat(urgent.sent).as("the group is not known yet").isEmpty();

    router.join(group);
    router.received("b", CHANNEL, frame(C, append(B, 4, 3)));
    router.received("b", CHANNEL, toMember(A.joined(3), append(B, 4, 3)));
    router.received("b", CHANNEL, Bytes.utf8("what is this?"));
    run(loop);
    assertThat(urgent.sent).as("misaddressed and malformed frames are dropped").isEmpty();

    router.received("b", CHANNEL, frame);
    run(loop);
    assertThat(urgent.frames())
        .singleElement()
        .satisfies(answer ->
            assertThat(answer.envelopes())
                .singleElement()
                .extracting(Frame.Envelope::message)
                .isInstanceOf(AppendEntriesSuccessResponse.class)
                .extracting(RaftMessage::getGroupId)
                .isEqualTo(4L));

    router.leave(group);
    router.received("b", CHANNEL, frame);
    run(loop);
    assertThat(urgent.sent).hasSize(1);
    assertThat(halts).isEmpty();
  }

  private static Bytes toMember(NodeId to, AppendEntriesRequest message) {
    var out = Frame.begin(B, to.node());
    Frame.add(out, to, message, 1);
    return out.finish();
  }

  private static Bytes frame(NodeId to, AppendEntriesRequest... messages) {
    var out = Frame.begin(B, to);
    for (AppendEntriesRequest message : messages) {
      Frame.add(out, to, message, message.getLogEntries().size());
    }
    return out.finish();
  }

  private static void run(RaftLoop loop) {
    int quiet = 0;
    while (quiet < 3) {
      quiet = loop.runTurn() ? 0 : quiet + 1;
    }
  }
}
