package dev.quoin.kv.consensus.raft.codec;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static dev.quoin.kv.tck.internal.Hex.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.tck.Seeds;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftCodecTest {
  private static final RaftId A = new RaftId("a/1");
  private static final RaftId B = new RaftId("b/2");
  private static final String MEMBERS = "02" + "03612f31" + "01" + "03622f32" + "00";

  private static <T> String hex(BiConsumer<BinaryWriter, T> put, T value) {
    BinaryWriter out = new BinaryWriter();
    put.accept(out, value);
    return HexFormat.of().formatHex(out.finish().toByteArray());
  }

  private static <T> T decode(Function<BinaryReader, T> decoder, String hex) {
    BinaryReader in = new BinaryReader(bytes(hex), "test");
    T value = decoder.apply(in);
    in.end();
    return value;
  }

  private static RaftGroupMembersView view() {
    return new DefaultRaftModelFactory()
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(300)
        .setMembers(List.of(A, B))
        .setVotingMembers(List.of(A))
        .build();
  }

  private static UpdateRaftGroupMembersOp change(MembershipChangeMode mode) {
    return new DefaultRaftModelFactory()
        .createUpdateRaftGroupMembersOpBuilder()
        .setMembers(List.of(A, B))
        .setVotingMembers(List.of(A))
        .setEndpoint(B)
        .setMode(mode)
        .build();
  }

  @Test
  void endpointsEncodeToGoldenBytesAndBack() {
    assertThat(hex(RaftCodec::endpoint, A)).isEqualTo("03612f31");
    RaftId decoded = decode(RaftCodec::endpoint, "03612f31");
    assertThat(decoded).isEqualTo(A);
    assertThat(hex(RaftCodec::optionalEndpoint, A)).isEqualTo("0103612f31");
    RaftId there = decode(RaftCodec::optionalEndpoint, "0103612f31");
    assertThat(there).isEqualTo(A);
    RaftEndpoint none = null;
    assertThat(hex(RaftCodec::optionalEndpoint, none)).isEqualTo("00");
    RaftId missing = decode(RaftCodec::optionalEndpoint, "00");
    assertThat(missing).isNull();
    assertThat(hex(RaftCodec::endpoints, List.<RaftEndpoint>of(B, A)))
        .isEqualTo("02" + "03622f32" + "03612f31");
    List<RaftEndpoint> several = decode(RaftCodec::endpoints, "02" + "03622f32" + "03612f31");
    assertThat(several).containsExactly(B, A);
  }

  @Test
  void raftMembershipEncodesToGoldenBytesAndBack() {
    assertThat(hex(RaftCodec::members, view())).isEqualTo("ac02" + MEMBERS);
    RaftGroupMembersView decoded = decode(RaftCodec::members, "ac02" + MEMBERS);
    assertThat(decoded.getLogIndex()).isEqualTo(300);
    assertThat(decoded.getMembers()).containsExactly(A, B);
    assertThat(decoded.getVotingMembers()).containsExactly(A);
  }

  @Test
  void commandEntryEncodesToGoldenBytesAndBack() {
    Operation proposed = Operation.proposed(utf8("xyz"), new Object());
    String golden = "ac02" + "07" + "01" + "0378797a";
    assertThat(hex(RaftCodec::logEntry, RaftCodec.logEntry(300, 7, proposed))).isEqualTo(golden);
    LogEntry decoded = decode(RaftCodec::logEntry, golden);
    assertThat(decoded.getIndex()).isEqualTo(300);
    assertThat(decoded.getTerm()).isEqualTo(7);
    Operation operation = (Operation) decoded.getOperation();
    assertThat(operation.payload()).isEqualTo(utf8("xyz"));
    assertThat(operation.takeLocal()).isNull();
    assertThat(operation).hasToString("Operation[3 bytes]");
  }

  @Test
  void removalKeepsItsEncodingWhenAFollowerPassesItOn() {
    String golden = "01" + "01" + "02" + "10" + MEMBERS + "03632f32" + "03";
    assertThat(hex(RaftCodec::logEntry, decode(RaftCodec::logEntry, golden))).isEqualTo(golden);
  }

  @ParameterizedTest
  @CsvSource({"ADD_LEARNER, 01", "ADD_OR_PROMOTE_TO_FOLLOWER, 02"})
  void membershipChangeEncodesToGoldenBytesAndBack(MembershipChangeMode mode, String last) {
    String golden = "01" + "01" + "02" + "10" + MEMBERS + "03622f32" + last;
    assertThat(hex(RaftCodec::logEntry, RaftCodec.logEntry(1, 1, change(mode)))).isEqualTo(golden);
    UpdateRaftGroupMembersOp decoded =
        (UpdateRaftGroupMembersOp) decode(RaftCodec::logEntry, golden).getOperation();
    assertThat(decoded.getMembers()).containsExactly(A, B);
    assertThat(decoded.getVotingMembers()).containsExactly(A);
    assertThat(decoded.getEndpoint()).isEqualTo(B);
    assertThat(decoded.getMode()).isEqualTo(mode);
  }

  @Test
  void raftCodecRejectsMalformedBytesWithAMessageThatNamesTheProblem() {
    assertRejected(RaftCodec::endpoint, "00", "node id");
    assertRejected(RaftCodec::endpoint, "01ff", "UTF-8");
    assertRejected(RaftCodec::endpoint, "0561", "is truncated");
    assertRejected(RaftCodec::endpoints, "41", "endpoints: 65 (expected: 0 to 64)");
    assertRejected(RaftCodec::members, "00" + "02" + "016100" + "016101", "duplicate member");
    assertRejected(RaftCodec::members, "ffffffffffffffffff01" + "00", "index: -1");
    assertRejected(RaftCodec::logEntry, "01" + "8080808008" + "0100", "term");
    assertRejected(RaftCodec::logEntry, "01" + "01" + "0300", "kind: 3");
    assertRejected(RaftCodec::logEntry, "01" + "01" + "0204" + "00" + "0161" + "04", "mode: 4");
    assertRejected(
        RaftCodec::logEntry, "01" + "01" + "0205" + "00" + "0161" + "03", "is truncated");
    assertRejected(
        RaftCodec::logEntry,
        "01" + "01" + "0205" + "00" + "0161" + "0300",
        "1 unexpected trailing bytes");
  }

  private static <T> void assertRejected(
      Function<BinaryReader, T> decoder, String hex, String why) {
    assertThrown(ErrorCode.INVALID_ARGUMENT, () -> decode(decoder, hex), why);
  }

  @Test
  void raftCodecRefusesToEncodeUnsupportedTypesAndInvalidValues() {
    RaftEndpoint foreign = () -> "x";
    assertThatThrownBy(() -> hex(RaftCodec::endpoint, foreign))
        .hasMessageContaining("expected: RaftId");
    assertThatThrownBy(() -> RaftCodec.kindOf("text")).hasMessageContaining("java.lang.String");
    assertThatThrownBy(() -> new RaftId("")).hasMessageContaining("0 bytes");
    assertThatThrownBy(() -> new RaftId("ä".repeat(128))).hasMessageContaining("256 bytes");
    RaftGroupMembersView invalid =
        new DefaultRaftModelFactory()
            .createRaftGroupMembersViewBuilder()
            .setMembers(List.of(A))
            .setVotingMembers(List.of(B))
            .build();
    assertThatThrownBy(() -> hex(RaftCodec::members, invalid)).hasMessageContaining("[b/2] vote");
  }

  @Test
  void mutatedLogEntriesRoundTripOrAreRejected() {
    SplittableRandom random = new SplittableRandom(Seeds.next("RaftCodecTest"));
    List<String> goldens =
        List.of(
            hex(RaftCodec::logEntry, RaftCodec.logEntry(300, 7, Operation.of(utf8("xyz")))),
            hex(
                RaftCodec::logEntry,
                RaftCodec.logEntry(300, 7, change(MembershipChangeMode.ADD_LEARNER))));
    int decoded = 0;
    int refused = 0;
    for (int round = 0; round < 20_000; round++) {
      byte[] mutated = bytes(goldens.get(round % goldens.size())).toByteArray();
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
      }
      String hex = HexFormat.of().formatHex(mutated);
      try {
        LogEntry entry = decode(RaftCodec::logEntry, hex);
        assertThat(hex(RaftCodec::logEntry, entry)).isEqualTo(hex);
        decoded++;
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        refused++;
      }
    }
    assertThat(decoded).isPositive();
    assertThat(refused).isPositive();
  }
}
