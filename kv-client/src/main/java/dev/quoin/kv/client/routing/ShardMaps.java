package dev.quoin.kv.client.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.WaitingCalls;
import dev.quoin.kv.client.pool.Node;
import dev.quoin.kv.client.pool.Nodes;
import dev.quoin.kv.client.pool.UnusableNodeException;
import dev.quoin.kv.client.session.WriteClock;
import dev.quoin.kv.internal.concurrent.Backoff;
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
 * Keeps the shard map up to date. The map is fetched on first use, when a response reports a newer
 * epoch, and repeatedly while calls wait for a leader or fail at once for lack of one. Each fetched
 * map also sets the {@link WriteClock}. At most one fetch runs at a time, shared by all callers.
 * Thread-safe.
 */
public final class ShardMaps {
  /** The time that a node has to return the map. A healthy node responds much sooner. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * The interval between routine fetches, which detect that a standalone node has joined a cluster
   * and correct clock drift.
   */
  static final Duration RECHECK = Duration.ofSeconds(10);

  private static final Duration MIN_BACKOFF = Duration.ofMillis(20);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(100);

  /** The fetches before the backoff grows, which outlast the election after a leader's crash. */
  private static final int QUICK_FETCHES = 12;

  /** A keyspace that is missing from a map younger than this is assumed not to exist. */
  private static final Duration FRESH = Duration.ofMillis(100);

  /** The interval between fetches while calls are forwarded, which behind a proxy is always. */
  private static final Duration FORWARDING_RECHECK = Duration.ofSeconds(1);

  private final Nodes nodes;
  private final String transportName;
  private final Platform platform;
  private final Backoff backoff;
  private final WriteClock stamps;
  private final WaitingCalls waiting;

  /** Resumes the calls that were waiting for a leader. */
  private final Interceptor router;

  /** Every group seen so far. Accessed only by the running fetch. */
  private final Map<Long, ReplicaGroup> groups = new HashMap<>();

  /** Accessed only by the running fetch. */
  private int probes;

  private volatile @Nullable RoutingTable table;
  private volatile boolean standalone;
  private volatile long recheckNanos;
  private volatile long adoptedNanos;

  @GuardedBy("this")
  private boolean fetching;

  @GuardedBy("this")
  private int fruitlessFetches;

  @GuardedBy("this")
  private long nextFetchNanos;

  ShardMaps(Nodes nodes, String transportName, Platform platform, Interceptor router) {
    this.nodes = nodes;
    this.transportName = transportName;
    this.platform = platform;
    this.backoff = new Backoff(MIN_BACKOFF, MAX_BACKOFF, platform.random());
    this.router = router;
    this.stamps = new WriteClock(platform.clock());
    this.waiting = new WaitingCalls(platform, "the shard map");
    this.nextFetchNanos = platform.clock().nanos();
  }

  /** Returns whether the node is standalone, and so has no shard map. Rechecks periodically. */
  public boolean isStandalone() {
    if (standalone && recheckNanos - platform.clock().nanos() <= 0) {
      recheckLater();
      refresh(null);
    }
    return standalone;
  }

  /** Returns whether the nodes are known to be a cluster. */
  public boolean isCluster() {
    return table != null;
  }

  private void recheckLater() {
    recheckNanos = platform.clock().nanos() + RECHECK.toNanos();
  }

  /** Returns the latest map, or null if there is none yet. */
  @Nullable RoutingTable table() {
    return table;
  }

  public WriteClock stamps() {
    return stamps;
  }

  /** Returns whether the map contains the keyspace or is too recent to be worth fetching again. */
  public boolean isCurrentFor(String keyspace) {
    return table != null && (!lacks(keyspace) || isYoungerThan(FRESH));
  }

  /** Returns whether a map is known and does not contain the keyspace. */
  public boolean lacks(String keyspace) {
    RoutingTable known = table;
    return known != null && !known.has(keyspace);
  }

  /** Returns whether a keyspace is eventual. If so, refreshes an old map for the write clock. */
  public boolean isEventual(String keyspace) {
    RoutingTable known = table;
    if (known == null || !known.isEventual(keyspace)) {
      return false;
    }
    if (!isYoungerThan(RECHECK)) {
      refresh(null);
    }
    return true;
  }

  private boolean isYoungerThan(Duration age) {
    return platform.clock().nanos() - adoptedNanos < age.toNanos();
  }

  /** Replies with {@code Done} after the next fetch of the map, without sending the request. */
  public Pending await(RequestContext context, Request request, Reply reply) {
    Pending pending = waiting.add(context, request, reply);
    refresh(null);
    return pending;
  }

  private void releaseWaiting() {
    waiting.startAll((context, request, reply) -> {
      reply.answered(Response.Done.INSTANCE);
      return Pending.ENDED;
    });
  }

  /**
   * Ensures that the map is fetched soon. Calls that are already waiting for a leader resume once
   * one is known.
   *
   * @param source the node that reported a newer map, or null for any healthy node
   */
  void refresh(@Nullable Node source) {
    long delay;
    synchronized (this) {
      delay = nextFetchNanos - platform.clock().nanos();
      if (fetching || (delay > 0 && table == null && waiting.size() == 0)) {
        return;
      }
      fetching = true;
    }
    if (delay > 0) {
      fetchAfter(delay);
    } else {
      fetch(source == null ? nodes.choose(null) : source);
    }
  }

  /** Fetches the map unless it is recent. For a call that can succeed without a new one. */
  void refreshIfOld() {
    if (!isYoungerThan(FORWARDING_RECHECK)) {
      refresh(null);
    }
  }

  private void fetchAfter(long nanos) {
    platform.scheduler().schedule(() -> fetch(nextSource()), Duration.ofNanos(nanos));
  }

  /** Asks the probed replicas in turn, because one of them may be cut off from the new leader. */
  private Node nextSource() {
    List<Node> probed = probedReplicas();
    return probed.isEmpty()
        ? nodes.choose(null)
        : probed.get(Math.floorMod(probes++, probed.size()));
  }

  /** Returns the replicas of the groups whose calls fail at once. */
  private List<Node> probedReplicas() {
    RoutingTable known = table;
    return known == null || nodes.isClosed()
        ? List.of()
        : known.groups().values().stream()
            .filter(ReplicaGroup::needsProbes)
            .flatMap(group -> group.replicas().stream())
            .distinct()
            .toList();
  }

  private void fetch(Node node) {
    List<Node> all = nodes.ranked(List.of(node));
    long timeoutNanos = TIMEOUT.plus(Race.DELAY.multipliedBy(all.size() - 1)).toNanos();
    Race.over(
        all,
        platform,
        // Sending any stamp makes the node include the current time of the eventual pools.
        RequestContext.until(platform.clock().nanos() + timeoutNanos).withStamp(WriteClock.EXPIRED),
        new Request.GetShardMap(0),
        new Reply() {
          @Override
          public void answered(Response response) {
            if (response instanceof Response.Mapped mapped) {
              adopt(mapped.map());
              standalone = false;
            } else {
              markStandalone();
            }
            waiting.clearFailures();
            releaseWaiting();
            finishFetch();
          }

          @Override
          public void failed(KvException failure) {
            if (failure.isUnsupportedOperation()) {
              markStandalone();
            }
            groups.values().forEach(group -> group.waiting.recordFailure(failure));
            if (failure.code() == ErrorCode.DEADLINE_EXCEEDED) {
              waiting.recordFailure(failure);
            } else if (failure.code().isRetryable()
                || UnusableNodeException.hasAlternative(failure)) {
              waiting.failAll(failure);
            } else {
              // If the failure also applies to the waiting calls, they will get it from the node.
              releaseWaiting();
            }
            finishFetch();
          }
        });
  }

  private void markStandalone() {
    recheckLater();
    standalone = table == null;
  }

  private void adopt(ShardMap map) {
    RoutingTable current = table;
    if (current != null && current.isNewerThan(map)) {
      return;
    }
    map.pools().values().stream()
        .filter(pool -> pool.time() != 0)
        .forEach(pool -> stamps.set(pool.time()));
    adoptedNanos = platform.clock().nanos();
    Map<String, Node> reachable = new HashMap<>();
    map.nodes()
        .forEach((name, node) -> {
          Endpoint endpoint = node.endpoints().get(transportName);
          if (endpoint != null) {
            reachable.put(name, nodes.at(endpoint));
          }
        });
    nodes.update(reachable.values());
    table =
        new RoutingTable(
            map,
            reachable,
            number -> groups.computeIfAbsent(number, it -> new ReplicaGroup(it, platform)));
  }

  /** Resumes the calls that can proceed, and schedules another fetch if some are still waiting. */
  private void finishFetch() {
    groups.values().forEach(this::release);
    long pause;
    synchronized (this) {
      boolean hasWaiters =
          waiting.size() > 0
              || !probedReplicas().isEmpty()
              || groups.values().stream().anyMatch(group -> group.waiting.size() > 0);
      fruitlessFetches = hasWaiters || table == null ? fruitlessFetches + 1 : 0;
      pause =
          backoff.pauseNanos(Math.max(1, fruitlessFetches - (table == null ? 0 : QUICK_FETCHES)));
      nextFetchNanos = platform.clock().nanos() + pause;
      fetching = hasWaiters;
      if (!hasWaiters) {
        return;
      }
    }
    fetchAfter(pause);
  }

  private void release(ReplicaGroup group) {
    RoutingTable known = table;
    boolean isReplaced = known != null && !known.groups().containsKey(group.number);
    if (group.waiting.size() > 0
        && (isReplaced || group.leader() != null || group.isLeaderOverdue())) {
      group.waiting.startAll(router);
    }
  }
}
