package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Drops and refills a keyspace while one node is paused, cut off or down, and then calls through
 * that node as it returns. It forwards these calls, as it does for Redis clients, by a catalog that
 * may still have the old keyspace. A write that it acknowledges must be stored, and a read must see
 * the refill. Once the node has been back for a while, every call must succeed.
 */
final class DropDrill {
  private static final String EVENTUAL_POOL = "eventual";
  private static final Bytes EDITION = Bytes.utf8("edition");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int ROUNDS = 4;
  private static final int CALLS = 80;

  /** Where a round's keyspace is. */
  enum Place {
    ONE_SHARD,
    ALL_SHARDS,
    EVENTUAL
  }

  enum Fault {
    CUT,
    PAUSE,
    KILL
  }

  private final ClusterDriver cluster;
  private final SplittableRandom random;
  private int calls;
  private int keyspaces;

  /** Starts three nodes, or four so that one lacks a replica of each shard. */
  static ClusterDriver start(SimulationOptions options, long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    ClusterDriver cluster =
        ClusterDriver.start(
            options.nodes(3 + random.nextInt(2)).shards(1 + random.nextInt(3)), seed);
    cluster.until("placement to settle", cluster::isSettled);
    cluster.setUp(new Request.CreatePool(EVENTUAL_POOL, PoolMode.EVENTUAL, 2, ""));
    return cluster;
  }

  DropDrill(ClusterDriver cluster) {
    this.cluster = cluster;
    this.random = cluster.world().random().split();
  }

  /** Returns the number of calls made, or throws an {@link AssertionError} for a violation. */
  int run() {
    for (int round = 0; round < ROUNDS; round++) {
      // A node that returns before an election still leads its shards, and one after it does not.
      long absenceMillis = random.nextBoolean() ? 50 + random.nextInt(600) : Round.UNTIL_REFILLED;
      run(
          pick(List.of(Place.values())),
          pick(List.of(Fault.values())),
          pick(cluster.nodes()),
          absenceMillis);
    }
    return calls;
  }

  /** Runs one round, in which a node is absent for some time or {@link Round#UNTIL_REFILLED}. */
  void run(Place place, Fault fault, String victim, long absenceMillis) {
    new Round("prices-" + ++keyspaces, place, fault, victim).run(absenceMillis);
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  final class Round {
    static final long UNTIL_REFILLED = -1;

    private final String name;
    private final Place place;
    private final Fault fault;
    private final String victim;
    private final String operator;
    private final List<Bytes> acknowledged = new ArrayList<>();
    private boolean isAbsent;
    private int pending;

    Round(String name, Place place, Fault fault, String victim) {
      this.name = name;
      this.place = place;
      this.fault = fault;
      this.victim = victim;
      this.operator = pick(cluster.nodes().stream().filter(node -> !node.equals(victim)).toList());
    }

    void run(long absenceMillis) {
      fill("old");
      cluster.run(Duration.ofSeconds(2));
      leave();
      if (absenceMillis == UNTIL_REFILLED) {
        cluster.run(Duration.ofMillis(random.nextInt(3_000)));
      } else {
        cluster.after(absenceMillis, this::comeBack);
      }
      operate(new Request.DropKeyspace(name), ErrorCode.NOT_FOUND);
      fill("new");

      int returnsAt = absenceMillis == UNTIL_REFILLED ? random.nextInt(CALLS / 2) : CALLS;
      for (int i = 0; i < CALLS; i++) {
        if (i == returnsAt) {
          comeBack();
        }
        callThroughVictim(false);
        cluster.run(Duration.ofNanos(random.nextInt(random.nextBoolean() ? 500_000 : 10_000_000)));
      }
      cluster.until("the calls to end", () -> pending == 0 && !isAbsent);
      cluster.run(Duration.ofSeconds(5));
      for (int i = 0; i < CALLS / 4; i++) {
        callThroughVictim(true);
      }
      cluster.until("the later calls to end", () -> pending == 0);
      cluster.run(Duration.ofSeconds(1));
      checkStored();
    }

    private void leave() {
      isAbsent = true;
      switch (fault) {
        case CUT -> cluster.cut(victim);
        case PAUSE -> cluster.pause(victim);
        case KILL -> cluster.kill(victim);
      }
    }

    private void comeBack() {
      isAbsent = false;
      switch (fault) {
        case CUT -> cluster.heal();
        case PAUSE -> cluster.resume(victim);
        case KILL -> cluster.restart(victim);
      }
    }

    private void fill(String edition) {
      if (place != Place.ONE_SHARD) {
        String pool = place == Place.EVENTUAL ? EVENTUAL_POOL : "";
        operate(
            new Request.CreateKeyspace(name, pool, RouteRule.whole()), ErrorCode.CONDITION_FAILED);
      }
      operate(put(EDITION, Bytes.utf8(edition), true), null);
    }

    /**
     * Repeats a call until it succeeds, or fails with {@code ifDone} because an earlier one has.
     */
    private void operate(Request request, @Nullable ErrorCode ifDone) {
      for (int attempt = 1; ; attempt++) {
        try {
          cluster.await(send(operator, request));
          return;
        } catch (KvException e) {
          if (e.code() == ifDone && attempt > 1) {
            // The attempt in doubt has not waited for the other nodes to learn of it.
            cluster.run(Duration.ofSeconds(3));
            return;
          } else if (attempt == 50) {
            throw new AssertionError(request + " keeps failing on " + operator, e);
          }
          cluster.run(Duration.ofMillis(100));
        }
      }
    }

    private CompletableFuture<Response> send(String node, Request request) {
      calls++;
      return cluster.node(node).call(request, TIMEOUT, UnaryOperator.identity());
    }

    private Request put(Bytes key, Bytes value, boolean isStrong) {
      boolean waitsForQuorum = isStrong && place == Place.EVENTUAL;
      return new Request.Put(
          name,
          key,
          value,
          waitsForQuorum
              ? PutOptions.ALWAYS.acknowledged(Acknowledgement.STRONG)
              : PutOptions.ALWAYS);
    }

    private ReadOptions freshRead() {
      return place == Place.EVENTUAL ? ReadOptions.of(Consistency.QUORUM) : ReadOptions.DEFAULT;
    }

    private void callThroughVictim(boolean mustSucceed) {
      Bytes key = Bytes.utf8("item/" + calls);
      Request get = new Request.Get(name, EDITION, freshRead());
      Consumer<Response> record = response -> acknowledged.add(key);
      switch (random.nextInt(place == Place.EVENTUAL ? 3 : 6)) {
        case 0 -> call(put(key, key, holdsReplica(key)), mustSucceed, record);
        case 1 -> call(get, mustSucceed, response -> checkEdition(entriesOf(response)));
        case 2 ->
            call(
                new Request.GetAll(name, List.of(EDITION, key), freshRead()),
                mustSucceed,
                response -> checkEdition(((Response.Entries) response).entries()));
        case 3 ->
            call(
                new Request.Scan(name, Scan.prefix(EDITION), 1),
                mustSucceed,
                response -> checkEdition(((Response.Page) response).entries()));
        default -> {
          boolean writes = random.nextBoolean();
          call(
              new Request.Transact(
                  List.of(), writes ? List.of(get, put(key, key, false)) : List.of(get), List.of()),
              mustSucceed,
              response -> {
                checkEdition(entriesOf(((Response.Transacted) response).responses().get(0)));
                if (writes) {
                  record.accept(response);
                }
              });
        }
      }
    }

    /** A replica acknowledges a fast write by itself, so only a strong one is safe there. */
    private boolean holdsReplica(Bytes key) {
      ShardMap map = cluster.shardMap();
      return map.shard(map.keyspace(name), key).replicas().contains(victim);
    }

    private static List<Entry> entriesOf(Response found) {
      Entry entry = ((Response.Found) found).entry();
      return entry == null ? List.of() : List.of(entry);
    }

    private void call(Request request, boolean mustSucceed, Consumer<Response> check) {
      pending++;
      var _ =
          send(victim, request)
              .whenComplete((response, failure) -> {
                pending--;
                if (failure == null) {
                  check.accept(response);
                } else if (mustSucceed
                    || !(Futures.unwrap(failure) instanceof KvException why)
                    || (why.code() == ErrorCode.NOT_FOUND
                        && why.outcome() == Outcome.NOT_APPLIED)) {
                  broken(request + " failed with " + failure);
                }
              });
    }

    private void checkEdition(List<Entry> found) {
      if (found.size() != 1 || !found.get(0).value().equals(Bytes.utf8("new"))) {
        broken("a read of the edition returned " + found);
      }
    }

    private void checkStored() {
      Response stored =
          cluster.await(send(operator, new Request.GetAll(name, acknowledged, freshRead())));
      int lost = acknowledged.size() - ((Response.Entries) stored).entries().size();
      if (lost > 0) {
        throw new AssertionError(
            describe(lost + " of " + acknowledged.size() + " acknowledged writes are lost"));
      }
    }

    private void broken(String what) {
      String message = describe(what);
      cluster.world().invariants().broken(message, new AssertionError(message));
    }

    private String describe(String what) {
      return "after the refill of %s (%s), through %s (%s): %s"
          .formatted(name, place, victim, fault, what);
    }
  }
}
