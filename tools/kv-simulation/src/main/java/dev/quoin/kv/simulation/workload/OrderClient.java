package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends compare-then-else transactions that compete for a few flags. Each branch increments its own
 * receipts, which no other transaction touches, so they show which branch ran, how often, and on
 * which shards.
 */
final class OrderClient extends ClientLoop {
  private static final String FLAGS = "flags";
  private static final String RECEIPTS = "receipts";

  private static final Bytes ONE = utf8("1");

  /**
   * A transaction that was sent.
   *
   * @param receipts the receipts of both branches
   * @param allowed the sets of receipts that agree with the reported outcome
   */
  private record Order(String id, List<Bytes> receipts, List<List<Bytes>> allowed) {}

  private final String team;
  private final List<Bytes> flagKeys;
  private final List<Order> orders = new ArrayList<>();

  /** The version of each flag that existed when this client last read it. */
  private final Map<Bytes, Version> versions = new HashMap<>();

  /** Creates a client that shares its flags with the others of its team. */
  OrderClient(String name, int team, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.team = team + "-";
    this.flagKeys = keys(this.team, 3);
  }

  /** Sometimes puts the receipts into a second pool, so that the decider holds no flags. */
  static void createKeyspaces(ClusterDriver cluster) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    cluster.setUp(new Request.CreateKeyspace(FLAGS, pool, RouteRule.whole()));
    if (cluster.world().random().nextInt(3) == 0) {
      pool = RECEIPTS;
      cluster.setUp(new Request.CreatePool(pool, PoolMode.RAFT, 1, ""));
    }
    cluster.setUp(new Request.CreateKeyspace(RECEIPTS, pool, RouteRule.whole()));
  }

  @Override
  List<String> keyspaces() {
    return List.of(FLAGS, RECEIPTS);
  }

  @Override
  void round(String id) {
    if (random.nextInt(5) == 0) {
      writeFlag(id);
    }
    List<Bytes> then = keys(id + "-then-", random.nextInt(1, 4));
    List<Bytes> otherwise = keys(id + "-else-", random.nextInt(3));
    List<Bytes> both = Stream.concat(then.stream(), otherwise.stream()).toList();
    List<Check> checks =
        Stream.generate(() -> randomCheck(then.get(0))).limit(random.nextInt(1, 3)).toList();
    Request.Transact request =
        new Request.Transact(
            checks, steps(id, then), otherwise.isEmpty() ? List.of() : steps(id, otherwise));
    Response.Transacted response;
    try {
      response = store.call(request, mix.timeout().toNanos(), Decoders.TRANSACTED);
    } catch (KvException e) {
      orders.add(
          new Order(
              id,
              both,
              e.outcome() == Outcome.NOT_APPLIED
                  ? List.of(List.of())
                  : List.of(List.of(), then, otherwise)));
      throw e;
    }
    boolean succeeded = response.failedCheck() == Response.Transacted.SUCCEEDED;
    List<Bytes> written = succeeded ? then : otherwise;
    orders.add(new Order(id, both, List.of(written)));
    checkResponse(id, checks, succeeded ? request.then() : request.otherwise(), response);
    for (Bytes receipt : written) {
      expect(
          "a sequential read of " + receipt + " after its commit",
          valueOf(kv.keyspace(RECEIPTS).get(receipt, ownWrites)),
          ONE);
    }
  }

  private static List<Bytes> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> utf8(prefix + i)).toList();
  }

  private Bytes flag() {
    return flagKeys.get(random.nextInt(flagKeys.size()));
  }

  /** Makes a plain write, which may meet the locks of the transactions. */
  private void writeFlag(String id) {
    Keyspace flags = kv.keyspace(FLAGS);
    Bytes flag = flag();
    Version known = versions.get(flag);
    switch (random.nextInt(6)) {
      case 0 -> flags.put(flag, value(id));
      case 1 -> flags.batch(Batch.builder().put(flag, ONE).build());
      case 2 -> flags.increment(flag, 1);
      case 3 -> flags.expire(flag, Expiry.after(Duration.ofMillis(random.nextInt(1, 200))));
      case 4 ->
          flags.delete(flag, known == null ? DeleteOptions.ALWAYS : DeleteOptions.ifVersion(known));
      default -> flags.deleteRange(KeyRange.prefix(utf8(team)));
    }
  }

  private Check randomCheck(Bytes receipt) {
    Bytes flag = flag();
    return switch (random.nextInt(5)) {
      // Holds at first, and fails for a copy that arrives after the commit.
      case 0, 1 -> new Check.Unchanged(RECEIPTS, receipt, null);
      case 2 -> new Check.RangeUnchanged(FLAGS, KeyRange.prefix(flag), 0, 0);
      default -> new Check.Unchanged(FLAGS, flag, versions.get(flag));
    };
  }

  /** Returns a branch that reads some flags, increments the receipts, and may change a flag. */
  private List<Request> steps(String id, List<Bytes> receipts) {
    List<Request> steps = new ArrayList<>();
    for (Bytes flag : flagKeys) {
      if (random.nextBoolean()) {
        steps.add(new Request.Get(FLAGS, flag, ReadOptions.DEFAULT));
      }
    }
    receipts.forEach(key -> steps.add(new Request.Update(RECEIPTS, key, new Edit.Increment(1))));
    switch (random.nextInt(6)) {
      case 0 -> steps.add(new Request.Put(FLAGS, flag(), value(id), PutOptions.ALWAYS));
      case 1, 2 -> steps.add(new Request.Delete(FLAGS, flag(), DeleteOptions.ALWAYS));
      // Fails the whole transaction while the flag is not a number.
      case 3 -> steps.add(new Request.Update(FLAGS, flag(), new Edit.Increment(1)));
      default -> {}
    }
    return steps;
  }

  private void checkResponse(
      String id, List<Check> checks, List<Request> steps, Response.Transacted response) {
    expect("the number of results of " + id, response.responses().size(), steps.size());
    int failed = response.failedCheck();
    if (failed != Response.Transacted.SUCCEEDED) {
      expect("the keyspace of the failed check of " + id, checks.get(failed).keyspace(), FLAGS);
    }
    for (int i = 0; i < steps.size(); i++) {
      Bytes key = Objects.requireNonNull(steps.get(i).key());
      Response result = response.responses().get(i);
      if (RECEIPTS.equals(steps.get(i).keyspace())) {
        expect("the increment of " + key, ((Response.Updated) result).number(), 1L);
      } else if (steps.get(i) instanceof Request.Get) {
        Entry entry = ((Response.Found) result).entry();
        Version version = entry == null ? null : entry.version();
        versions.compute(key, (same, before) -> version);
        checkBranch(id, checks, failed, key, version);
      }
    }
  }

  /** Checks that the branch agrees with a flag that it has read. */
  private void checkBranch(
      String id, List<Check> checks, int failed, Bytes flag, @Nullable Version version) {
    boolean succeeded = failed == Response.Transacted.SUCCEEDED;
    for (Check check : succeeded ? checks : List.of(checks.get(failed))) {
      String what = "%s read version %s, for which %s is".formatted(id, version, check);
      if (check instanceof Check.Unchanged one && one.key().equals(flag)) {
        expect(what, Objects.equals(one.version(), version), succeeded);
      } else if (check instanceof Check.RangeUnchanged empty && empty.range().contains(flag)) {
        expect(what, version == null, succeeded);
      }
    }
  }

  @Override
  void check() {
    Map<Bytes, Bytes> contents = cluster.contents(RECEIPTS);
    for (Order order : orders) {
      List<Bytes> found = order.receipts().stream().filter(contents::containsKey).toList();
      found.forEach(receipt -> expect("the executions of " + receipt, contents.get(receipt), ONE));
      if (!order.allowed().contains(found)) {
        throw new AssertionError(
            "the receipts of %s: %s (expected: one of %s)"
                .formatted(order.id(), found, order.allowed()));
      }
    }
  }
}
