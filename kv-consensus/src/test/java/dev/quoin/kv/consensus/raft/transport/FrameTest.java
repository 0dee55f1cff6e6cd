package dev.quoin.kv.consensus.raft.transport;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.Hex.bytes;
import static dev.quoin.kv.tck.internal.Hex.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.RejectedAppend;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.tck.Seeds;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FrameTest {
  private static final RaftId A = new RaftId("a/1");
  private static final RaftId B = new RaftId("b/2");
  private static final DefaultRaftModelFactory MODELS = new DefaultRaftModelFactory();
  private static final String NODES = "01" + "03612f31" + "03622f32";

  /** The header of a frame with one message between two founding members. */
  private static final String HEAD = NODES + "00" + "00";

  private static final String VIEW = "05" + "02" + "03612f31" + "01" + "03622f32" + "01";

  /** A message and its encoding: kind, group 300, term 7, fields. */
  record Golden(String name, String hex, RaftMessage message) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static RaftGroupMembersView view() {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(5)
        .setMembers(List.of(A, B))
        .setVotingMembers(List.of(A, B))
        .build();
  }

  private static AppendEntriesRequest append(LogEntry... entries) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(300L)
        .setSender(A)
        .setTerm(7)
        .setPreviousLogIndex(8)
        .setPreviousLogTerm(6)
        .setCommitIndex(4)
        .setQuerySequenceNumber(2)
        .setFlowControlSequenceNumber(3)
        .setLogEntries(List.of(entries))
        .build();
  }

  private static InstallSnapshotRequest install(@Nullable SnapshotChunk chunk) {
    return MODELS
        .createInstallSnapshotRequestBuilder()
        .setGroupId(300L)
        .setSender(A)
        .setTerm(7)
        .setSenderLeader(true)
        .setSnapshotTerm(6)
        .setSnapshotIndex(9)
        .setTotalSnapshotChunkCount(4)
        .setSnapshottedMembers(List.of(A))
        .setGroupMembersView(view())
        .setQuerySequenceNumber(2)
        .setFlowControlSequenceNumber(3)
        .setSnapshotChunk(chunk)
        .build();
  }

  private static SnapshotChunk chunk(Bytes payload) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(9)
        .setTerm(6)
        .setSnapshotChunkIndex(3)
        .setSnapshotChunkCount(4)
        .setGroupMembersView(view())
        .setOperation(Operation.of(payload))
        .build();
  }

  static List<Golden> golden() {
    LogEntry entry = RaftCodec.logEntry(9, 7, Operation.proposed(utf8("xyz"), new Object()));
    String installing = "04ac0207" + "01" + "06" + "09" + "04" + "0103612f31" + VIEW + "02" + "03";
    return List.of(
        new Golden("heartbeat", "01ac0207" + "08" + "06" + "04" + "02" + "03" + "00", append()),
        new Golden(
            "append",
            "01ac0207" + "08" + "06" + "04" + "02" + "03" + "01" + "09" + "07" + "01" + "0378797a",
            append(entry)),
        new Golden(
            "append success",
            "02ac0207" + "09" + "02" + "03",
            MODELS
                .createAppendEntriesSuccessResponseBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setLastLogIndex(9)
                .setQuerySequenceNumber(2)
                .setFlowControlSequenceNumber(3)
                .build()),
        new Golden(
            "append failure",
            "03ac0207" + "09" + "02" + "03" + "04",
            new RejectedAppend(300L, A, 7, 9, 2, 3, 4)),
        new Golden("install", installing + "00", install(null)),
        new Golden(
            "install with a chunk",
            installing + "04" + "78797a" + "03",
            install(chunk(utf8("xyz")))),
        new Golden(
            "install with an empty chunk", installing + "01" + "03", install(chunk(Bytes.EMPTY))),
        new Golden(
            "install response",
            "05ac0207" + "09" + "03" + "02" + "04",
            MODELS
                .createInstallSnapshotResponseBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setSnapshotIndex(9)
                .setRequestedSnapshotChunkIndex(3)
                .setQuerySequenceNumber(2)
                .setFlowControlSequenceNumber(4)
                .build()),
        new Golden(
            "pre-vote",
            "06ac0207" + "06" + "09",
            MODELS
                .createPreVoteRequestBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setLastLogTerm(6)
                .setLastLogIndex(9)
                .build()),
        new Golden(
            "pre-vote response",
            "07ac0207" + "01",
            MODELS
                .createPreVoteResponseBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setGranted(true)
                .build()),
        new Golden(
            "vote",
            "08ac0207" + "06" + "09" + "01",
            MODELS
                .createVoteRequestBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setLastLogTerm(6)
                .setLastLogIndex(9)
                .setSticky(true)
                .build()),
        new Golden(
            "vote response",
            "09ac0207" + "00",
            MODELS
                .createVoteResponseBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setGranted(false)
                .build()),
        new Golden(
            "trigger election",
            "0aac0207" + "06" + "09",
            MODELS
                .createTriggerLeaderElectionRequestBuilder()
                .setGroupId(300L)
                .setSender(A)
                .setTerm(7)
                .setLastLogTerm(6)
                .setLastLogIndex(9)
                .build()));
  }

  private static Bytes encode(List<RaftMessage> messages) {
    return encode(A.id(), B.id(), messages);
  }

  private static Bytes encode(NodeId from, NodeId to, List<RaftMessage> messages) {
    BinaryWriter out = Frame.begin(from, to);
    for (RaftMessage message : messages) {
      int entries = message instanceof AppendEntriesRequest a ? a.getLogEntries().size() : 0;
      Frame.add(out, to, message, entries);
    }
    return out.finish();
  }

  @ParameterizedTest
  @MethodSource("golden")
  void raftMessagesEncodeToGoldenBytesAndBack(Golden golden) {
    assertThat(hex(encode(List.of(golden.message)))).isEqualTo(HEAD + golden.hex);
    Frame frame = Frame.decode(bytes(HEAD + golden.hex));
    assertThat(frame.from()).isEqualTo(A.id());
    assertThat(frame.to()).isEqualTo(B.id());
    RaftMessage decoded = frame.envelopes().get(0).message();
    assertThat(frame.envelopes()).hasSize(1);
    assertThat(frame.envelopes().get(0).to()).isEqualTo(B.id());
    assertThat(decoded.getGroupId()).isEqualTo(300L);
    assertThat(decoded.getSender()).isEqualTo(A);
    assertThat(hex(encode(List.of(decoded)))).isEqualTo(HEAD + golden.hex);
    // toString() includes every field, but only the length of an operation.
    assertThat(decoded).hasToString(golden.message.toString());
  }

  @Test
  void snapshotChunkRoundTripsWithAllFields() {
    SnapshotChunk decoded =
        ((InstallSnapshotRequest)
                Frame.decode(encode(List.of(install(chunk(utf8("xyz"))))))
                    .envelopes()
                    .get(0)
                    .message())
            .getSnapshotChunk();
    assertThat(decoded.getIndex()).isEqualTo(9);
    assertThat(decoded.getTerm()).isEqualTo(6);
    assertThat(decoded.getSnapshotChunkIndex()).isEqualTo(3);
    assertThat(decoded.getSnapshotChunkCount()).isEqualTo(4);
    assertThat(decoded.getGroupMembersView().getMembers()).containsExactly(A, B);
    assertThat(((Operation) decoded.getOperation()).payload()).isEqualTo(utf8("xyz"));
  }

  @Test
  void frameWithManyMessagesRoundTrips() {
    List<RaftMessage> all = new ArrayList<>();
    golden().forEach(golden -> all.add(golden.message));
    assertThat(messages(Frame.decode(encode(all)))).hasToString(all.toString());
  }

  @Test
  void raftFrameRoundTripPreservesTheFullMemberIdsOfSenderAndReceiver() {
    RaftMessage answer =
        MODELS
            .createVoteResponseBuilder()
            .setGroupId(300L)
            .setSender(new RaftId(A.id().joined(57)))
            .setTerm(7)
            .setGranted(true)
            .build();
    BinaryWriter out = Frame.begin(A.id(), B.id());
    Frame.add(out, B.id().joined(200), answer, 0);
    Bytes frame = out.finish();
    assertThat(hex(frame)).isEqualTo(NODES + "39" + "c801" + "09ac0207" + "01");
    Frame.Envelope decoded = Frame.decode(frame).envelopes().get(0);
    assertThat(decoded.to()).isEqualTo(B.id().joined(200));
    assertThat(decoded.message().getSender()).isEqualTo(new RaftId(A.id().joined(57)));
  }

  private static List<RaftMessage> messages(Frame frame) {
    return frame.envelopes().stream().map(Frame.Envelope::message).toList();
  }

  @Test
  void decodeRejectsNewerFormatsAndMalformedFrames() {
    assertThatThrownBy(() -> Frame.decode(bytes("02" + HEAD.substring(2))))
        .isInstanceOf(KvException.class)
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.FORMAT_TOO_NEW);
    for (String malformed :
        List.of("", "00", NODES + "00", HEAD + "0b0101", HEAD + "00", HEAD + "07010102")) {
      assertThatThrownBy(() -> Frame.decode(bytes(malformed)))
          .isInstanceOf(KvException.class)
          .extracting(e -> ((KvException) e).code())
          .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
  }

  @Test
  void mutatedFramesRoundTripOrAreRejected() {
    SplittableRandom random = new SplittableRandom(Seeds.next("frames"));
    List<RaftMessage> all = new ArrayList<>();
    golden().forEach(golden -> all.add(golden.message));
    byte[] whole = encode(all).toByteArray();
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] damaged = whole.clone();
      for (int n = random.nextInt(1, 4); n > 0; n--) {
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      }
      int length = random.nextBoolean() ? damaged.length : random.nextInt(damaged.length);
      try {
        Frame frame = Frame.decode(Bytes.copyOf(damaged, 0, length));
        assertThat(messages(Frame.decode(encode(frame)))).hasToString(messages(frame).toString());
      } catch (KvException e) {
        assertThat(e.code()).isIn(ErrorCode.INVALID_ARGUMENT, ErrorCode.FORMAT_TOO_NEW);
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  private static Bytes encode(Frame frame) {
    BinaryWriter out = Frame.begin(frame.from(), frame.to());
    for (Frame.Envelope envelope : frame.envelopes()) {
      RaftMessage message = envelope.message();
      int entries = message instanceof AppendEntriesRequest a ? a.getLogEntries().size() : 0;
      Frame.add(out, envelope.to(), message, entries);
    }
    return out.finish();
  }
}
