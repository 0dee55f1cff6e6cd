package dev.quoin.kv.cluster.shard.eventual;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The anti-entropy state of one local replica. Non-volatile fields are not thread-safe. */
final class RepairState {
  /** The replica's state with respect to one peer. */
  static final class PeerState {
    /** Whether the peer was live at the last tick. */
    volatile boolean wasLive;

    /** Whether to fetch every differing bucket, not only those unchanged since the last session. */
    boolean isUrgent = true;

    long nextNanos;
    long attemptedNanos;

    /** No session begins before this, however urgent, after a failure or with a full replica. */
    volatile long restsUntilNanos;

    /** The number of consecutive sessions that failed. */
    int failures;

    /** Whether the last session failed because the peer cannot read its data. */
    volatile boolean isUnreadable;

    /** The size of the pages to ask for, which shrinks while they do not fit. */
    int pageBytes = AntiEntropySession.MAX_PAGE_BYTES;

    /** The state after which a session with a full replica can find nothing new, or null. */
    AntiEntropySession.@Nullable Standstill standstill;

    /**
     * Like {@link #syncedNanos}, but also counts sessions in which the local replica was full, and
     * fetched only what it had room for.
     */
    volatile long coveredNanos;

    /** The peer's hybrid time up to which the local replica has applied all of its deletions. */
    volatile long deletedUntil;

    /** Whether the peer lacked writes of its damaged predecessor in the last complete session. */
    volatile boolean wasRefilling;

    /** The number of consecutive sessions in which buckets differed but no write was missing. */
    int fruitlessRounds;

    long @Nullable [] localSums;
    long @Nullable [] remoteSums;

    /** When the last complete session began, or 0 if there was none. */
    volatile long syncedNanos;

    /** The catalog epoch that the peer reported in the last complete session. */
    volatile long epoch;

    /** The peer's hybrid time up to which the local replica has all of its writes. */
    volatile long fetchedUntil;

    /** The minimum epoch in which a move needs a complete session. */
    volatile long awaitedEpoch;

    /** The hybrid time up to which the peer has all of the local replica's writes. */
    volatile long replicatedUntil;

    /** The hybrid time up to which the peer holds no entry that the local replica has deleted. */
    volatile long deletesReplicatedUntil;

    PeerState(long now) {
      this.nextNanos = now;
      this.attemptedNanos = now;
      this.restsUntilNanos = now;
    }
  }

  final Map<String, PeerState> peers = new ConcurrentHashMap<>();

  /** The last time at which the replica may have missed writes, or 0 if it has caught up. */
  volatile long behindNanos;

  volatile boolean isBusy;
  final AtomicLong entries = new AtomicLong();
  final AtomicLong bytes = new AtomicLong();

  /** The bytes fetched since the replica fell behind. */
  final AtomicLong catchUpBytes = new AtomicLong();

  /** Whether the replica was full at the last tick. */
  boolean wasFull;

  RepairState(long now) {
    this.behindNanos = now;
  }
}
