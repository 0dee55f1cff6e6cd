package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.command.SlotMap.Member;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The commands for Redis Cluster clients: CLUSTER, READONLY and READWRITE. */
final class ClusterCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("CLUSTER", -2, "Returns information about the cluster.", ClusterCommands::cluster),
          of("READONLY", 1, "Has no effect; every node serves all commands.", ClusterCommands::ok),
          of(
              "READWRITE",
              1,
              "Has no effect; every node serves all commands.",
              ClusterCommands::ok));

  private static final String NO_CLUSTER = "ERR This instance has cluster support disabled";

  /** The offset from the client port to the bus port that CLUSTER NODES reports, as in Redis. */
  private static final int BUS_OFFSET = 10_000;

  private ClusterCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", Keys.NONE, "cluster", summary, body);
  }

  private static Step ok(RespArguments arguments, RespSession session) {
    return (Step.Reply) RespWriter::ok;
  }

  private static Step cluster(RespArguments arguments, RespSession session) {
    String subcommand = arguments.text(1, 64).toLowerCase(Locale.ROOT);
    int expected =
        switch (subcommand) {
          case "slots", "shards", "nodes", "info", "myid" -> 2;
          case "keyslot", "countkeysinslot" -> 3;
          default -> 0;
        };
    if (expected == 0) {
      return ServerCommands.unknownSubcommand(arguments);
    } else if (arguments.count() != expected) {
      return RespErrors.wrongArity("cluster|" + subcommand);
    }
    return switch (subcommand) {
      case "slots" -> map((map, out) -> (Step.Reply) rest -> slots(members(map, session), rest));
      case "shards" ->
          replyWithFacts((map, facts, out) -> shards(members(map, session), facts, session, out));
      case "nodes" -> replyWithFacts((map, facts, out) -> nodes(map, facts, session, out));
      case "myid" ->
          replyWithFacts((map, facts, out) ->
              members(map, session).all().stream()
                  .filter(member -> member.name().equals(facts.node()))
                  .findFirst()
                  .ifPresentOrElse(
                      member -> RespWriter.bulk(out, member.id()),
                      () -> RespWriter.nullBulk(out, session)));
      case "info" -> replyWithFacts((map, facts, out) -> info(map, facts, session, out));
      case "keyslot" -> {
        int slot = KeySlot.of(arguments.bytes(2));
        yield map((map, out) -> (Step.Reply) rest -> RespWriter.integer(rest, slot));
      }
      default -> countKeys(arguments, session);
    };
  }

  private static SlotMap members(ShardMap map, RespSession session) {
    return new SlotMap(map, session.connection.login().client());
  }

  /** Continues a command once the shard map is available. */
  private interface WithMap {
    @Nullable Step onResponse(ShardMap map, ByteBuf out);
  }

  /** Writes a reply from the shard map and what this node reports. */
  private interface FactsReply {
    void write(ShardMap map, StatusFacts facts, ByteBuf out);
  }

  private static Step replyWithFacts(FactsReply writer) {
    return map((map, out) ->
        new RespCall<>(
            new Request.Describe(),
            Response.Described.class,
            (described, rest) -> {
              writer.write(map, new StatusFacts(described.facts()), rest);
              return null;
            }));
  }

  /** Requests the shard map. On a standalone node, replies that cluster support is disabled. */
  private static Step map(WithMap then) {
    return new RespCall<>(
        new Request.GetShardMap(0),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Mapped mapped) {
            return then.onResponse(mapped.map(), out);
          } else if (response instanceof Response.Failed failed
              && failed.code() != ErrorCode.UNSUPPORTED) {
            RespWriter.error(out, RespErrors.of(failed));
          } else {
            RespWriter.error(out, NO_CLUSTER);
          }
          return null;
        });
  }

  /**
   * Unlike Redis, also lists failed replicas. Jedis forgets a node that is missing here, and
   * without a MOVED it would not learn of the node's return, while Spring would send commands to it
   * again.
   */
  private static void slots(SlotMap members, ByteBuf out) {
    Member master = members.master();
    RespWriter.array(out, master == null ? 0 : 1);
    if (master != null) {
      RespWriter.array(out, 2 + members.all().size());
      allSlots(out);
      address(master, out);
      members.replicas().forEach(replica -> address(replica, out));
    }
  }

  private static void allSlots(ByteBuf out) {
    RespWriter.integer(out, 0);
    RespWriter.integer(out, SlotMap.SLOTS - 1);
  }

  private static void address(Member member, ByteBuf out) {
    RespWriter.array(out, 4);
    RespWriter.bulk(out, member.host());
    RespWriter.integer(out, member.port());
    RespWriter.bulk(out, member.id());
    RespWriter.array(out, 0);
  }

  private static void shards(SlotMap members, StatusFacts facts, RespSession session, ByteBuf out) {
    Member master = members.master();
    RespWriter.array(out, master == null ? 0 : 1);
    if (master != null) {
      RespWriter.map(out, session, 2);
      RespWriter.bulk(out, "slots");
      RespWriter.array(out, 2);
      allSlots(out);
      RespWriter.bulk(out, "nodes");
      RespWriter.array(out, members.all().size());
      shardNode(master, "master", facts, session, out);
      members.replicas().forEach(replica -> shardNode(replica, "replica", facts, session, out));
    }
  }

  private static void shardNode(
      Member member, String role, StatusFacts facts, RespSession session, ByteBuf out) {
    RespWriter.map(out, session, 7);
    RespWriter.entry(out, "id", member.id());
    RespWriter.entry(out, "port", member.port());
    RespWriter.entry(out, "ip", member.host());
    RespWriter.entry(out, "endpoint", member.host());
    RespWriter.entry(out, "role", role);
    RespWriter.entry(out, "replication-offset", 0);
    RespWriter.entry(out, "health", facts.isUnreachable(member.name()) ? "fail" : "online");
  }

  private static void nodes(ShardMap map, StatusFacts facts, RespSession session, ByteBuf out) {
    SlotMap members = members(map, session);
    StringBuilder text = new StringBuilder();
    for (Member member : members.all()) {
      Member followed = member.equals(members.master()) ? null : members.master();
      boolean isUnreachable = facts.isUnreachable(member.name());
      if (isUnreachable && followed != null) {
        // Lettuce keeps the commands for a node until that leaves this list, whatever its flags.
        continue;
      }
      text.append(member.id()).append(' ').append(member.host()).append(':').append(member.port());
      text.append('@').append(member.port() + BUS_OFFSET).append(' ');
      text.append(member.name().equals(facts.node()) ? "myself," : "");
      text.append(followed == null ? "master" : "slave");
      if (isUnreachable) {
        // The master keeps the slots until others lead its shards. Until then, this node may be the
        // one that is cut off.
        text.append(",fail?");
      }
      text.append(' ').append(followed == null ? "-" : followed.id());
      text.append(" 0 0 ").append(map.epoch());
      text.append(isUnreachable ? " disconnected" : " connected");
      if (followed == null) {
        text.append(" 0-").append(SlotMap.SLOTS - 1);
      }
      text.append('\n');
    }
    RespWriter.verbatim(out, session, text.toString());
  }

  private static void info(ShardMap map, StatusFacts facts, RespSession session, ByteBuf out) {
    SlotMap members = members(map, session);
    int failed = failedSlots(map, facts, session.keyspace());
    String text =
        """
        cluster_enabled:1
        cluster_state:%5$s
        cluster_slots_assigned:%1$s
        cluster_slots_ok:%6$s
        cluster_slots_pfail:0
        cluster_slots_fail:%7$s
        cluster_known_nodes:%2$s
        cluster_size:%3$s
        cluster_current_epoch:%4$s
        cluster_my_epoch:%4$s
        """
            .formatted(
                SlotMap.SLOTS,
                members.all().size(),
                members.master() == null ? 0 : 1,
                map.epoch(),
                failed == 0 ? "ok" : "fail",
                SlotMap.SLOTS - failed,
                failed);
    RespWriter.verbatim(out, session, text.replace("\n", "\r\n"));
  }

  /** Returns the share of a keyspace's shards that this node cannot use, as a number of slots. */
  private static int failedSlots(ShardMap map, StatusFacts facts, String keyspace) {
    ShardMap.KeyspaceRoute route = map.keyspaces().get(keyspace);
    int shards = 0;
    int failed = 0;
    for (ShardMap.Pool pool : map.pools().values()) {
      if (route == null || route.pool().equals(pool.name())) {
        for (ShardMap.Shard shard : pool.shards()) {
          long reachable = shard.replicas().stream().filter(it -> !facts.isUnreachable(it)).count();
          int needed = facts.isEventual(pool.name()) ? 1 : shard.replicas().size() / 2 + 1;
          shards++;
          failed += shard.leader() == null || reachable < needed ? 1 : 0;
        }
      }
    }
    return shards == 0 ? SlotMap.SLOTS : (int) Math.ceil((double) SlotMap.SLOTS * failed / shards);
  }

  private static Step countKeys(RespArguments arguments, RespSession session) {
    long slot = arguments.integer(2);
    if (slot < 0 || slot >= SlotMap.SLOTS) {
      return RespErrors.reply("ERR Invalid slot");
    }
    String keyspace = session.keyspace();
    return map((map, out) -> countKeys(keyspace, slot, KeyRange.all(), 0));
  }

  /** Counts the keys in a slot with a full scan, because keys are not stored by Redis hash slot. */
  private static Step countKeys(String keyspace, long slot, KeyRange range, long before) {
    return new RespCall<>(
        new Request.Scan(keyspace, Scan.range(range).keysOnly().limit(ScanCommand.MAX_KEYS), 1),
        Response.Page.class,
        (page, out) -> {
          List<Entry> entries = page.entries();
          long count =
              before + entries.stream().filter(entry -> KeySlot.of(entry.key()) == slot).count();
          if (page.more() || entries.size() >= ScanCommand.MAX_KEYS) {
            Bytes last = entries.getLast().key();
            return countKeys(keyspace, slot, new KeyRange(KeyRange.after(last), null), count);
          }
          RespWriter.integer(out, count);
          return null;
        });
  }
}
