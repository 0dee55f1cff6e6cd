package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.MemberStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes cluster administration messages. The type numbers continue those of {@link RequestCodec}
 * and {@link ResponseCodec}.
 *
 * <pre>
 * request              fields
 * 14 get shard map     epoch (64-bit varint)
 * 15 list replicas
 * 16 create keyspace   name, pool, route rule (texts)
 * 17 drop keyspace     name
 * 18 change node       name, change (1 add, 2 drain, 3 remove), force (0 or 1)
 * 21 finish upgrade
 * 24 create pool       name, mode (0 raft, 1 eventual), shards (varint), engine (text)
 * 25 export            call (bytes)
 * 26 administer        action (from 1, in the order of Request.Action), target (text), number
 *                      (64-bit varint)
 * 27 create pool       as 24, then replicas (varint)
 * 28 get capacity      name
 * 29 set capacity      name, entries, bytes (64-bit varints)
 * 39 raise limits      name, key bytes, value bytes (varints)
 * 40 describe member
 *
 * response             fields
 * 14 moved             group (64-bit varint), leader (optional text), epoch (64-bit varint)
 * 15 mapped            the encoded {@link ShardMap} (bytes)
 * 16 replicas          count (varint), then for each: group, pool (text), role (0 leader,
 *                      1 follower, 2 candidate, 3 learner), leader (optional text), term,
 *                      last index, commit index, applied index, snapshot index, data bytes,
 *                      catching up (0 or 1)
 * 21 exported          result (bytes)
 * 22 bounded           entries, bytes (64-bit varints)
 * 29 limited           key bytes, value bytes (varints)
 * 30 member described  as response 2, then the fields of {@link MemberStatus} in order
 * </pre>
 *
 * An optional text is the byte 0, or the byte 1 followed by the text.
 */
final class ClusterCodec {
  /** The minimum encoded size of a replica: eleven fields of at least one byte each. */
  private static final int MIN_REPLICA_BYTES = 11;

  private static final List<Request.Action> ACTIONS = List.of(Request.Action.values());

  private ClusterCodec() {}

  static void addRequests(KindTable<Request, FrameWriter, FrameReader> kinds) {
    kinds.add(
        14,
        Request.GetShardMap.class,
        (out, get) -> out.varLong(get.epoch()),
        in -> new Request.GetShardMap(in.varLong()));
    kinds.addEmpty(15, Request.ListReplicas.class, new Request.ListReplicas());
    kinds.add(
        16,
        Request.CreateKeyspace.class,
        (out, create) -> out.text(create.name()).text(create.pool()).text(create.rule().toString()),
        in -> new Request.CreateKeyspace(in.text(), in.text(), rule(in)));
    kinds.add(
        37,
        Request.GetKeyspace.class,
        (out, get) -> out.text(get.name()),
        in -> new Request.GetKeyspace(in.text()));
    kinds.addIf(
        38,
        Request.DropKeyspace.class,
        drop -> drop.number() != 0,
        (out, drop) -> out.text(drop.name()).varInt(drop.number()),
        in -> new Request.DropKeyspace(in.text(), in.varInt()));
    kinds.add(
        17,
        Request.DropKeyspace.class,
        (out, drop) -> out.text(drop.name()),
        in -> new Request.DropKeyspace(in.text()));
    kinds.add(
        18,
        Request.ChangeNode.class,
        (out, change) ->
            out.text(change.node()).unsignedByte(number(change.change())).flag(change.force()),
        in -> new Request.ChangeNode(in.text(), change(in), ValueCodec.flag(in, "force flag")));
    kinds.addEmpty(21, Request.FinishUpgrade.class, new Request.FinishUpgrade());
    kinds.addIf(
        24,
        Request.CreatePool.class,
        create -> create.replicas() == 0,
        ClusterCodec::writePool,
        in -> new Request.CreatePool(in.text(), mode(in), in.varInt(), in.text()));
    kinds.add(
        25,
        Request.Export.class,
        (out, export) -> out.bytes(export.call()),
        in -> new Request.Export(in.bytes()));
    kinds.add(
        26,
        Request.Administer.class,
        (out, command) ->
            out.unsignedByte(ACTIONS.indexOf(command.action()) + 1)
                .text(command.target())
                .varLong(command.number()),
        in -> new Request.Administer(action(in), in.text(), in.varLong()));
    kinds.add(
        27,
        Request.CreatePool.class,
        (out, create) -> writePool(out, create).varInt(create.replicas()),
        in -> new Request.CreatePool(in.text(), mode(in), in.varInt(), in.text(), in.varInt()));
    kinds.add(
        28,
        Request.GetCapacity.class,
        (out, get) -> out.text(get.name()),
        in -> new Request.GetCapacity(in.text()));
    kinds.add(
        29,
        Request.SetCapacity.class,
        (out, set) -> write(out.text(set.name()), set.capacity()),
        in -> new Request.SetCapacity(in.text(), capacity(in)));
    kinds.add(
        39,
        Request.RaiseLimits.class,
        (out, raise) -> out.text(raise.name()).varInt(raise.keyBytes()).varInt(raise.valueBytes()),
        in -> new Request.RaiseLimits(in.text(), in.varInt(), in.varInt()));
  }

  static void addResponses(KindTable<Response, FrameWriter, FrameReader> kinds) {
    kinds.add(
        14,
        Response.Moved.class,
        (out, moved) ->
            writeOptional(out.varLong(moved.group()), moved.leader()).varLong(moved.epoch()),
        in -> new Response.Moved(in.varLong(), optionalText(in), in.varLong()));
    kinds.add(
        15,
        Response.Mapped.class,
        (out, mapped) -> out.bytes(mapped.map().encode()),
        in -> new Response.Mapped(map(in.bytes())));
    kinds.add(
        16,
        Response.Replicas.class,
        (out, replicas) -> out.list(replicas.replicas(), ClusterCodec::write),
        in ->
            new Response.Replicas(
                in.list(MIN_REPLICA_BYTES, "number of replicas", ClusterCodec::replica)));
    kinds.add(
        21,
        Response.Exported.class,
        (out, exported) -> out.bytes(exported.answer()),
        in -> new Response.Exported(in.bytes()));
    kinds.add(
        27,
        Response.Defined.class,
        (out, defined) -> out.varInt(defined.number()).text(defined.rule().toString()),
        in -> new Response.Defined(in.varInt(), rule(in)));
    kinds.add(
        22,
        Response.Bounded.class,
        (out, bounded) -> write(out, bounded.capacity()),
        in -> new Response.Bounded(capacity(in)));
    kinds.add(
        29,
        Response.Limited.class,
        (out, limited) ->
            out.varInt(limited.limits().keyBytes()).varInt(limited.limits().valueBytes()),
        in -> new Response.Limited(new SizeLimits(in.varInt(), in.varInt())));
  }

  static void write(FrameWriter out, MemberStatus status) {
    out.varLong(status.epoch()).varInt(status.featureLevel()).varInt(status.clusterFeatureLevel());
    out.list(
        List.copyOf(status.registeredLevels().entrySet()),
        (to, level) -> to.text(level.getKey()).varInt(level.getValue()));
    out.list(status.stopObstacles(), FrameWriter::text);
    out.list(status.stoppedNodes(), FrameWriter::text);
    out.list(status.unreachableNodes(), FrameWriter::text);
  }

  static MemberStatus status(FrameReader in) {
    return new MemberStatus(
        in.varLong(), in.varInt(), in.varInt(), levels(in), texts(in), texts(in), texts(in));
  }

  private static Map<String, Integer> levels(FrameReader in) {
    Map<String, Integer> levels = new HashMap<>();
    for (int left = in.count(2, "number of nodes"); left > 0; left--) {
      levels.put(in.text(), in.varInt());
    }
    return levels;
  }

  private static List<String> texts(FrameReader in) {
    return in.list(1, "number of texts", FrameReader::text);
  }

  private static FrameWriter writePool(FrameWriter out, Request.CreatePool create) {
    return out.text(create.name())
        .flag(create.mode() != PoolMode.RAFT)
        .varInt(create.shards())
        .text(create.engine());
  }

  private static void write(FrameWriter out, Capacity capacity) {
    out.varLong(capacity.entries());
    out.varLong(capacity.bytes());
  }

  private static Capacity capacity(FrameReader in) {
    long entries = in.varLong();
    long bytes = in.varLong();
    if (entries < 1 || bytes < 1) {
      throw Frame.malformed(
          "capacity: %s entries, %s bytes (expected: >= 1)".formatted(entries, bytes));
    }
    return new Capacity(entries, bytes);
  }

  private static Request.Action action(FrameReader in) {
    int number = in.unsignedByte();
    if (number < 1 || number > ACTIONS.size()) {
      throw Frame.malformed("action: %s (expected: 1 to %s)".formatted(number, ACTIONS.size()));
    }
    return ACTIONS.get(number - 1);
  }

  private static PoolMode mode(FrameReader in) {
    return ValueCodec.flag(in, "pool mode") ? PoolMode.EVENTUAL : PoolMode.RAFT;
  }

  private static RouteRule rule(FrameReader in) {
    String text = in.text();
    try {
      return RouteRule.parse(text);
    } catch (KvException e) {
      throw Frame.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static int number(Request.NodeChange change) {
    return switch (change) {
      case ADD -> 1;
      case DRAIN -> 2;
      case REMOVE -> 3;
    };
  }

  private static Request.NodeChange change(FrameReader in) {
    int number = in.unsignedByte();
    return switch (number) {
      case 1 -> Request.NodeChange.ADD;
      case 2 -> Request.NodeChange.DRAIN;
      case 3 -> Request.NodeChange.REMOVE;
      default -> throw Frame.malformed("node change: " + number + " (expected: 1 to 3)");
    };
  }

  private static ShardMap map(Bytes encoded) {
    try {
      return ShardMap.decode(encoded);
    } catch (KvException e) {
      throw Frame.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static void write(FrameWriter out, ReplicaStatus replica) {
    out.varLong(replica.group());
    out.name(replica.pool());
    out.unsignedByte(
        switch (replica.role()) {
          case LEADER -> 0;
          case FOLLOWER -> 1;
          case CANDIDATE -> 2;
          case LEARNER -> 3;
        });
    writeOptional(out, replica.leader());
    out.varInt(replica.term());
    out.varLong(replica.lastIndex());
    out.varLong(replica.commitIndex());
    out.varLong(replica.appliedIndex());
    out.varLong(replica.snapshotIndex());
    out.varLong(replica.dataBytes());
    out.flag(replica.catchingUp());
  }

  private static ReplicaStatus replica(FrameReader in) {
    return new ReplicaStatus(
        in.varLong(),
        in.name(),
        role(in),
        optionalText(in),
        in.varInt(),
        in.varLong(),
        in.varLong(),
        in.varLong(),
        in.varLong(),
        in.varLong(),
        ValueCodec.flag(in, "catching-up flag"));
  }

  private static Role role(FrameReader in) {
    int number = in.unsignedByte();
    return switch (number) {
      case 0 -> Role.LEADER;
      case 1 -> Role.FOLLOWER;
      case 2 -> Role.CANDIDATE;
      case 3 -> Role.LEARNER;
      default -> throw Frame.malformed("replica role: " + number + " (expected: 0 to 3)");
    };
  }

  private static FrameWriter writeOptional(FrameWriter out, @Nullable String text) {
    return text == null ? out.flag(false) : out.flag(true).text(text);
  }

  private static @Nullable String optionalText(FrameReader in) {
    return ValueCodec.flag(in, "text presence flag") ? in.text() : null;
  }
}
