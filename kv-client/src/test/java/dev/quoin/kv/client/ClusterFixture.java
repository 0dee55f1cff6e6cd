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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client in virtual time before the nodes n1, n2 and n3 of a cluster. Group 1, 2 and 3 are led by
 * the node of that number, and each node has a replica of each. Nodes answer as those of a cluster
 * do, unless a test has them do something else.
 */
public final class ClusterFixture {
  public static final Bytes VALUE = Bytes.utf8("v");
  public static final int GROUPS = 3;

  final VirtualTime time = new VirtualTime(42);
  final ScriptedTransport transport = new ScriptedTransport(time);

  /** The names of the nodes that lead, by group; without one, nobody leads. */
  public final Map<Long, String> leaders = new TreeMap<>(Map.of(1L, "n1", 2L, "n2", 3L, "n3"));

  public final List<String> members = new ArrayList<>(List.of("n1", "n2", "n3"));
  public final KvClientBuilder builder =
      KvClient.builder().transport(transport).endpoints("n1:7400").platform(time.platform());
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

  /** Has the client learn the map; all that nodes were sent until then is forgotten. */
  public ClusterFixture started() {
    ClientFixture.ignored(keyspace().get(key(1)));
    pass(20);
    forget();
    return this;
  }

  public void forget() {
    members.forEach(name -> node(name).calls.clear());
  }

  public void pass(long millis) {
    time.advance(Duration.ofMillis(millis));
  }

  /** Has all nodes know what is so now. */
  public void publish() {
    ShardMap map = map();
    members.forEach(name -> node(name).map = map);
  }

  ShardMap map() {
    Map<String, ShardMap.Node> nodes = new TreeMap<>();
    members.forEach(
        name ->
            nodes.put(
                name, new ShardMap.Node(name, Map.of("scripted", Endpoint.parse(name + ":7400")))));
    List<ShardMap.Shard> shards =
        IntStream.rangeClosed(1, GROUPS)
            .mapToObj(group -> new ShardMap.Shard(group, members, leaders.get((long) group)))
            .toList();
    return new ShardMap(
        "cluster-7",
        epoch,
        nodes,
        Map.of("default", new ShardMap.Pool("default", shards, poolTime)),
        Map.of(
            keyspace,
            new ShardMap.KeyspaceRoute(keyspace, 1, "default", RouteRule.whole(), 480, 1 << 20)));
  }

  /** Returns a key of a group. */
  public Bytes key(long group) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> Bytes.utf8("key" + i))
        .filter(key -> groupOf(key) == group)
        .findFirst()
        .orElseThrow();
  }

  long groupOf(Bytes key) {
    ShardMap map = map();
    return map.shard(map.keyspace(keyspace), key).group();
  }

  /** Answers as a node does that knows who leads. */
  public void answer(String name, ScriptedCall call) {
    Response response = answerTo(name, call.context.mapEpoch(), call.request);
    boolean tells = call.context.readToken() != null && !(response instanceof Response.Moved);
    call.answer(
        tells ? new Response.Seen(response, new ReadToken(Map.of(1L, index)).encode()) : response);
  }

  private Response answerTo(String name, long itsEpoch, Request request) {
    if (request instanceof Request.Many many) {
      return new Response.Many(
          many.requests().stream().map(part -> answerTo(name, itsEpoch, part)).toList());
    }
    Bytes key = request instanceof Request.Put put ? put.key() : null;
    if (key == null) {
      return Response.Found.NOTHING;
    }
    long group = groupOf(key);
    String leader = leaders.get(group);
    return itsEpoch == 0 || name.equals(leader)
        ? new Response.Written(new Version(++index, 0))
        : new Response.Moved(group, leader, epoch);
  }

  /** Returns the only call that a node was sent, which no other node was, and forgets it. */
  public ScriptedCall only(String name) {
    for (String other : members) {
      assertThat(node(other).calls).as("calls to %s", other).hasSize(other.equals(name) ? 1 : 0);
    }
    return node(name).take();
  }
}
