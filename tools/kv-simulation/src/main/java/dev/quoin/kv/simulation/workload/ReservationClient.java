package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.TransactionHistory;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions across shards on a pair of entries that expire meanwhile, and on an order.
 *
 * <p>An expiry is a write, so the history has it as a transaction in doubt that appends to the
 * entry's list: a live entry reads as an empty list. All calls must be strictly serializable, and a
 * transaction must find both entries of a pair or neither.
 */
final class ReservationClient extends ClientLoop {
  static final String KEYSPACE = "reservations";
  private static final int CALLS_PER_ROUND = 6;

  /** What the clients share. They never run at the same time. */
  private static final class Team {
    final TransactionHistory history = new TransactionHistory();
    final Map<String, String> expired = new HashMap<>();
    long ticks;

    /** The order whose entries were written last, or null once they have expired. */
    @Nullable String order;
  }

  private final Team team;

  private ReservationClient(String name, Team team, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.team = team;
  }

  static List<ClientLoop> team(ClusterDriver cluster, Mix mix) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    // On one shard, the calls that only read must agree on the expiry without a log entry.
    boolean spansShards = cluster.world().random().nextInt(3) > 0;
    cluster.createKeyspace(KEYSPACE, pool, spansShards ? RouteRule.whole() : RouteRule.single());
    Team team = new Team();
    return IntStream.range(0, 3)
        .<ClientLoop>mapToObj(i -> new ReservationClient("reserving" + i, team, cluster, mix))
        .toList();
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    String order = team.order == null ? reserve(id) : team.order;
    for (int i = 0; i < CALLS_PER_ROUND; i++) {
      call(id + "-" + i, order);
    }
  }

  private static List<String> pair(String order) {
    return List.of(order + "/left", order + "/right");
  }

  private String reserve(String order) {
    PutOptions soon =
        PutOptions.ALWAYS.expires(Expiry.after(Duration.ofMillis(random.nextInt(1, 120))));
    commit(
        pair(order).stream()
            .<Request>map(key -> new Request.Put(KEYSPACE, utf8(key), utf8(""), soon))
            .toList());
    for (String key : pair(order)) {
      String name = "the expiry of " + key;
      team.history.add(
          new TransactionHistory.Done(
              name, 0, Operation.NEVER, Fate.IN_DOUBT, Map.of(), Set.of(key)));
      team.expired.put(key, TransactionHistory.append("", name));
    }
    team.order = order;
    return order;
  }

  private void call(String name, String order) {
    List<String> keys =
        Stream.concat(pair(order).stream(), Stream.of(order))
            .filter(key -> random.nextInt(3) > 0)
            .toList();
    Set<String> appended = keys.isEmpty() || random.nextInt(3) == 0 ? Set.of(order) : Set.of();
    Map<String, String> read = new HashMap<>();
    long began = ++team.ticks;
    Fate fate = Fate.DONE;
    try {
      List<@Nullable Entry> found = execute(name, keys, appended);
      for (int i = 0; i < keys.size(); i++) {
        Entry entry = found.get(i);
        read.put(
            keys.get(i),
            entry == null ? team.expired.getOrDefault(keys.get(i), "") : entry.value().toUtf8());
      }
    } catch (KvException e) {
      fate = e.outcome() == Outcome.NOT_APPLIED ? Fate.NOT_APPLIED : Fate.IN_DOUBT;
      throw e;
    } finally {
      long ended = fate == Fate.IN_DOUBT ? Operation.NEVER : ++team.ticks;
      team.history.add(new TransactionHistory.Done(name, began, ended, fate, read, appended));
    }
    List<Boolean> alive =
        pair(order).stream()
            .filter(read::containsKey)
            .map(key -> "".equals(read.get(key)))
            .distinct()
            .toList();
    expect(name + " finds half of the pair of " + order, alive.size() > 1, false);
    if (alive.contains(false) && order.equals(team.order)) {
      team.order = null;
    }
  }

  /** Reads the keys and appends the name to lists, with a get, a snapshot or a transaction. */
  private List<@Nullable Entry> execute(String name, List<String> keys, Set<String> appended) {
    List<@Nullable Entry> found = new ArrayList<>();
    if (keys.size() == 1 && appended.isEmpty()) {
      found.add(kv.keyspace(KEYSPACE).get(utf8(keys.get(0))).orElse(null));
      return found;
    } else if (appended.isEmpty() && random.nextInt(4) == 0) {
      return read(
          Set.of(KEYSPACE),
          view -> {
            keys.forEach(key -> found.add(view.get(KEYSPACE, utf8(key)).orElse(null)));
            return found;
          });
    }
    List<Request> steps = new ArrayList<>();
    keys.forEach(key -> steps.add(new Request.Get(KEYSPACE, utf8(key), ReadOptions.DEFAULT)));
    Edit append = new Edit.Append(utf8(TransactionHistory.append("", name)));
    appended.forEach(key -> steps.add(new Request.Update(KEYSPACE, utf8(key), append)));
    commit(steps)
        .subList(0, keys.size())
        .forEach(each -> found.add(((Response.Found) each).entry()));
    return found;
  }

  private List<Response> commit(List<Request> steps) {
    return store
        .call(
            new Request.Transact(List.of(), steps, List.of()),
            mix.timeout().toNanos(),
            Decoders.TRANSACTED)
        .responses();
  }

  @Override
  void check() {
    awaitContents(
        "reservations to expire",
        KEYSPACE,
        contents -> contents.values().stream().noneMatch(value -> value.isEmpty()));
    Map<String, String> last = new HashMap<>(team.expired);
    cluster.contents(KEYSPACE).forEach((key, value) -> last.put(key.toUtf8(), value.toUtf8()));
    team.history.check(last);
  }
}
