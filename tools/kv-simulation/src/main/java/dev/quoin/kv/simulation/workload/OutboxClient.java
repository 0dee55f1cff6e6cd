package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes unique keys of a few routes, with puts and with cross-shard transactions, and watches the
 * writes of its whole team. If one call returned before another began, the watch must deliver their
 * changes to a route in that order.
 */
final class OutboxClient extends ClientLoop {
  private static final String KEYSPACE = "outbox";
  private static final int ROUTES = 4;
  private static final Duration POLL = Duration.ofMillis(500);

  /** How long a watch waits for a response after its timeout. */
  private static final Duration POLL_OVERRUN = Duration.ofSeconds(1);

  /** When the team's calls began and returned, in logical time and by the keys that they wrote. */
  private static final class Calls {
    final Map<Bytes, Long> began = new HashMap<>();

    /** Lacks the failed calls, which may take effect at any later time. */
    final Map<Bytes, Long> returned = new HashMap<>();

    long ticks;
  }

  private final Calls calls;

  /** For each route, the key that {@link #watch} has delivered and whose call began last. */
  private final Map<Bytes, Bytes> latest = new HashMap<>();

  /** This client's acknowledged writes that {@link #watch} must still deliver. */
  private final Set<Bytes> awaited = new HashSet<>();

  private @Nullable Watch watch;

  private OutboxClient(String name, Calls calls, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.calls = calls;
  }

  static List<OutboxClient> team(ClusterDriver cluster, Mix mix) {
    cluster.createKeyspace(KEYSPACE, "", RouteRule.tag());
    Calls calls = new Calls();
    return List.of(
        new OutboxClient("outbox0", calls, cluster, mix),
        new OutboxClient("outbox1", calls, cluster, mix));
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    Watch open = watch == null ? kv.keyspace(KEYSPACE).watch(KeyRange.all()) : watch;
    watch = open;
    for (int i = 0; i < 3; i++) {
      write(id + "-" + i, random.nextBoolean() ? 1 : random.nextInt(2, ROUTES + 1));
    }
    try {
      while (!awaited.isEmpty()) {
        cluster
            .world()
            .deadlines()
            .call("a watch's next", POLL.plus(POLL_OVERRUN), () -> open.next(POLL))
            .ifPresent(this::checkOrder);
      }
    } catch (KvException e) {
      if (e.code() == ErrorCode.HISTORY_GONE) {
        open.close();
        watch = null;
        awaited.clear();
        latest.clear();
      }
      throw e;
    }
  }

  private void write(String id, int routes) {
    int first = random.nextInt(ROUTES);
    List<Bytes> keys = new ArrayList<>();
    List<Request> puts = new ArrayList<>();
    for (int i = 0; i < routes; i++) {
      Bytes key = utf8("{" + (first + i) % ROUTES + "}" + id);
      keys.add(key);
      puts.add(new Request.Put(KEYSPACE, key, Bytes.EMPTY, PutOptions.ALWAYS));
      calls.began.put(key, ++calls.ticks);
    }
    if (routes == 1) {
      kv.keyspace(KEYSPACE).put(keys.get(0), Bytes.EMPTY);
    } else {
      store.call(
          new Request.Transact(List.of(), puts, List.of()),
          mix.timeout().toNanos(),
          Decoders.TRANSACTED);
    }
    keys.forEach(key -> calls.returned.put(key, ++calls.ticks));
    awaited.addAll(keys);
  }

  private void checkOrder(Change change) {
    Bytes key = change.key();
    Bytes route = key.slice(0, key.toUtf8().indexOf('}'));
    Bytes previous = latest.getOrDefault(route, key);
    long previousBegan = calls.began.getOrDefault(previous, 0L);
    if (calls.returned.getOrDefault(key, Long.MAX_VALUE) < previousBegan) {
      expect("the order of two calls in a watch", List.of(previous, key), List.of(key, previous));
    }
    if (calls.began.getOrDefault(key, 0L) >= previousBegan) {
      latest.put(route, key);
    }
    awaited.remove(key);
  }

  @Override
  void check() {
    Set<Bytes> lost = new HashSet<>(calls.returned.keySet());
    lost.removeAll(cluster.contents(KEYSPACE).keySet());
    expect("the lost writes to the outbox", lost, Set.of());
  }
}
