package dev.quoin.kv.consensus.raft.codec;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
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
  private static final NodeId A = new NodeId("a/1");
  private static final NodeId B = new NodeId("b/2");
  private static final String MEMBERS = "02" + "03612f31" + "01" + "03622f32" + "00";

  private static <T> String hex(BiConsumer<BinaryWriter, T> put, T value) {
    BinaryWriter out = new BinaryWriter();
    put.accept(out, value);
    return HexFormat.of().formatHex(out.finish().toByteArray());
  }

  private static <T> T take(Function<BinaryReader, T> take, String hex) {
    BinaryReader in = new BinaryReader(bytes(hex), "test");
    T value = take.apply(in);
    in.end();
    return value;
  }

  private static Bytes bytes(String hex) {
    return Bytes.copyOf(HexFormat.of().parseHex(hex));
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
  void goldenEndpoints() {
    assertThat(hex(RaftCodec::endpoint, A)).isEqualTo("03612f31");
    NodeId taken = take(RaftCodec::endpoint, "03612f31");
    assertThat(taken).isEqualTo(A);
    assertThat(hex(RaftCodec::optionalEndpoint, A)).isEqualTo("0103612f31");
    NodeId there = take(RaftCodec::optionalEndpoint, "0103612f31");
    assertThat(there).isEqualTo(A);
    RaftEndpoint none = null;
    assertThat(hex(RaftCodec::optionalEndpoint, none)).isEqualTo("00");
    NodeId missing = take(RaftCodec::optionalEndpoint, "00");
    assertThat(missing).isNull();
    assertThat(hex(RaftCodec::endpoints, List.<RaftEndpoint>of(B, A)))
        .isEqualTo("02" + "03622f32" + "03612f31");
    List<RaftEndpoint> several = take(RaftCodec::endpoints, "02" + "03622f32" + "03612f31");
    assertThat(several).containsExactly(B, A);
  }

  @Test
  void goldenViewOfMembers() {
    assertThat(hex(RaftCodec::members, view())).isEqualTo("ac02" + MEMBERS);
    RaftGroupMembersView taken = take(RaftCodec::members, "ac02" + MEMBERS);
    assertThat(taken.getLogIndex()).isEqualTo(300);
    assertThat(taken.getMembers()).containsExactly(A, B);
    assertThat(taken.getVotingMembers()).containsExactly(A);
  }

  @Test
  void goldenEntryWithCommand() {
    Operation proposed = Operation.proposed(utf8("xyz"), new Object());
    String golden = "ac02" + "07" + "01" + "0378797a";
    assertThat(hex(RaftCodec::logEntry, RaftCodec.logEntry(300, 7, proposed))).isEqualTo(golden);
    LogEntry taken = take(RaftCodec::logEntry, golden);
    assertThat(taken.getIndex()).isEqualTo(300);
    assertThat(taken.getTerm()).isEqualTo(7);
    Operation operation = (Operation) taken.getOperation();
    assertThat(operation.payload()).isEqualTo(utf8("xyz"));
    assertThat(operation.takeLocal()).isNull();
    assertThat(operation).hasToString("Operation[3 bytes]");
  }

  @ParameterizedTest
  @CsvSource({"ADD_LEARNER, 01", "ADD_OR_PROMOTE_TO_FOLLOWER, 02", "REMOVE_MEMBER, 03"})
  void goldenEntryWithChangeOfMembers(MembershipChangeMode mode, String last) {
    String golden = "01" + "01" + "02" + "10" + MEMBERS + "03622f32" + last;
    assertThat(hex(RaftCodec::logEntry, RaftCodec.logEntry(1, 1, change(mode)))).isEqualTo(golden);
    UpdateRaftGroupMembersOp taken =
        (UpdateRaftGroupMembersOp) take(RaftCodec::logEntry, golden).getOperation();
    assertThat(taken.getMembers()).containsExactly(A, B);
    assertThat(taken.getVotingMembers()).containsExactly(A);
    assertThat(taken.getEndpoint()).isEqualTo(B);
    assertThat(taken.getMode()).isEqualTo(mode);
  }

  @Test
  void whatIsOutOfBoundsIsRefusedWithThePlace() {
    refused(RaftCodec::endpoint, "00", "node id");
    refused(RaftCodec::endpoint, "01ff", "UTF-8");
    refused(RaftCodec::endpoint, "0561", "is truncated");
    refused(RaftCodec::endpoints, "41", "endpoints: 65 (expected: 0 to 64)");
    refused(RaftCodec::members, "00" + "02" + "016100" + "016101", "duplicate member");
    refused(RaftCodec::members, "ffffffffffffffffff01" + "00", "index: -1");
    refused(RaftCodec::logEntry, "01" + "8080808008" + "0100", "term");
    refused(RaftCodec::logEntry, "01" + "01" + "0300", "kind: 3");
    refused(RaftCodec::logEntry, "01" + "01" + "0204" + "00" + "0161" + "04", "mode: 4");
    refused(RaftCodec::logEntry, "01" + "01" + "0205" + "00" + "0161" + "03", "is truncated");
    refused(
        RaftCodec::logEntry,
        "01" + "01" + "0205" + "00" + "0161" + "0300",
        "1 unexpected trailing bytes");
  }

  private static <T> void refused(Function<BinaryReader, T> take, String hex, String why) {
    assertThatThrownBy(() -> take(take, hex))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(why)
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void whatIsNotOursIsRefused() {
    RaftEndpoint stranger = () -> "x";
    assertThatThrownBy(() -> hex(RaftCodec::endpoint, stranger))
        .hasMessageContaining("expected: NodeId");
    assertThatThrownBy(() -> RaftCodec.kindOf("text")).hasMessageContaining("java.lang.String");
    assertThatThrownBy(() -> new NodeId("")).hasMessageContaining("0 bytes");
    assertThatThrownBy(() -> new NodeId("ä".repeat(128))).hasMessageContaining("256 bytes");
    RaftGroupMembersView strange =
        new DefaultRaftModelFactory()
            .createRaftGroupMembersViewBuilder()
            .setMembers(List.of(A))
            .setVotingMembers(List.of(B))
            .build();
    assertThatThrownBy(() -> hex(RaftCodec::members, strange)).hasMessageContaining("[b/2] vote");
  }

  @Test
  void whateverIsReadIsTakenOrRefused() {
    SplittableRandom random = new SplittableRandom(Seeds.next("RaftCodecTest"));
    List<String> goldens =
        List.of(
            hex(RaftCodec::logEntry, RaftCodec.logEntry(300, 7, Operation.of(utf8("xyz")))),
            hex(
                RaftCodec::logEntry,
                RaftCodec.logEntry(300, 7, change(MembershipChangeMode.ADD_LEARNER))));
    int taken = 0;
    int refused = 0;
    for (int round = 0; round < 20_000; round++) {
      byte[] mutated = bytes(goldens.get(round % goldens.size())).toByteArray();
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
      }
      String hex = HexFormat.of().formatHex(mutated);
      try {
        LogEntry entry = take(RaftCodec::logEntry, hex);
        assertThat(hex(RaftCodec::logEntry, entry)).isEqualTo(hex);
        taken++;
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        refused++;
      }
    }
    assertThat(taken).isPositive();
    assertThat(refused).isPositive();
  }
}
