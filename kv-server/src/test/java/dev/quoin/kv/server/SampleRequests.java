package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/** Ordinary, empty and failing requests of every type, aimed at one key. */
record SampleRequests(String keyspace, Bytes key) {
  /** The entry that composite requests also name. The user with a prefix role may write it. */
  static final SampleRequests OWN = new SampleRequests("shop", utf8("eu-own"));

  private static final Version STALE = new Version(Integer.MAX_VALUE, 0);

  /** A new type does not compile until it has its samples here. */
  List<Request> of(RequestType type, Bytes snapshot) {
    KeyRange range = KeyRange.prefix(key);
    List<KeyRange> ranges = List.of(range, KeyRange.all(), new KeyRange(key, key));
    return switch (type) {
      case PING -> List.of(new Request.Ping());
      case DESCRIBE -> List.of(new Request.Describe());
      case LIST_KEYSPACES -> List.of(new Request.ListKeyspaces());
      case OPEN_SESSION -> List.of(new Request.OpenSession(99));
      case GET -> List.of(get());
      case GET_ALL ->
          each(
              List.of(List.of(key), List.<Bytes>of()),
              keys -> new Request.GetAll(keyspace, keys, ReadOptions.DEFAULT));
      case PUT ->
          List.of(put(), new Request.Put(keyspace, key, Bytes.EMPTY, PutOptions.ifVersion(STALE)));
      case GET_EXPIRY -> List.of(new Request.GetExpiry(keyspace, key, ReadOptions.DEFAULT));
      case UPDATE ->
          each(
              List.of(
                  new Edit.Increment(1),
                  new Edit.Increment(Long.MAX_VALUE),
                  new Edit.Append(utf8("0")),
                  new Edit.Expire(Expiry.at(Instant.ofEpochSecond(1)), Edit.When.ALWAYS)),
              this::update);
      case DELETE ->
          List.of(delete(), new Request.Delete(keyspace, key, DeleteOptions.ifVersion(STALE)));
      case DELETE_RANGE -> each(ranges, it -> new Request.DeleteRange(keyspace, it));
      case BATCH ->
          each(
              List.of(
                  Batch.builder(),
                  Batch.builder().delete(key),
                  Batch.builder().put(OWN.key, key).put(key, key)),
              it -> new Request.Batch(keyspace, it.build()));
      case SCAN -> each(ranges, it -> new Request.Scan(keyspace, Scan.range(it), 1));
      case COUNT -> each(ranges, it -> new Request.Count(keyspace, it));
      case MANY ->
          each(
              List.of(List.<Request>of(), List.of(put(), OWN.put()), List.of(OWN.get(), delete())),
              Request.Many::new);
      case WRITE_ALL ->
          each(
              List.of(
                  List.<Request>of(),
                  List.of(put()),
                  List.of(delete(), new Request.Delete(keyspace, OWN.key, DeleteOptions.ALWAYS))),
              it -> new Request.WriteAll(keyspace, it));
      case TRANSACT -> transactions();
      case WATCH -> each(ranges, it -> new Request.Watch(keyspace, it, Bytes.EMPTY, false, 0));
      case GET_SHARD_MAP -> List.of(new Request.GetShardMap(0));
      case LIST_REPLICAS -> List.of(new Request.ListReplicas());
      case GET_OVERVIEW -> List.of(new Request.GetOverview());
      case CREATE_POOL -> List.of(new Request.CreatePool("more", PoolMode.RAFT, 1, ""));
      case CREATE_KEYSPACE -> List.of(new Request.CreateKeyspace(keyspace, "", RouteRule.whole()));
      case DROP_KEYSPACE -> List.of(new Request.DropKeyspace(keyspace));
      case CHANGE_NODE ->
          each(List.of(Request.NodeChange.values()), it -> new Request.ChangeNode("n1", it, true));
      case FINISH_UPGRADE -> List.of(new Request.FinishUpgrade());
      case EXPORT -> List.of(new Request.Export(Bytes.EMPTY));
      case ADMINISTER ->
          each(List.of(Request.Action.values()), it -> new Request.Administer(it, "default", 2));
      case GET_KEYSPACE -> List.of(new Request.GetKeyspace(keyspace));
      case GET_CAPACITY -> List.of(new Request.GetCapacity(keyspace));
      case SET_CAPACITY ->
          each(
              List.of(Capacity.ofEntries(100), Capacity.UNLIMITED),
              it -> new Request.SetCapacity(keyspace, it));
      case RAISE_LIMITS -> List.of(new Request.RaiseLimits(keyspace, 0, 2 << 20));
      case OPEN_SNAPSHOT -> List.of(openSnapshot(), new Request.OpenSnapshot(List.of(), 1_000));
      case READ_SNAPSHOT ->
          each(
              List.of(snapshot, Bytes.EMPTY),
              it -> new Request.ReadSnapshot(it, new Request.Count(keyspace, range)));
      case CLOSE_SNAPSHOT -> each(List.of(snapshot, Bytes.EMPTY), Request.CloseSnapshot::new);
      case LOAD -> List.of(new Request.Load(keyspace, key));
      case REVALIDATE ->
          each(
              List.of(List.of(range), List.<KeyRange>of()),
              it -> new Request.Revalidate(keyspace, it, Bytes.EMPTY));
    };
  }

  private List<Request> transactions() {
    List<Check> holds =
        List.of(new Check.RangeUnchanged(keyspace, KeyRange.prefix(utf8("eu-none")), 0, 0));
    List<Check> fails = List.of(new Check.Unchanged(keyspace, key, STALE));
    return List.of(
        new Request.Transact(holds, List.of(), List.of()),
        new Request.Transact(
            List.of(new Check.CounterBetween(keyspace, key, 0, 1)), List.of(), List.of()),
        new Request.Transact(List.of(), List.of(get(), OWN.get()), List.of()),
        new Request.Transact(holds, List.of(OWN.put()), List.of()),
        new Request.Transact(holds, List.of(), List.of(put())),
        new Request.Transact(fails, List.of(put()), List.of()),
        new Request.Transact(fails, List.of(OWN.put()), List.of(delete())),
        new Request.Transact(
            List.of(), List.of(put(), OWN.update(new Edit.Increment(Long.MAX_VALUE))), List.of()),
        new Request.Transact(
            List.of(),
            List.of(put(), update(new Edit.Lease(Edit.Lease.Action.ATTACH, 7, 3_600_000))),
            List.of()));
  }

  private static <T> List<Request> each(List<T> arguments, Function<T, Request> request) {
    return arguments.stream().map(request).toList();
  }

  Request openSnapshot() {
    return new Request.OpenSnapshot(
        List.of(new Request.OpenSnapshot.Part(keyspace, KeyRange.all())), 60_000);
  }

  Request get() {
    return new Request.Get(keyspace, key, ReadOptions.DEFAULT);
  }

  Request put() {
    return new Request.Put(keyspace, key, utf8("5"), PutOptions.ALWAYS);
  }

  private Request delete() {
    return new Request.Delete(keyspace, key, DeleteOptions.ALWAYS);
  }

  private Request update(Edit edit) {
    return new Request.Update(keyspace, key, edit);
  }
}
