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
    boolean toGroups = RequestType.of(request).accessesEntries();
    if (toGroups && chance(8) == 0) {
      return List.of(clusters.moved());
    }
    boolean seen = toGroups && chance(4) == 0;
    return plain(request).stream()
        .map(answer -> seen ? new Response.Seen(answer, records.bytes()) : answer)
        .toList();
  }

  private List<Response> plain(Request request) {
    if (RequestType.of(request) != RequestType.SCAN) {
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
    return switch (RequestType.of(request)) {
      case DESCRIBE ->
          new Response.Described(
              facts(), ((Request.Describe) request).withStatus() && coin() ? status() : null);
      case LIST_KEYSPACES -> new Response.Names(records.list(records::text));
      case GET ->
          coin()
              ? Response.Found.NOTHING
              : new Response.Found(entry(((Request.Get) request).key()));
      case GET_ALL ->
          new Response.Entries(
              RequestType.keys(request).stream().filter(key -> coin()).map(this::entry).toList());
      case PUT -> coin() ? new Response.Written(records.version()) : conditionFailed();
      case UPDATE -> new Response.Updated(coin() ? null : records.version(), records.anyLong());
      case GET_EXPIRY ->
          coin() ? Response.Lifetime.NOTHING : new Response.Lifetime(true, records.anyLong());
      case DELETE -> coin() ? new Response.Counted(chance(2)) : conditionFailed();
      case DELETE_RANGE -> new Response.Removed(records.positive(), coin());
      case BATCH -> new Response.Written(records.version());
      case COUNT ->
          new Response.Counted(
              records.positive(), ((Request.Count) request).withBytes() ? records.positive() : 0);
      case GET_KEYSPACE ->
          coin() ? Response.Defined.ABSENT : new Response.Defined(1 + chance(9), records.rule());
      case MANY, WRITE_ALL ->
          new Response.Many(RequestType.parts(request).stream().map(this::partOrFailure).toList());
      case TRANSACT -> transacted((Request.Transact) request);
      case WATCH -> changes(((Request.Watch) request).withExpiries());
      case GET_SHARD_MAP -> coin() ? Response.Done.INSTANCE : new Response.Mapped(clusters.map());
      case LIST_REPLICAS -> new Response.Replicas(records.list(clusters::replica));
      case OPEN_SNAPSHOT, READ_SNAPSHOT, CLOSE_SNAPSHOT, LOAD, REVALIDATE ->
          throw new IllegalArgumentException("the kit does not send " + request);
      case GET_CAPACITY -> new Response.Bounded(Capacity.ofEntries(1 + chance(9)));
      case RAISE_LIMITS -> new Response.Limited(coin() ? SizeLimits.DEFAULT : SizeLimits.MAX);
      case PING,
          OPEN_SESSION,
          CREATE_POOL,
          CREATE_KEYSPACE,
          DROP_KEYSPACE,
          CHANGE_NODE,
          FINISH_UPGRADE,
          ADMINISTER,
          SET_CAPACITY ->
          Response.Done.INSTANCE;
      case SCAN, GET_OVERVIEW, EXPORT ->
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
    return switch (RequestType.of(part)) {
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
