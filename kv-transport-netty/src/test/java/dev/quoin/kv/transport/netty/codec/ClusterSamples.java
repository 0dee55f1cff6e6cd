package dev.quoin.kv.transport.netty.codec;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.MemberStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages of {@link Samples} that concern a cluster. */
final class ClusterSamples {
  private static final ShardMap MAP =
      new ShardMap(
          "cluster-7",
          300,
          Map.of(
              "n1", new ShardMap.Node("n1", Map.of("netty", new Endpoint("localhost", 7400))),
              "n2", new ShardMap.Node("n2", Map.of())),
          Map.of(
              "default",
              new ShardMap.Pool(
                  "default",
                  List.of(
                      new ShardMap.Shard(1, List.of("n1", "n2"), "n2"),
                      new ShardMap.Shard(2, List.of("n1"), null)))),
          Map.of(
              "users",
              new ShardMap.KeyspaceRoute("users", 5, "default", RouteRule.tag(), 480, 1 << 20)));

  private ClusterSamples() {}

  static Map<String, Request> requests() {
    Map<String, Request> all = new LinkedHashMap<>();
    all.put("get-shard-map", new Request.GetShardMap(300));
    all.put("list-replicas", new Request.ListReplicas());
    all.put("create-keyspace", new Request.CreateKeyspace("users", "", RouteRule.prefix(8)));
    all.put("drop-keyspace", new Request.DropKeyspace("users"));
    for (Request.NodeChange change : Request.NodeChange.values()) {
      all.put(
          "node-" + change.name().toLowerCase(Locale.ROOT),
          new Request.ChangeNode("n4", change, change == Request.NodeChange.DRAIN));
    }
    all.put("administer", new Request.Administer(Request.Action.SET_QUOTA, "users", 1L << 33));
    all.put("create-pool-of-five", new Request.CreatePool("ledger", PoolMode.RAFT, 2, "", 5));
    all.put("get-capacity", new Request.GetCapacity("users"));
    all.put("describe-member", new Request.Describe(true));
    all.put("raise-limits", new Request.RaiseLimits("users", 4096, 2 << 20));
    all.put("set-capacity", new Request.SetCapacity("users", new Capacity(300, 1L << 33)));
    Bytes snapshot = Bytes.utf8("token");
    all.put(
        "open-snapshot",
        new Request.OpenSnapshot(
            List.of(new Request.OpenSnapshot.Part("users", KeyRange.all())), 60_000));
    all.put(
        "read-snapshot",
        new Request.ReadSnapshot(snapshot, new Request.Count("users", KeyRange.all())));
    all.put("close-snapshot", new Request.CloseSnapshot(snapshot));
    all.put("load", new Request.Load("users", snapshot));
    all.put("revalidate", new Request.Revalidate("users", List.of(KeyRange.all()), snapshot));
    Batch writes = Batch.builder().put(snapshot, snapshot).delete(snapshot).build();
    all.put("write-all", Request.WriteAll.of(new Request.Batch("users", writes)));
    Batch expiring =
        Batch.builder().put(snapshot, snapshot, Expiry.after(Duration.ofMillis(300))).build();
    all.put("batch-expiring", new Request.Batch("users", expiring));
    return all;
  }

  static Map<String, Response> responses() {
    Map<String, Response> all = new LinkedHashMap<>();
    Response.Moved moved = new Response.Moved(7, "n2", 300);
    all.put(
        "seen",
        new Response.Seen(
            new Response.Written(new Version(9, 1)), new ReadToken(Map.of(7L, 9L)).encode()));
    all.put(
        "seen-many",
        new Response.Seen(
            new Response.Many(List.of(Response.Found.NOTHING, moved)), utf8("token")));
    all.put("moved", moved);
    all.put("moved-to-nobody", new Response.Moved(1L << 40, null, 1));
    all.put("mapped", new Response.Mapped(MAP));
    all.put("replicas", new Response.Replicas(replicas()));
    all.put("snapshot-opened", new Response.SnapshotOpened(Bytes.utf8("token")));
    all.put("loaded", new Response.Loaded(null, 300));
    all.put(
        "loaded-entry",
        new Response.Loaded(new Entry(utf8("k"), utf8("v"), new Version(9, 1)), 300));
    all.put(
        "invalidated",
        new Response.Invalidated(
            Bytes.utf8("token"), List.of(KeyRange.all()), List.of(Bytes.utf8("a")), false));
    all.put(
        "member-described",
        new Response.Described(
            Map.of(),
            new MemberStatus(
                7, 24, 23, Map.of("a", 24), List.of("b"), List.of("c"), List.of("d"))));
    all.put("limited", new Response.Limited(SizeLimits.MAX));
    all.put("bounded", new Response.Bounded(Capacity.ofEntries(300)));
    return all;
  }

  private static List<ReplicaStatus> replicas() {
    return List.of(
        replica(0, ReplicaStatus.Role.LEADER, "n1", false),
        replica(1, ReplicaStatus.Role.FOLLOWER, "n2", false),
        replica(2, ReplicaStatus.Role.CANDIDATE, null, false),
        replica(300, ReplicaStatus.Role.LEARNER, "n3", true));
  }

  private static ReplicaStatus replica(
      long group, ReplicaStatus.Role role, @Nullable String leader, boolean catchingUp) {
    return new ReplicaStatus(
        group, "default", role, leader, 3, 1_000, 999, 998, 500, 1L << 33, catchingUp);
  }
}
