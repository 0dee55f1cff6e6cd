package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.eventual.RepairState.PeerState;
import dev.quoin.kv.cluster.shard.snapshot.Throttle;
import dev.quoin.kv.cluster.shard.state.ContentPages;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Schedules anti-entropy, by which each local replica pulls the writes that it is missing from its
 * peers: right after either node was unreachable, and periodically otherwise. Replicas that are in
 * sync exchange only a digest. {@link #tick} must not be called concurrently; the other methods are
 * thread-safe.
 */
public final class Repair {
  /** A difference that persists for this long is not caused by writes in flight. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /** How long a peer that is catching up is left to converge before it is asked all the same. */
  private static final Duration MAX_SKIPPED_TIME = Duration.ofSeconds(30);

  /** The delay before an urgent session that failed is retried. */
  static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private static final int MAX_SESSIONS = 2;

  /**
   * Anti-entropy statistics of one or more replicas.
   *
   * @param comparedNanos when the replica was last in sync with all live peers, or 0 if never; for
   *     several replicas, the earliest such time
   * @param entries the number of writes fetched
   * @param bytes the bytes transferred
   */
  public record Totals(long comparedNanos, long entries, long bytes) {
    /** The totals of no replicas; the identity of {@link #plus}. */
    public static final Totals NONE = new Totals(Long.MAX_VALUE, 0, 0);

    public Totals plus(Totals other) {
      return new Totals(
          Math.min(comparedNanos, other.comparedNanos),
          entries + other.entries,
          bytes + other.bytes);
    }
  }

  private final PeerDirectory others;
  private final Stamps stamps;
  private final Clock clock;
  private final AntiEntropySession.Context context;
  private final Map<Long, RepairState> states = new ConcurrentHashMap<>();
  private final Set<PeerState> busy = ConcurrentHashMap.newKeySet();

  /** Starts serving other replicas. Blocking disk work runs on {@code diskExecutor}. */
  public Repair(
      EventualCalls calls,
      PeerDirectory others,
      Stamps stamps,
      Platform platform,
      Throttle throttle,
      Executor diskExecutor,
      RepairListener listener) {
    this.others = others;
    this.stamps = stamps;
    this.clock = platform.clock();
    this.context =
        new AntiEntropySession.Context(
            calls, stamps, platform, throttle, diskExecutor, listener, busy);
    calls.serve(this, stamps);
  }

  /** Reads a replica's cells, and records the damage that keeps it from doing so. */
  static <T> T read(EventualReplica replica, Function<ContentPages, T> reader) {
    try {
      return reader.apply(replica.store().pages());
    } catch (KvException e) {
      replica.record(e);
      throw e;
    }
  }

  /** Returns a replica's digest. Throws its damage or UNAVAILABLE if the digest is incomplete. */
  static long[] sums(EventualReplica replica) {
    long[] sums = replica.store().pages().sums();
    if (sums != null) {
      return sums;
    }
    KvException damage = replica.damage();
    throw damage != null ? damage : lacksDigest(replica);
  }

  static KvException lacksDigest(EventualReplica replica) {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "the digest of group " + replica.group() + " is still being computed");
  }

  /** Discards the state of a removed replica. */
  public void forget(long group) {
    states.remove(group);
  }

  /** Returns the latest hybrid time up to which some peer has all of a local replica's writes. */
  public long replicatedUntil(long group) {
    return state(group).peers.values().stream()
        .mapToLong(peer -> peer.replicatedUntil)
        .max()
        .orElse(0);
  }

  private RepairState state(long group) {
    return states.computeIfAbsent(group, number -> new RepairState(Math.max(1, clock.nanos())));
  }

  /** Returns whether a local replica may be missing writes, and so should not coordinate. */
  public boolean isBehind(long group) {
    return state(group).behindNanos != 0;
  }

  /** Returns the bytes that a local replica has fetched since it fell behind, or 0. */
  public long catchUpBytes(long group) {
    return isBehind(group) ? state(group).catchUpBytes.get() : 0;
  }

  /** Returns the statistics of a local replica. */
  public Totals totals(long group) {
    RepairState state = state(group);
    Collection<PeerState> peers = state.peers.values();
    boolean isAlone = peers.stream().noneMatch(peer -> peer.wasLive);
    long compared =
        peers.stream()
            .filter(peer -> peer.wasLive || isAlone)
            .mapToLong(peer -> peer.syncedNanos)
            .min()
            .orElse(0);
    return new Totals(compared, state.entries.get(), state.bytes.get());
  }

  /**
   * Returns whether a local replica has completed a session with each of the given peers since that
   * peer reached a catalog epoch.
   */
  public boolean hasSynced(long group, Collection<String> ids, long epoch) {
    RepairState state = state(group);
    return ids.stream()
        .allMatch(id -> {
          PeerState peer = state.peers.get(id);
          return peer != null && peer.syncedNanos != 0 && peer.epoch >= epoch;
        });
  }

  /**
   * Returns the hybrid time up to which a local replica has fetched every write from a majority, or
   * 0. It lacks no earlier write that was acknowledged as a strong one.
   */
  long completeUntil(EventualReplica replica) {
    Members members = replica.configuration().members();
    Set<String> sources = new HashSet<>(Set.of(others.self()));
    Map<String, Long> fetched = new HashMap<>();
    state(replica.group())
        .peers
        .forEach((id, peer) -> fetched.put(id, peer.wasRefilling ? 0 : peer.fetchedUntil));
    long until = Long.MAX_VALUE;
    while (!members.isMajority(sources) && !fetched.isEmpty()) {
      String latest = Collections.max(fetched.entrySet(), Map.Entry.comparingByValue()).getKey();
      until = fetched.getOrDefault(latest, 0L);
      fetched.remove(latest);
      sources.add(latest);
    }
    // A write that was stamped before a session may reach the peer only after it.
    long inFlight = HybridLogicalClock.at(stamps.timing().maxAge().toMillis());
    return members.isMajority(sources) && !replica.isRefilling()
        ? Math.max(0, until - inFlight)
        : 0;
  }

  /**
   * Returns false if a peer was being rebuilt during the last complete session with it. It may then
   * have lacked writes that it had acknowledged, so a move cannot count that session.
   */
  public boolean wasWhole(long group, String id) {
    PeerState peer = state(group).peers.get(id);
    return peer != null && !peer.wasRefilling;
  }

  /**
   * Makes the sessions with a peer urgent until {@link #hasSynced} holds for an epoch. Under
   * constant writes, routine sessions are rarely complete.
   */
  public void prioritize(long group, String id, long epoch) {
    RepairState state = states.get(group);
    PeerState peer = state == null ? null : state.peers.get(id);
    if (peer != null) {
      peer.awaitedEpoch = epoch;
    }
  }

  /** Records how much of a local replica's writes a peer has. */
  void recordPeerProgress(EventualReplica replica, String node, EventualCalls.Progress progress) {
    if (progress.deletedUntil() > stamps.now()) {
      // The peer echoes times of this node's clock. One in the future dates from before a restart
      // with a clock that was set back, and would confirm writes that the peer has never seen.
      return;
    }
    state(replica.group())
        .peers
        .forEach((id, peer) -> {
          if (node.equals(Members.name(id))) {
            peer.replicatedUntil = Math.max(peer.replicatedUntil, progress.fetchedUntil());
            peer.deletesReplicatedUntil =
                Math.max(peer.deletesReplicatedUntil, progress.deletedUntil());
            replica.unreplicated().synced(progress.fetchedUntil());
          }
        });
  }

  /** Starts the sessions that are due. Should be called on each tick of the node. */
  public void tick(Collection<EventualReplica> replicas) {
    long now = clock.nanos();
    for (EventualReplica replica : replicas) {
      if (replica.isRetired() || replica.isObsolete()) {
        continue;
      }
      RepairState state = state(replica.group());
      Members members = replica.configuration().members();
      boolean isFull = replica.isFull();
      if (state.wasFull && !isFull) {
        state.behindNanos = Math.max(1, now);
        state.peers.values().forEach(peer -> peer.restsUntilNanos = now);
      }
      state.wasFull = isFull;
      Set<String> live = new HashSet<>(Set.of(others.self()));
      for (String id : members.all()) {
        if (!id.equals(others.self())) {
          PeerState peer = state.peers.computeIfAbsent(id, unseen -> new PeerState(now));
          checkPeer(replica, state, id, peer, now);
          if (others.isLive(id)) {
            live.add(id);
          }
        }
      }
      state.peers.keySet().retainAll(members.all());
      updateBehind(replica.group(), state, members, live, now);
      replica
          .horizon()
          .confirm(
              state.peers.values().stream()
                  .mapToLong(peer -> peer.deletesReplicatedUntil)
                  .min()
                  .orElse(stamps.now()),
              () -> others.mayAwaitHandoff(replica.group()));
    }
  }

  private void checkPeer(
      EventualReplica replica, RepairState state, String id, PeerState peer, long now) {
    boolean isLive = others.isLive(id);
    if (isLive && !peer.wasLive) {
      peer.isUrgent = true;
      peer.restsUntilNanos = now;
      // Give a returning peer time to announce that it is catching up.
      peer.nextNanos = isBehind(replica.group()) ? now : now + SETTLE_TIME.toNanos() / 2;
    }
    peer.wasLive = isLive;
    if (now - peer.syncedNanos >= stamps.timing().maxUnsynced().toNanos()) {
      peer.isUrgent = true;
    }
    if (peer.epoch < Math.max(replica.configuration().since(), peer.awaitedEpoch)) {
      // A move waits for a complete session that is newer than the move.
      makeUrgent(peer);
    }
    // Skip a peer that is catching up: it has few writes of its own and will converge soon.
    ReplicaHealth health = others.health(id, replica.group());
    boolean isUseful =
        health == ReplicaHealth.HEALTHY
            || health == ReplicaHealth.FULL
            || isBehind(replica.group())
            || replica.isRefilling()
            || now - peer.attemptedNanos >= MAX_SKIPPED_TIME.toNanos();
    if (replica.isRefilling() && peer.syncedNanos == 0) {
      makeUrgent(peer);
    }
    if (isLive
        && isUseful
        && !state.isBusy
        && !replica.isParked()
        && (replica.store().pages().hasDigest() || replica.damage() != null)
        && now - peer.restsUntilNanos >= 0
        && now - peer.nextNanos >= 0
        && busy.size() < MAX_SESSIONS) {
      // Sync with one peer at a time, so that no write is fetched twice.
      state.isBusy = true;
      peer.attemptedNanos = now;
      busy.add(peer);
      new AntiEntropySession(context, replica, state, id, peer).begin();
    }
  }

  /**
   * Marks a replica as behind while it cannot reach a majority, and clears the mark once it has
   * fetched what it has room for from all live peers that can supply it.
   */
  private void updateBehind(
      long group, RepairState state, Members members, Set<String> live, long now) {
    if (!members.isMajority(live)) {
      state.behindNanos = Math.max(1, now);
    } else if (state.behindNanos != 0) {
      boolean hasSynced = true;
      for (String id : live) {
        PeerState peer = state.peers.get(id);
        ReplicaHealth health = others.health(id, group);
        if (peer == null
            || peer.isUnreadable
            || health == ReplicaHealth.DAMAGED
            || health == ReplicaHealth.STALLED) {
          continue;
        }
        if ((state.wasFull ? peer.coveredNanos : peer.syncedNanos) - state.behindNanos <= 0) {
          // A routine session is never complete while this replica has writes that the peer lacks,
          // and the peer does not fetch those from a replica that is behind.
          hasSynced = false;
          makeUrgent(peer);
        }
      }
      if (hasSynced) {
        state.behindNanos = 0;
        state.catchUpBytes.set(0);
      }
    }
  }

  private static void makeUrgent(PeerState peer) {
    peer.isUrgent = true;
    peer.nextNanos = Math.min(peer.nextNanos, peer.attemptedNanos + RETRY_DELAY.toNanos());
  }
}
