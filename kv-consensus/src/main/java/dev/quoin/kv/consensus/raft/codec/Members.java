package dev.quoin.kv.consensus.raft.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import io.microraft.RaftEndpoint;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** The distinct members of a group, and the subset that votes. */
record Members(Collection<RaftEndpoint> all, Collection<RaftEndpoint> voting) {
  void encode(BinaryWriter out) {
    if (all.size() > RaftCodec.MAX_MEMBERS || !all.containsAll(voting)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid member list %s, of which %s vote (expected: at most %s members, including all voters)"
              .formatted(all, voting, RaftCodec.MAX_MEMBERS));
    }
    out.number(all.size());
    for (RaftEndpoint member : all) {
      RaftCodec.endpoint(out, member);
      out.number(voting.contains(member) ? 1 : 0);
    }
  }

  static Members decode(BinaryReader in) {
    int count = in.number("members", 0, RaftCodec.MAX_MEMBERS);
    Set<RaftEndpoint> all = new LinkedHashSet<>();
    Set<RaftEndpoint> voting = new LinkedHashSet<>();
    for (int i = 0; i < count; i++) {
      NodeId member = RaftCodec.endpoint(in);
      if (!all.add(member)) {
        throw in.malformed("duplicate member " + member);
      }
      if (in.flag("voting")) {
        voting.add(member);
      }
    }
    return new Members(all, voting);
  }
}
