package dev.quoin.kv.internal.wire;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.ArrayList;
import java.util.List;

/** Encodes ids and members, for the log and for messages. Bad input is INVALID_ARGUMENT. */
public final class MembershipCodec {
  public static final int MAX_MEMBERS = 64;

  private MembershipCodec() {}

  public static NodeId id(BinaryReader in) {
    String text = in.text("node id", NodeId.MAX_BYTES);
    if (text.isEmpty()) {
      throw in.malformed("node id: empty (expected: 1 to " + NodeId.MAX_BYTES + " bytes)");
    }
    return new NodeId(text);
  }

  /** Writes a membership with its index. */
  public static void membership(BinaryWriter out, Membership membership) {
    members(out.number(membership.index()), membership);
  }

  public static Membership membership(BinaryReader in) {
    long index = in.number();
    if (index < 0) {
      throw in.malformed("index: " + index + " (expected: >= 0)");
    }
    return members(in, index);
  }

  /** Writes a membership without its index. */
  public static void members(BinaryWriter out, Membership membership) {
    List<NodeId> all = membership.members();
    if (all.size() > MAX_MEMBERS || !all.containsAll(membership.voters())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid member list %s, of which %s vote (expected: at most %s members, including all voters)"
              .formatted(all, membership.voters(), MAX_MEMBERS));
    }
    out.number(all.size());
    all.forEach(
        member -> out.text(member.text()).number(membership.voters().contains(member) ? 1 : 0));
  }

  public static Membership members(BinaryReader in, long index) {
    List<NodeId> all = new ArrayList<>();
    List<NodeId> voters = new ArrayList<>();
    for (int left = in.number("members", 0, MAX_MEMBERS); left > 0; left--) {
      NodeId member = id(in);
      if (all.contains(member)) {
        throw in.malformed("duplicate member " + member);
      }
      all.add(member);
      if (in.flag("voting")) {
        voters.add(member);
      }
    }
    return new Membership(index, all, voters);
  }
}
