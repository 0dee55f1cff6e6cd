package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.tck.history.Operation.Fate;
import dev.quoin.kv.tck.history.TransactionHistory;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adds to and takes from a few counters that stay near zero, on one shard or on several.
 *
 * <p>Each commit also appends its name to a list for each of its counters. The lists must be
 * strictly serializable, and replaying one must give every result that {@code tryDecrement} has
 * returned. An append reads nothing, so it hides no missing check behind a conflict.
 */
final class StockClient extends ClientLoop {
  static final String KEYSPACE = "stock";
  private static final String LIST = "/list";
  private static final int CALLS_PER_ROUND = 4;

  /** The team moves on to new counters, which keeps the lists short. */
  private static final long NANOS_PER_SET = Duration.ofSeconds(2).toNanos();

  /** An increment and then a {@code tryDecrement} of one counter, with its result. */
  private record Move(String counter, long added, long amount, boolean wasEnough) {}

  /** What the clients share. They never run at the same time. */
  private static final class Team {
    final TransactionHistory history = new TransactionHistory();

    /** The moves of the last attempt of each transaction, which is the only one that can commit. */
    final Map<String, List<Move>> moves = new HashMap<>();

    long ticks;
  }

  private final Team team;
  private final TransactionRunner transactions;

  /** The steps that the running transaction adds to its commit. */
  private List<Request> appends = List.of();

  private StockClient(String name, Team team, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.team = team;
    this.transactions = new TransactionRunner(new Listing(), store.platform(), mix.timeout());
  }

  static List<ClientLoop> team(ClusterDriver cluster, Mix mix) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    boolean spansShards = cluster.world().random().nextBoolean();
    cluster.createKeyspace(KEYSPACE, pool, spansShards ? RouteRule.whole() : RouteRule.single());
    Team team = new Team();
    return IntStream.range(0, 3)
        .<ClientLoop>mapToObj(i -> new StockClient("stock" + i, team, cluster, mix))
        .toList();
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    for (int i = 0; i < CALLS_PER_ROUND; i++) {
      long set = cluster.world().time().nanos() / NANOS_PER_SET;
      Set<String> counters = new TreeSet<>();
      random.ints(2, 0, 2).forEach(number -> counters.add(set + "-" + number));
      call(id + "-" + i, counters);
    }
  }

  private void call(String name, Set<String> counters) {
    Edit append = new Edit.Append(utf8(TransactionHistory.append("", name)));
    appends =
        counters.stream()
            .<Request>map(counter -> new Request.Update(KEYSPACE, utf8(counter + LIST), append))
            .toList();
    long began = ++team.ticks;
    Fate fate = Fate.DONE;
    try {
      var _ =
          transactions.run(
              tx -> team.moves.put(name, counters.stream().map(each -> move(tx, each)).toList()));
    } catch (KvException e) {
      fate = e.outcome() == Outcome.NOT_APPLIED ? Fate.NOT_APPLIED : Fate.IN_DOUBT;
      throw e;
    } finally {
      long ended = fate == Fate.IN_DOUBT ? Operation.NEVER : ++team.ticks;
      team.history.add(new TransactionHistory.Done(name, began, ended, fate, Map.of(), counters));
    }
  }

  private Move move(Transaction tx, String counter) {
    long added = random.nextInt(3);
    long amount = random.nextInt(1, 5);
    tx.increment(KEYSPACE, utf8(counter), added);
    return new Move(counter, added, amount, tx.tryDecrement(KEYSPACE, utf8(counter), amount));
  }

  /** Adds the appends to each commit that writes. */
  private final class Listing extends ForwardingStore {
    Listing() {
      super(store);
    }

    @Override
    public Store validated() {
      return store.validated();
    }

    @Override
    public Response execute(Request request, long nanos) {
      if (request instanceof Request.Transact commit && !commit.then().isEmpty()) {
        List<Request> steps = Stream.concat(commit.then().stream(), appends.stream()).toList();
        return store.execute(new Request.Transact(commit.checks(), steps, List.of()), nanos);
      }
      return store.execute(request, nanos);
    }
  }

  @Override
  void check() {
    Map<Bytes, Bytes> contents = cluster.contents(KEYSPACE);
    Map<String, String> lists = new HashMap<>();
    contents.forEach((key, value) -> {
      if (key.toUtf8().endsWith(LIST)) {
        lists.put(key.toUtf8().replace(LIST, ""), value.toUtf8());
      }
    });
    team.history.check(lists);
    lists.forEach((counter, names) ->
        expect(
            "counter " + counter,
            contents.get(utf8(counter)),
            Codec.int64().encode(replay(counter, names))));
  }

  /** Checks the results of the listed transactions, and returns the counter that they leave. */
  private long replay(String counter, String names) {
    long value = 0;
    for (String name : names.split(",", 0)) {
      for (Move move : Objects.requireNonNull(team.moves.get(name))) {
        if (move.counter().equals(counter)) {
          value += move.added();
          expect(
              "%s takes %s from %s, which is %s".formatted(name, move.amount(), counter, value),
              move.wasEnough(),
              value >= move.amount());
          value -= move.wasEnough() ? move.amount() : 0;
        }
      }
    }
    return value;
  }
}
