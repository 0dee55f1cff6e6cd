package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.wire.MembershipCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A group's log as its consensus sees it. It encodes the ids and members of the group's state. */
public record StoredGroup(GroupLog log) implements GroupStorage {
  private static final int FIRST_TERM = 1;

  /** Initializes a voter from existing data, with a snapshot up to {@code index} and no entries. */
  public void seed(NodeId self, List<NodeId> voters, long index, List<Bytes> chunks) {
    Membership members = Membership.initial(voters);
    saveIdentity(self, true);
    saveInitialMembers(members);
    saveTerm(FIRST_TERM, null);
    saveSnapshot(new GroupSnapshot(index, FIRST_TERM, members, chunks));
    log.appliedDurably(index);
  }

  @Override
  public @Nullable NodeId identity() {
    Bytes identity = log.state().identity();
    return identity == null ? null : decode(identity, "identity", StoredGroup::readIdentity);
  }

  /** Skips the flag, because a crash can occur between a change of the members and its update. */
  private static NodeId readIdentity(BinaryReader in) {
    NodeId id = MembershipCodec.id(in);
    in.flag("voting");
    return id;
  }

  @Override
  public void saveIdentity(NodeId self, boolean isVoter) {
    log.saveIdentity(new BinaryWriter().text(self.text()).number(isVoter ? 1 : 0).finish());
  }

  @Override
  public @Nullable Membership initialMembers() {
    Bytes members = log.state().members();
    return members == null ? null : decode(members);
  }

  @Override
  public void saveInitialMembers(Membership members) {
    log.saveMembers(encode(members));
  }

  @Override
  public int term() {
    return log.state().term();
  }

  @Override
  public @Nullable NodeId vote() {
    Bytes vote = log.state().vote();
    return vote == null ? null : decode(vote, "vote", MembershipCodec::id);
  }

  @Override
  public void saveTerm(int term, @Nullable NodeId vote) {
    log.saveTerm(term, vote == null ? null : new BinaryWriter().text(vote.text()).finish());
  }

  @Override
  public long firstIndex() {
    return log.firstIndex();
  }

  @Override
  public long lastIndex() {
    return log.lastIndex();
  }

  @Override
  public LoggedEntry entry(long index) {
    return log.entry(index);
  }

  @Override
  public int termAt(long index) {
    return log.term(index);
  }

  @Override
  public void append(LoggedEntry entry) {
    log.append(entry);
  }

  /** Does nothing if a received snapshot has just replaced all entries. */
  @Override
  public void truncateFrom(long index) {
    if (log.lastIndex() > log.state().discarded()) {
      log.truncateFrom(index);
    }
  }

  @Override
  public @Nullable GroupSnapshot snapshot() {
    SnapshotMetadata last = log.state().snapshot();
    return last.index() == 0
        ? null
        : new GroupSnapshot(last.index(), last.term(), decode(last.members()), last.chunks());
  }

  @Override
  public void saveSnapshot(GroupSnapshot snapshot) {
    log.saveSnapshotMetadata(
        new SnapshotMetadata(
            snapshot.index(), snapshot.term(), encode(snapshot.membership()), snapshot.chunks()));
  }

  @Override
  public void retainFrom(long index) {
    log.retainFrom(index);
  }

  private static Bytes encode(Membership members) {
    BinaryWriter out = new BinaryWriter();
    MembershipCodec.membership(out, members);
    return out.finish();
  }

  private static Membership decode(Bytes members) {
    return decode(members, "members", MembershipCodec::membership);
  }

  private static <T> T decode(Bytes bytes, String what, Function<BinaryReader, T> decoder) {
    BinaryReader in = new BinaryReader(bytes, what);
    T value = decoder.apply(in);
    in.end();
    return value;
  }
}
