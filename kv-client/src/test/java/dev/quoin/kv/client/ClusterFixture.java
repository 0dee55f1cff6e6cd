package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client in virtual time, connected to the scripted cluster nodes n1, n2 and n3. Each node leads
 * the group with its number and has a replica of every group. Nodes respond like real ones unless a
 * test changes their behaviour.
 */
public final class ClusterFixture {
  public static final Bytes VALUE = Bytes.utf8("v");
  public static final int GROUPS = 3;

  final VirtualTime time = new VirtualTime(42);
  final ScriptedTransport transport = new ScriptedTransport(time);

  /** The leader of each group. A group without an entry has no leader. */
  public final Map<Long, String> leaders = new TreeMap<>(Map.of(1L, "n1", 2L, "n2", 3L, "n3"));

  public final List<String> members = new ArrayList<>(List.of("n1", "n2", "n3"));
  public final KvClientBuilder builder =
      KvClient.builder().transport(transport).endpoints("n1:7400").platform(time.platform());
  public String id = "cluster-7";
  public long epoch = 7;

  /** The hybrid time of the pool if it is eventual, or else 0. */
  public long poolTime;

  /** The only keyspace in the map. */
  public String keyspace = "users";

  private long index = 100;
  private @Nullable KvClient client;

  public ClusterFixture() {
    members.forEach(name -> node(name).behaviour = call -> answer(name, call));
    publish();
  }

  public ScriptedNode node(String name) {
    return transport.node(name + ":7400");
  }

  public KvClient client() {
    if (client == null) {
      client = builder.build();
    }
    return client;
  }

  public AsyncKeyspace keyspace() {
    return client().keyspace("users").async();
  }

  /** Makes the client fetch the shard map, then clears the recorded calls. */
  public ClusterFixture started() {
    ClientFixture.ignore(keyspace().get(key(1)));
    advanceMillis(20);
    clearCalls();
    return this;
  }

  public void clearCalls() {
    members.forEach(name -> node(name).calls.clear());
  }

  public void advanceMillis(long millis) {
    time.advance(Duration.ofMillis(millis));
  }

  /** Gives every node the current shard map. */
  public void publish() {
    ShardMap map = map();
    members.forEach(name -> node(name).map = map);
  }

  ShardMap map() {
    Map<String, ShardMap.Node> nodes = new TreeMap<>();
    members.forEach(name ->
        nodes.put(
            name, new ShardMap.Node(name, Map.of("scripted", Endpoint.parse(name + ":7400")))));
    List<ShardMap.Shard> shards =
        IntStream.rangeClosed(1, GROUPS)
            .mapToObj(group -> new ShardMap.Shard(group, members, leaders.get((long) group)))
            .toList();
    return new ShardMap(
        id,
        epoch,
        nodes,
        Map.of("default", new ShardMap.Pool("default", shards, poolTime)),
        Map.of(
            keyspace,
            new ShardMap.KeyspaceRoute(keyspace, 1, "default", RouteRule.whole(), 480, 1 << 20)));
  }

  /** Returns a key of a group. */
  public Bytes key(long group) {
    return key(group, 0);
  }

  /** Returns the key of a group that follows {@code skipped} others. */
  public Bytes key(long group, int skipped) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> Bytes.utf8("key" + i))
        .filter(key -> groupOf(key) == group)
        .skip(skipped)
        .findFirst()
        .orElseThrow();
  }

  long groupOf(Bytes key) {
    ShardMap map = map();
    return map.shard(map.keyspace(keyspace), key).group();
  }

  /** Responds like a node that knows the current leaders. */
  public void answer(String name, ScriptedCall call) {
    Response response = answerTo(name, call.context.mapEpoch(), call.request);
    boolean returnsToken =
        call.context.readToken() != null && !(response instanceof Response.Moved);
    call.answer(
        returnsToken
            ? new Response.Seen(response, new ReadToken(Map.of(1L, index)).encode())
            : response);
  }

  private Response answerTo(String name, long clientEpoch, Request request) {
    if (request instanceof Request.GetAll) {
      return new Response.Entries(List.of());
    } else if (request instanceof Request.WriteAll all) {
      Response first = answerTo(name, clientEpoch, all.writes().get(0));
      return first instanceof Response.Moved
          ? first
          : new Response.Many(Collections.nCopies(all.writes().size(), first));
    }

    Bytes key = request instanceof Request.Put put ? put.key() : null;
    if (key == null) {
      return Response.Found.NOTHING;
    }
    long group = groupOf(key);
    String leader = leaders.get(group);
    return clientEpoch == 0 || name.equals(leader)
        ? new Response.Written(new Version(++index, 0))
        : new Response.Moved(group, leader, epoch);
  }

  /** Asserts that the cluster received one call, at this node, then removes and returns it. */
  public ScriptedCall onlyCallTo(String name) {
    for (String other : members) {
      assertThat(node(other).calls).as("calls to %s", other).hasSize(other.equals(name) ? 1 : 0);
    }
    return node(name).take();
  }
}
