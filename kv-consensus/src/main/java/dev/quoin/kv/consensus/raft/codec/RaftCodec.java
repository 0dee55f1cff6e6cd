package dev.quoin.kv.consensus.raft.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.internal.wire.MembershipCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.Membership;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes Raft model objects. The caller supplies the {@link BinaryWriter} or {@link
 * BinaryReader}, does the framing and rejects trailing bytes. Each value has exactly one encoding,
 * and kind numbers are never reused.
 *
 * <p>Decoded payloads may be views of the input. Truncated or out-of-range input fails with
 * INVALID_ARGUMENT and its byte offset.
 */
public final class RaftCodec {
  /** The maximum payload of an entry: one 16 MiB command plus overhead, or several smaller ones. */
  public static final int MAX_PAYLOAD_BYTES = 17 << 20;

  /** The kind number of an {@link Operation}. */
  public static final int COMMAND = LoggedEntry.COMMAND;

  /** The kind number of an {@link UpdateRaftGroupMembersOp}. */
  public static final int MEMBERS = 2;

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private RaftCodec() {}

  public static void endpoint(BinaryWriter out, RaftEndpoint endpoint) {
    out.text(RaftId.unwrap(endpoint).text());
  }

  public static RaftId endpoint(BinaryReader in) {
    return new RaftId(MembershipCodec.id(in));
  }

  public static void optionalEndpoint(BinaryWriter out, @Nullable RaftEndpoint endpoint) {
    out.number(endpoint == null ? 0 : 1);
    if (endpoint != null) {
      endpoint(out, endpoint);
    }
  }

  public static @Nullable RaftId optionalEndpoint(BinaryReader in) {
    return in.flag("endpoint presence flag") ? endpoint(in) : null;
  }

  /** Writes endpoints in iteration order. */
  public static void endpoints(BinaryWriter out, Collection<RaftEndpoint> endpoints) {
    out.list(endpoints, endpoint -> endpoint(out, endpoint));
  }

  public static List<RaftEndpoint> endpoints(BinaryReader in) {
    int count = in.number("endpoints", 0, MembershipCodec.MAX_MEMBERS);
    List<RaftEndpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      endpoints.add(endpoint(in));
    }
    return endpoints;
  }

  public static void members(BinaryWriter out, RaftGroupMembersView view) {
    MembershipCodec.membership(out, membership(view));
  }

  public static RaftGroupMembersView members(BinaryReader in) {
    return view(MembershipCodec.membership(in));
  }

  public static Membership membership(RaftGroupMembersView view) {
    return RaftId.membership(view.getLogIndex(), view.getMembers(), view.getVotingMembers());
  }

  public static RaftGroupMembersView view(Membership membership) {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(membership.index())
        .setMembers(RaftId.wrap(membership.members()))
        .setVotingMembers(RaftId.wrap(membership.voters()))
        .build();
  }

  public static void logEntry(BinaryWriter out, LogEntry entry) {
    out.number(entry.getIndex()).number(entry.getTerm());
    out.octet(kindOf(entry.getOperation())).bytes(encode(entry.getOperation()));
  }

  public static LogEntry logEntry(BinaryReader in) {
    long index = index(in);
    int term = term(in);
    int kind = in.octet();
    Bytes payload = in.bytes("operation", MAX_PAYLOAD_BYTES);
    // A view would keep the whole frame in memory for as long as this one entry is cached.
    boolean isSmallPart = payload.length() < UnsafeBytes.array(payload).length / 8 * 7;
    return logEntry(
        index, term, decode(kind, isSmallPart ? UnsafeBytes.wrap(payload.toByteArray()) : payload));
  }

  public static LogEntry logEntry(long index, int term, Object operation) {
    return MODELS
        .createLogEntryBuilder()
        .setIndex(index)
        .setTerm(term)
        .setOperation(operation)
        .build();
  }

  /** Returns {@link #COMMAND} or {@link #MEMBERS}, or throws INVALID_ARGUMENT for another type. */
  public static int kindOf(Object operation) {
    if (operation instanceof Operation) {
      return COMMAND;
    }
    if (operation instanceof UpdateRaftGroupMembersOp) {
      return MEMBERS;
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "operation type: %s (expected: Operation or UpdateRaftGroupMembersOp)"
            .formatted(operation.getClass().getName()));
  }

  /** Encodes an operation. For an {@link Operation}, returns its payload without copying. */
  public static Bytes encode(Object operation) {
    if (kindOf(operation) == COMMAND) {
      return ((Operation) operation).payload();
    }
    UpdateRaftGroupMembersOp change = (UpdateRaftGroupMembersOp) operation;
    BinaryWriter out = new BinaryWriter();
    MembershipCodec.members(
        out, RaftId.membership(0, change.getMembers(), change.getVotingMembers()));
    endpoint(out, change.getEndpoint());
    out.octet(
        switch (change instanceof Removal ? MembershipChangeMode.REMOVE_MEMBER : change.getMode()) {
          case ADD_LEARNER -> 1;
          case ADD_OR_PROMOTE_TO_FOLLOWER -> 2;
          case REMOVE_MEMBER -> 3;
        });
    return out.finish();
  }

  /** Returns the encoded length of an operation without reloading an evicted payload. */
  public static int length(Object operation) {
    return operation instanceof Operation known ? known.length() : encode(operation).length();
  }

  public static Object decode(int kind, Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "operation");
    return switch (kind) {
      case COMMAND -> Operation.of(bytes);
      case MEMBERS -> {
        Membership members = MembershipCodec.members(in, 0);
        UpdateRaftGroupMembersOp change =
            MODELS
                .createUpdateRaftGroupMembersOpBuilder()
                .setMembers(RaftId.wrap(members.members()))
                .setVotingMembers(RaftId.wrap(members.voters()))
                .setEndpoint(endpoint(in))
                .setMode(mode(in))
                .build();
        in.end();
        yield change.getMode() == MembershipChangeMode.REMOVE_MEMBER ? new Removal(change) : change;
      }
      default -> throw in.malformed("kind: " + kind + " (expected: 1 or 2)");
    };
  }

  public static long index(BinaryReader in) {
    long index = in.number();
    if (index < 0) {
      throw in.malformed("index: " + index + " (expected: >= 0)");
    }
    return index;
  }

  public static int term(BinaryReader in) {
    return in.number("term", 0, Integer.MAX_VALUE);
  }

  private static MembershipChangeMode mode(BinaryReader in) {
    int mode = in.octet();
    return switch (mode) {
      case 1 -> MembershipChangeMode.ADD_LEARNER;
      case 2 -> MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
      case 3 -> MembershipChangeMode.REMOVE_MEMBER;
      default -> throw in.malformed("mode: " + mode + " (expected: 1 to 3)");
    };
  }
}
