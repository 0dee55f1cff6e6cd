package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.List;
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
 * </pre>
 *
 * An optional text is the byte 0, or the byte 1 followed by the text.
 */
final class ClusterCodec {
  static final int GET_SHARD_MAP = 14;
  static final int LIST_REPLICAS = 15;
  static final int CREATE_KEYSPACE = 16;
  static final int DROP_KEYSPACE = 17;
  static final int CHANGE_NODE = 18;
  static final int FINISH_UPGRADE = 21;
  static final int CREATE_POOL = 24;
  static final int EXPORT = 25;
  static final int ADMINISTER = 26;
  static final int CREATE_POOL_OF_REPLICAS = 27;
  static final int GET_CAPACITY = 28;
  static final int SET_CAPACITY = 29;

  private static final int MOVED = 14;
  private static final int MAPPED = 15;
  private static final int REPLICAS = 16;
  private static final int EXPORTED = 21;
  private static final int BOUNDED = 22;

  /** The minimum encoded size of a replica: eleven fields of at least one byte each. */
  private static final int MIN_REPLICA_BYTES = 11;

  private static final List<Request.Action> ACTIONS = List.of(Request.Action.values());

  private ClusterCodec() {}

  static void write(FrameWriter out, Request request) {
    switch (RequestType.of(request)) {
      case GET_SHARD_MAP -> out.varLong(((Request.GetShardMap) request).epoch());
      case CREATE_KEYSPACE -> {
        Request.CreateKeyspace create = (Request.CreateKeyspace) request;
        out.text(create.name());
        out.text(create.pool());
        out.text(create.rule().toString());
      }
      case CREATE_POOL -> {
        Request.CreatePool create = (Request.CreatePool) request;
        out.text(create.name());
        out.unsignedByte(create.mode() == PoolMode.RAFT ? 0 : 1);
        out.varInt(create.shards());
        out.text(create.engine());
        if (create.replicas() != 0) {
          out.varInt(create.replicas());
        }
      }
      case ADMINISTER -> {
        Request.Administer command = (Request.Administer) request;
        out.unsignedByte(ACTIONS.indexOf(command.action()) + 1);
        out.text(command.target());
        out.varLong(command.number());
      }
      case DROP_KEYSPACE -> out.text(((Request.DropKeyspace) request).name());
      case GET_CAPACITY -> out.text(((Request.GetCapacity) request).name());
      case SET_CAPACITY -> {
        Request.SetCapacity set = (Request.SetCapacity) request;
        out.text(set.name());
        write(out, set.capacity());
      }
      case CHANGE_NODE -> {
        Request.ChangeNode change = (Request.ChangeNode) request;
        out.text(change.node());
        out.unsignedByte(
            switch (change.change()) {
              case ADD -> 1;
              case DRAIN -> 2;
              case REMOVE -> 3;
            });
        out.unsignedByte(change.force() ? 1 : 0);
      }
      case EXPORT -> out.bytes(((Request.Export) request).call());
      default -> throw new IllegalArgumentException("not a cluster request: " + request);
    }
  }

  static Request readRequest(FrameReader in, int type) {
    return switch (type) {
      case GET_SHARD_MAP -> new Request.GetShardMap(in.varLong());
      case LIST_REPLICAS -> new Request.ListReplicas();
      case CREATE_KEYSPACE -> new Request.CreateKeyspace(in.text(), in.text(), rule(in));
      case CREATE_POOL -> new Request.CreatePool(in.text(), mode(in), in.varInt(), in.text());
      case CREATE_POOL_OF_REPLICAS ->
          new Request.CreatePool(in.text(), mode(in), in.varInt(), in.text(), in.varInt());
      case ADMINISTER -> new Request.Administer(action(in), in.text(), in.varLong());
      case DROP_KEYSPACE -> new Request.DropKeyspace(in.text());
      case GET_CAPACITY -> new Request.GetCapacity(in.text());
      case SET_CAPACITY -> new Request.SetCapacity(in.text(), capacity(in));
      case CHANGE_NODE ->
          new Request.ChangeNode(in.text(), change(in), ValueCodec.flag(in, "force flag"));
      case FINISH_UPGRADE -> new Request.FinishUpgrade();
      case EXPORT -> new Request.Export(in.bytes());
      default -> throw Frame.malformed("request type: " + type + " (expected: 1 to 34)");
    };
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

  private static Request.NodeChange change(FrameReader in) {
    int number = in.unsignedByte();
    return switch (number) {
      case 1 -> Request.NodeChange.ADD;
      case 2 -> Request.NodeChange.DRAIN;
      case 3 -> Request.NodeChange.REMOVE;
      default -> throw Frame.malformed("node change: " + number + " (expected: 1 to 3)");
    };
  }

  static void write(FrameWriter out, Response response) {
    if (response instanceof Response.Moved moved) {
      out.unsignedByte(MOVED);
      out.varLong(moved.group());
      writeOptional(out, moved.leader());
      out.varLong(moved.epoch());
    } else if (response instanceof Response.Mapped mapped) {
      out.unsignedByte(MAPPED);
      out.bytes(mapped.map().encode());
    } else if (response instanceof Response.Exported exported) {
      out.unsignedByte(EXPORTED);
      out.bytes(exported.answer());
    } else if (response instanceof Response.SnapshotOpened opened) {
      out.unsignedByte(SnapshotCodec.OPENED);
      out.bytes(opened.snapshot());
    } else if (response instanceof Response.Loaded loaded) {
      NearCacheCodec.write(out, loaded);
    } else if (response instanceof Response.Invalidated invalidated) {
      NearCacheCodec.write(out, invalidated);
    } else if (response instanceof Response.Bounded bounded) {
      out.unsignedByte(BOUNDED);
      write(out, bounded.capacity());
    } else if (response instanceof Response.Replicas replicas) {
      out.unsignedByte(REPLICAS);
      out.varInt(replicas.replicas().size());
      replicas.replicas().forEach(replica -> write(out, replica));
    } else {
      throw new IllegalArgumentException(
          "the native protocol cannot encode " + response.getClass().getName());
    }
  }

  static Response readResponse(FrameReader in, int type) {
    return switch (type) {
      case MOVED -> new Response.Moved(in.varLong(), optionalText(in), in.varLong());
      case MAPPED -> new Response.Mapped(map(in.bytes()));
      case EXPORTED -> new Response.Exported(in.bytes());
      case SnapshotCodec.OPENED -> new Response.SnapshotOpened(in.bytes());
      case NearCacheCodec.LOADED -> NearCacheCodec.loaded(in);
      case NearCacheCodec.INVALIDATED -> NearCacheCodec.invalidated(in);
      case BOUNDED -> new Response.Bounded(capacity(in));
      case REPLICAS ->
          new Response.Replicas(
              in.list(MIN_REPLICA_BYTES, "number of replicas", ClusterCodec::replica));
      default -> throw Frame.malformed("response type: " + type + " (expected: 1 to 25)");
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
    out.unsignedByte(replica.catchingUp() ? 1 : 0);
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

  private static void writeOptional(FrameWriter out, @Nullable String text) {
    out.unsignedByte(text == null ? 0 : 1);
    if (text != null) {
      out.text(text);
    }
  }

  private static @Nullable String optionalText(FrameReader in) {
    return ValueCodec.flag(in, "text presence flag") ? in.text() : null;
  }
}
