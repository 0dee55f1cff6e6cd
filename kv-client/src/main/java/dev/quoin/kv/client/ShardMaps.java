package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Backoff;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the map of the cluster: asks for it when the client is first used, when an answer tells of
 * a later one, and again and again while calls wait for the leader of a group. An answer also sets
 * the clock that stamps writes to eventual pools. There is one question at a time, for all who need
 * the answer. Thread-safe.
 */
final class ShardMaps {
  /** How long a node may take to answer; one that is well takes no time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** How often to ask again: a standalone node may join a cluster, and clocks drift. */
  static final Duration RECHECK = Duration.ofSeconds(10);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(100);

  /** A keyspace that so young a map lacks is taken not to exist. */
  private static final Duration FRESH = Duration.ofMillis(100);

  private final Nodes nodes;
  private final String wire;
  private final Platform platform;
  private final Backoff backoff;
  private final WriteClock stamps;
  private final WaitingCalls waiting;

  /** Where calls go on that have waited for a leader. */
  private final Interceptor router;

  /** All there ever were. For whoever asks. */
  private final Map<Long, Group> groups = new HashMap<>();

  private volatile @Nullable RoutingTable table;
  private volatile boolean alone;
  private volatile long recheckNanos;
  private volatile long adoptedNanos;

  // Guarded by this.
  private boolean asking;
  private int inVain;
  private long restUntilNanos;

  ShardMaps(Nodes nodes, String wire, Platform platform, Interceptor router) {
    this.nodes = nodes;
    this.wire = wire;
    this.platform = platform;
    this.backoff = new Backoff(FIRST_PAUSE, LONGEST_PAUSE, platform.random());
    this.router = router;
    this.stamps = new WriteClock(platform.clock());
    this.waiting = new WaitingCalls(platform, "the shard map");
    this.restUntilNanos = platform.clock().nanos();
  }

  /** Returns whether the node is its own store, which has no map. */
  boolean isAlone() {
    if (alone && recheckNanos - platform.clock().nanos() <= 0) {
      recheckLater();
      refresh(null);
    }
    return alone;
  }

  private void recheckLater() {
    recheckNanos = platform.clock().nanos() + RECHECK.toNanos();
  }

  /** Returns the latest map, or null if there is none yet. */
  @Nullable RoutingTable table() {
    return table;
  }

  WriteClock stamps() {
    return stamps;
  }

  /** Returns whether asking for the map again would tell nothing new about a keyspace. */
  boolean isCurrentFor(String keyspace) {
    RoutingTable known = table;
    return known != null
        && (known.has(keyspace) || platform.clock().nanos() - adoptedNanos < FRESH.toNanos());
  }

  /** Returns whether there is a map and it lacks a keyspace. */
  boolean lacks(String keyspace) {
    RoutingTable known = table;
    return known != null && !known.has(keyspace);
  }

  /** Returns whether a keyspace is eventual, and if so keeps the map and its time up to date. */
  boolean isEventual(String keyspace) {
    RoutingTable known = table;
    if (known == null || !known.isEventual(keyspace)) {
      return false;
    }
    if (platform.clock().nanos() - adoptedNanos >= RECHECK.toNanos()) {
      refresh(null);
    }
    return true;
  }

  /**
   * Answers a call with Done after the next answer to a request for the map. Never sends the call.
   */
  Pending await(RequestContext context, Request request, Reply reply) {
    Pending pending = waiting.add(context, request, reply);
    refresh(null);
    return pending;
  }

  private void releaseWaiting() {
    for (int left = waiting.size(); left > 0; left--) {
      WaitingCalls.WaitingCall first = waiting.poll();
      if (first != null) {
        first.start(
            (context, request, reply) -> {
              reply.answered(Response.Done.INSTANCE);
              return Pending.ENDED;
            });
      }
    }
  }

  /**
   * Sees to it that a map is asked for soon. What waits for a leader before this is called goes on
   * when there is one.
   *
   * @param whom the node that told of a later map, or null for one that is well
   */
  void refresh(@Nullable Node whom) {
    long rest;
    synchronized (this) {
      rest = restUntilNanos - platform.clock().nanos();
      if (asking || (rest > 0 && table == null && waiting.size() == 0)) {
        return;
      }
      asking = true;
    }
    if (rest > 0) {
      askIn(rest);
    } else {
      ask(whom == null ? nodes.choose(null) : whom);
    }
  }

  private void askIn(long nanos) {
    platform.scheduler().schedule(() -> ask(nodes.choose(null)), Duration.ofNanos(nanos));
  }

  private void ask(Node node) {
    List<Node> all = nodes.ranked(List.of(node));
    long timeoutNanos = TIMEOUT.plus(Race.DELAY.multipliedBy(all.size() - 1)).toNanos();
    Race.start(
        all,
        platform.scheduler(),
        // Any stamp asks for the time of eventual pools.
        RequestContext.until(platform.clock().nanos() + timeoutNanos).withStamp(WriteClock.EXPIRED),
        new Request.GetShardMap(0),
        new Reply() {
          @Override
          public void answered(Response response) {
            if (response instanceof Response.Mapped mapped) {
              adopt(mapped.map());
              alone = false;
            } else {
              isStore();
            }
            waiting.goesOn();
            releaseWaiting();
            goOn();
          }

          @Override
          public void failed(KvException failure) {
            if (failure.code() == ErrorCode.UNSUPPORTED) {
              isStore();
            }
            groups.values().forEach(group -> group.waiting.met(failure));
            if (failure.code() == ErrorCode.DEADLINE_EXCEEDED) {
              waiting.met(failure);
            } else if (failure.code().isRetryable()) {
              waiting.failAll(failure);
            } else {
              // If the failure concerns these calls too, they will get it first hand.
              releaseWaiting();
            }
            goOn();
          }
        });
  }

  private void isStore() {
    recheckLater();
    alone = table == null;
  }

  private void adopt(ShardMap map) {
    RoutingTable present = table;
    if (present != null && present.isNewerThan(map)) {
      return;
    }
    map.pools().values().stream()
        .filter(pool -> pool.time() != 0)
        .forEach(pool -> stamps.set(pool.time()));
    adoptedNanos = platform.clock().nanos();
    Map<String, Node> reachable = new HashMap<>();
    map.nodes()
        .forEach(
            (name, node) -> {
              Endpoint endpoint = node.endpoints().get(wire);
              if (endpoint != null) {
                reachable.put(name, nodes.at(endpoint));
              }
            });
    nodes.become(reachable.values());
    table =
        new RoutingTable(
            map,
            reachable,
            number -> groups.computeIfAbsent(number, it -> new Group(it, platform)));
  }

  /** Lets those go on who can, and asks again after a pause if there are others. */
  private void goOn() {
    groups.values().forEach(this::release);
    long pause;
    synchronized (this) {
      boolean wanted =
          waiting.size() > 0
              || groups.values().stream().anyMatch(group -> group.waiting.size() > 0);
      inVain = wanted || table == null ? inVain + 1 : 0;
      pause = backoff.pauseNanos(Math.max(1, inVain));
      restUntilNanos = platform.clock().nanos() + pause;
      asking = wanted;
      if (!wanted) {
        return;
      }
    }
    askIn(pause);
  }

  private void release(Group group) {
    if (group.waiting.size() == 0 || (group.leader() == null && !group.isGivenUp())) {
      return;
    }
    // Those that come to wait again meanwhile are not among them.
    for (int left = group.waiting.size(); left > 0; left--) {
      WaitingCalls.WaitingCall first = group.waiting.poll();
      if (first != null) {
        first.start(router);
      }
    }
  }
}
