package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.eventual.RepairState.PeerState;
import dev.quoin.kv.consensus.replica.snapshot.Throttle;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.state.ContentPages;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Schedules anti-entropy, by which each local replica pulls the writes that it is missing from its
 * peers: right after either node was unreachable, and periodically otherwise. Replicas that are in
 * sync exchange only a digest. {@link #tick} must not be called concurrently; the other methods are
 * thread-safe.
 */
public final class Repair {
  /** A difference that persists for this long is not caused by writes in flight. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /**
   * The longest time without a complete session. Under constant writes the digests always differ,
   * so after this time all differences are fetched.
   */
  private static final Duration MAX_UNSYNCED_TIME = Duration.ofMinutes(10);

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

  static long[] sums(EventualReplica replica) {
    ContentPages pages = replica.store().pages();
    long[] sums = pages.sums();
    while (sums == null) {
      pages.computeDigest();
      sums = pages.sums();
    }
    return sums;
  }

  /** Starts computing a replica's digest in the background, unless that is in progress. */
  void startComputingDigest(EventualReplica replica) {
    RepairState state = state(replica.group());
    if (!state.isComputingDigest) {
      state.isComputingDigest = true;
      context
          .diskExecutor()
          .execute(
              () -> {
                try {
                  sums(replica);
                } catch (KvException e) {
                  // The replica is closing, or is damaged, which the next read will report.
                }
                state.isComputingDigest = false;
              });
    }
  }

  /** Discards the state of a removed replica. */
  public void forget(long group) {
    states.remove(group);
  }

  /** Returns the latest hybrid time up to which some peer has all of a local replica's writes. */
  public long sharedUntil(long group) {
    return state(group).peers.values().stream().mapToLong(peer -> peer.sharedUntil).max().orElse(0);
  }

  private RepairState state(long group) {
    return states.computeIfAbsent(group, number -> new RepairState(Math.max(1, clock.nanos())));
  }

  /** Returns whether a local replica may be missing writes, and so should not coordinate. */
  public boolean isBehind(long group) {
    return state(group).behindNanos != 0;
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
        .allMatch(
            id -> {
              PeerState peer = state.peers.get(id);
              return peer != null && peer.syncedNanos != 0 && peer.epoch >= epoch;
            });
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

  /** Records the hybrid time up to which a peer has all of a local replica's writes. */
  void recordPeerProgress(EventualReplica replica, String node, long hybridTime) {
    state(replica.group())
        .peers
        .forEach(
            (id, peer) -> {
              if (node.equals(Members.name(id))) {
                peer.sharedUntil = Math.max(peer.sharedUntil, hybridTime);
              }
            });
  }

  /** Starts the sessions that are due. Should be called on each tick of the node. */
  public void tick(Collection<EventualReplica> replicas) {
    long now = clock.nanos();
    for (EventualReplica replica : replicas) {
      if (replica.isRetired()) {
        continue;
      }
      RepairState state = state(replica.group());
      Members members = replica.configuration().members();
      Set<String> live = new HashSet<>(Set.of(others.self()));
      for (String id : members.all()) {
        if (!id.equals(others.self())) {
          PeerState peer = state.peers.computeIfAbsent(id, unseen -> new PeerState());
          checkPeer(replica, state, id, peer, now);
          if (others.isLive(id)) {
            live.add(id);
          }
        }
      }
      state.peers.keySet().retainAll(members.all());
      updateBehind(state, members, live, now);
      advancePurgeTime(replica, state);
      // Without a live peer, no comparison computes it.
      if (replica.store().takeNeedsDigest()) {
        startComputingDigest(replica);
      }
    }
  }

  private void checkPeer(
      EventualReplica replica, RepairState state, String id, PeerState peer, long now) {
    boolean isLive = others.isLive(id);
    if (isLive && !peer.wasLive) {
      peer.isUrgent = true;
      // Give a returning peer time to announce that it is catching up.
      peer.nextNanos = isBehind(replica.group()) ? now : now + SETTLE_TIME.toNanos() / 2;
    }
    peer.wasLive = isLive;
    if (now - peer.syncedNanos >= MAX_UNSYNCED_TIME.toNanos()) {
      peer.isUrgent = true;
    }
    if (peer.epoch < Math.max(replica.configuration().since(), peer.awaitedEpoch)) {
      // A move waits for a complete session that is newer than the move.
      makeUrgent(peer);
    }
    // Skip a peer that is catching up: it has few writes of its own and will converge soon.
    boolean isUseful = !others.isBehind(id, replica.group()) || isBehind(replica.group());
    if (isLive
        && isUseful
        && !state.isBusy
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
   * synced with all live peers.
   */
  private void updateBehind(RepairState state, Members members, Set<String> live, long now) {
    if (!members.isMajority(live)) {
      state.behindNanos = Math.max(1, now);
    } else if (state.behindNanos != 0) {
      boolean hasSynced = true;
      for (String id : live) {
        PeerState peer = state.peers.get(id);
        if (peer != null && peer.syncedNanos - state.behindNanos <= 0) {
          // A routine session is never complete while this replica has writes that the peer lacks,
          // and the peer does not fetch those from a replica that is behind.
          hasSynced = false;
          makeUrgent(peer);
        }
      }
      state.behindNanos = hasSynced ? 0 : state.behindNanos;
    }
  }

  private static void makeUrgent(PeerState peer) {
    peer.isUrgent = true;
    peer.nextNanos = Math.min(peer.nextNanos, peer.attemptedNanos + RETRY_DELAY.toNanos());
  }

  /**
   * Advances the time before which tombstones may be purged. Every peer must have synced past a
   * tombstone twice, because after the first round a replica may have got the deleted entry back
   * from a peer that did not have the tombstone yet.
   */
  private void advancePurgeTime(EventualReplica replica, RepairState state) {
    long sharedUntil =
        state.peers.values().stream()
            .mapToLong(peer -> peer.sharedUntil)
            .min()
            .orElse(stamps.now());
    if (sharedUntil > state.mark) {
      // A tombstone may arrive late, with a stamp from before the mark.
      replica.allowPurgeBefore(state.lastMark - HybridLogicalClock.at(Stamps.MAX_AGE.toMillis()));
      state.lastMark = state.mark;
      state.mark = stamps.now();
    }
  }
}
