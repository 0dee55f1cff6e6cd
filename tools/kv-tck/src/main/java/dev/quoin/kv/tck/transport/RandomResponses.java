package dev.quoin.kv.tck.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.message.MemberStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Generates random responses of the type that matches a request, with edge-case field values. */
final class RandomResponses {
  private static final List<ErrorCode> CODES = List.of(ErrorCode.values());
  private static final List<Outcome> OUTCOMES = List.of(Outcome.values());

  private final RandomRecords records;
  private final RandomClusters clusters;

  RandomResponses(RandomRecords records) {
    this.records = records;
    this.clusters = new RandomClusters(records);
  }

  /** Returns the responses to a request: a single one, or the pages of a scan. */
  List<Response> answers(Request request) {
    boolean toGroups = request.type().accessesEntries();
    if (toGroups && chance(8) == 0) {
      return List.of(clusters.moved());
    }
    boolean seen = toGroups && chance(4) == 0;
    return plain(request).stream()
        .map(answer -> seen ? new Response.Seen(answer, records.bytes()) : answer)
        .toList();
  }

  private List<Response> plain(Request request) {
    if (request.type() != RequestType.SCAN) {
      return List.of(answer(request));
    }
    List<Response> pages = new ArrayList<>();
    for (int left = chance(4); left >= 0; left--) {
      pages.add(new Response.Page(records.list(() -> entry(records.bytes())), left > 0 || coin()));
    }
    return pages;
  }

  private MemberStatus status() {
    return new MemberStatus(
        records.positive(),
        chance(30),
        chance(30),
        Map.of(records.text(), chance(30)),
        records.list(records::text),
        records.list(records::text),
        records.list(records::text));
  }

  private Response answer(Request request) {
    return switch (request) {
      case Request.Describe describe ->
          new Response.Described(facts(), describe.withStatus() && coin() ? status() : null);
      case Request.ListKeyspaces _ -> new Response.Names(records.list(records::text));
      case Request.Get get ->
          coin() ? Response.Found.NOTHING : new Response.Found(entry(get.key()));
      case Request.GetAll _ ->
          new Response.Entries(
              request.keys().stream().filter(key -> coin()).map(this::entry).toList());
      case Request.Put _ -> coin() ? new Response.Written(records.version()) : conditionFailed();
      case Request.Update _ ->
          new Response.Updated(coin() ? null : records.version(), records.anyLong());
      case Request.GetExpiry _ ->
          coin() ? Response.Lifetime.NOTHING : new Response.Lifetime(true, records.anyLong());
      case Request.Delete _ -> coin() ? new Response.Counted(chance(2)) : conditionFailed();
      case Request.DeleteRange _ -> new Response.Removed(records.positive(), coin());
      case Request.Batch _ -> new Response.Written(records.version());
      case Request.Count count ->
          new Response.Counted(records.positive(), count.withBytes() ? records.positive() : 0);
      case Request.GetKeyspace _ ->
          coin() ? Response.Defined.ABSENT : new Response.Defined(1 + chance(9), records.rule());
      case Request.Many _, Request.WriteAll _ ->
          new Response.Many(request.subrequests().stream().map(this::partOrFailure).toList());
      case Request.Transact transaction -> transacted(transaction);
      case Request.Watch watch -> changes(watch.withExpiries());
      case Request.GetShardMap _ ->
          coin() ? Response.Done.INSTANCE : new Response.Mapped(clusters.map());
      case Request.ListReplicas _ -> new Response.Replicas(records.list(clusters::replica));
      case Request.OpenSnapshot _,
          Request.ReadSnapshot _,
          Request.CloseSnapshot _,
          Request.Load _,
          Request.Revalidate _ ->
          throw new IllegalArgumentException("the kit does not send " + request);
      case Request.GetCapacity _ -> new Response.Bounded(Capacity.ofEntries(1 + chance(9)));
      case Request.RaiseLimits _ ->
          new Response.Limited(coin() ? SizeLimits.DEFAULT : SizeLimits.MAX);
      case Request.Ping _,
          Request.OpenSession _,
          Request.CreatePool _,
          Request.CreateKeyspace _,
          Request.DropKeyspace _,
          Request.ChangeNode _,
          Request.FinishUpgrade _,
          Request.Administer _,
          Request.SetCapacity _ ->
          Response.Done.INSTANCE;
      case Request.Scan _, Request.GetOverview _, Request.Export _ ->
          throw new IllegalArgumentException("cannot generate a response to " + request);
    };
  }

  private Response.Changes changes(boolean withExpiries) {
    return new Response.Changes(
        1 + chance(9),
        records.list(() -> part(withExpiries)),
        withExpiries ? records.positive() : 0);
  }

  private Response.Changes.Part part(boolean withExpiries) {
    return new Response.Changes.Part(
        records.positive(),
        records.positive(),
        records.list(() -> changed().expiringAt(withExpiries && coin() ? records.positive() : 0)));
  }

  private Response.Changed changed() {
    return new Response.Changed(
        records.positive(),
        records.bytes(),
        coin() ? null : records.bytes(),
        records.version(),
        records.positive(),
        coin() ? null : records.bytes(),
        coin());
  }

  private Response transacted(Request.Transact request) {
    boolean succeeded = coin();
    return new Response.Transacted(
        succeeded ? Response.Transacted.SUCCEEDED : chance(request.checks().size()),
        (succeeded ? request.then() : request.otherwise())
            .stream().map(this::unconditional).toList());
  }

  private Response unconditional(Request part) {
    return switch (part.type()) {
      case GET -> answer(part);
      case UPDATE -> new Response.Updated(null, records.anyLong());
      case DELETE -> new Response.Counted(chance(2));
      default -> Response.Done.INSTANCE;
    };
  }

  private Response partOrFailure(Request part) {
    return switch (chance(8)) {
      case 0 -> clusters.moved();
      case 1, 2 -> new Response.Failed(records.one(CODES), records.one(OUTCOMES), records.text());
      default -> answer(part);
    };
  }

  private Response conditionFailed() {
    return new Response.ConditionFailed(coin() ? null : records.version());
  }

  private Entry entry(Bytes key) {
    return new Entry(key, records.bytes(), records.version());
  }

  private Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    for (int left = chance(5); left > 0; left--) {
      facts.put(records.text() + left, records.text());
    }
    return facts;
  }

  private boolean coin() {
    return records.random().nextBoolean();
  }

  private int chance(int bound) {
    return records.random().nextInt(bound);
  }

  /** Generates random cluster metadata with edge-case field values. */
  private static final class RandomClusters {
    private static final List<ReplicaStatus.Role> ROLES = List.of(ReplicaStatus.Role.values());

    private final RandomRecords records;

    RandomClusters(RandomRecords records) {
      this.records = records;
    }

    Response.Moved moved() {
      return new Response.Moved(
          records.positive(), records.maybe(records::text), records.positive());
    }

    ReplicaStatus replica() {
      return new ReplicaStatus(
          records.positive(),
          records.text(),
          records.one(ROLES),
          records.maybe(records::text),
          records.random().nextInt(),
          records.positive(),
          records.positive(),
          records.positive(),
          records.positive(),
          records.positive(),
          records.random().nextBoolean());
    }

    /** Returns a shard map without dangling references. */
    ShardMap map() {
      List<String> nodes = names("n", 4);
      List<String> pools = names("pool.", 3);
      long firstGroup = records.positive() >>> 1;
      return new ShardMap(
          "cluster-" + count(100),
          records.positive(),
          byName(nodes, name -> new ShardMap.Node(name, endpoints())),
          byName(
              pools,
              name ->
                  new ShardMap.Pool(name, shards(nodes, firstGroup + 10L * pools.indexOf(name)))),
          pools.isEmpty() ? Map.of() : byName(names("users_", 3), name -> keyspace(name, pools)));
    }

    private Map<String, Endpoint> endpoints() {
      return names("wire", 3).stream()
          .collect(
              Collectors.toMap(
                  Function.identity(), wire -> new Endpoint("host-" + wire, count(65_535))));
    }

    private List<ShardMap.Shard> shards(List<String> nodes, long firstGroup) {
      List<ShardMap.Shard> shards = new ArrayList<>();
      for (int i = 0; i <= count(5); i++) {
        List<String> replicas = nodes.stream().filter(node -> count(2) > 0).toList();
        @Nullable String leader =
            replicas.isEmpty() ? null : records.maybe(() -> records.one(replicas));
        shards.add(new ShardMap.Shard(firstGroup + i, replicas, leader));
      }
      return shards;
    }

    private ShardMap.KeyspaceRoute keyspace(String name, List<String> pools) {
      return new ShardMap.KeyspaceRoute(
          name,
          1 + count(1_000_000),
          records.one(pools),
          records.rule(),
          1 + count(480),
          1 + count(16 << 20));
    }

    private <T> Map<String, T> byName(List<String> names, Function<String, T> value) {
      return names.stream().collect(Collectors.toMap(Function.identity(), value));
    }

    private List<String> names(String prefix, int most) {
      return IntStream.range(0, count(most + 1)).mapToObj(i -> prefix + i).toList();
    }

    private int count(int bound) {
      return records.random().nextInt(bound);
    }
  }
}
