package dev.quoin.kv.cluster.shard.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.cluster.shard.peer.GroupPeers;
import dev.quoin.kv.cluster.shard.peer.LocalShard;
import dev.quoin.kv.cluster.shard.peer.Standing;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the leaders of all groups on a node for linearizable reads, with one request to each
 * peer at a time. Thread-safe and non-blocking.
 *
 * <p>A leader's commit index covers every write that completed before a read began, unless a leader
 * of a later term had been elected by then. That election would have raised the term of a majority.
 * It is therefore enough to ask for the {@link Standing} of the leader and of a majority, in any
 * order, after the read began. With three replicas, this node and one other make that majority, so
 * even a follower needs only one round trip, and no Raft loop takes part.
 *
 * <p>A round asks only as many peers as it needs, those that last responded in time to count. The
 * others are asked once per {@link #tick}, and as soon as a peer fails or disagrees. The reads of
 * one {@link Burst} share their requests.
 */
public final class ReadRounds {
  /** The result of a round in which the replicas disagree, as during an election or a move. */
  static final long UNCONFIRMED = 0;

  /** How long a round waits for a peer. After that time, the client should try another node. */
  static final Duration TIMEOUT = Duration.ofMillis(500);

  /** The confirmation of one group's leader. */
  private static final class Round {
    final long group;
    final Standing own;
    final CompletableFuture<Long> index = new CompletableFuture<>();

    @GuardedBy("this")
    private int missingVotes;

    @GuardedBy("this")
    private int missingResponses;

    @GuardedBy("this")
    private long commitIndex;

    Round(long group, Standing own, int missingVotes, int responses) {
      this.group = group;
      this.own = own;
      this.missingVotes = missingVotes;
      this.missingResponses = responses;
      this.commitIndex = own.commitIndex();
    }

    /** Counts a peer's standing, or its failure to respond. */
    void count(Standing standing, @Nullable Throwable failure) {
      long confirmed;
      synchronized (this) {
        missingResponses--;
        if (own.agreesWith(standing)) {
          missingVotes--;
          commitIndex = Math.max(commitIndex, standing.commitIndex());
        }
        confirmed = missingVotes <= 0 ? commitIndex : UNCONFIRMED;
        if (confirmed == UNCONFIRMED && missingResponses > 0) {
          return;
        }
      }
      // A follower whose leader is silent would wait just as long in a Raft round.
      if (confirmed == UNCONFIRMED && failure != null && own.commitIndex() == 0) {
        index.completeExceptionally(failure);
      } else {
        index.complete(confirmed);
      }
    }
  }

  /** The rounds that need one peer. A request counts only for those that began before it. */
  private final class Peer {
    final String node;
    final SerialTask sender = new SerialTask(this::send);

    @GuardedBy("this")
    private List<Round> waiting = new ArrayList<>();

    @GuardedBy("this")
    private boolean isInFlight;

    @GuardedBy("this")
    private boolean isWanted = true;

    /**
     * When this peer last responded to a leader's unfinished round, as a value of {@link #votes}.
     */
    volatile long lastVote;

    Peer(String node) {
      this.node = node;
    }

    /** Queues a round. Unless {@code isPreferred}, it is sent only along with another. */
    synchronized void add(Round round, boolean isPreferred) {
      waiting.add(round);
      isWanted |= isPreferred;
    }

    synchronized void markWanted() {
      isWanted = true;
    }

    private synchronized List<Round> take() {
      List<Round> rounds = waiting;
      waiting = new ArrayList<>();
      // The other follower may have confirmed a round in the meantime.
      rounds.removeIf(round -> round.index.isDone());
      return rounds;
    }

    private void send() {
      List<Round> rounds;
      synchronized (this) {
        if (isInFlight || !isWanted || waiting.isEmpty()) {
          return;
        }
        rounds = take();
        if (rounds.isEmpty()) {
          return;
        }
        isInFlight = true;
        isWanted = false;
      }
      List<Long> groups = new ArrayList<>(rounds.size());
      rounds.forEach(round -> groups.add(round.group));
      var _ =
          calls
              .standings(node, groups, clock.nanos() + TIMEOUT.toNanos())
              .whenComplete(
                  (standings, failure) -> Burst.run(() -> ended(rounds, standings, failure)));
    }

    private void ended(
        List<Round> rounds, @Nullable List<Standing> standings, @Nullable Throwable failure) {
      synchronized (this) {
        isInFlight = false;
        if (standings == null) {
          // The waiting rounds would otherwise wait for a second timeout.
          rounds.addAll(take());
        }
      }
      for (int i = 0; i < rounds.size(); i++) {
        Round round = rounds.get(i);
        Standing standing = standings == null ? Standing.NONE : standings.get(i);
        if (round.index.isDone()) {
          continue;
        } else if (!round.own.agreesWith(standing)) {
          peers.values().forEach(Peer::markWanted);
        } else if (round.own.commitIndex() > 0) {
          // Only a leader's rounds compare the peers.
          lastVote = votes.incrementAndGet();
        }
        round.count(standing, failure);
      }
      Burst.atEnd(sendAll);
    }
  }

  private final GroupPeers calls;
  private final Clock clock;
  private final Map<String, Peer> peers = new ConcurrentSkipListMap<>();

  @SuppressWarnings("UnnecessaryLambda") // A burst recognizes a wake-up by its identity.
  private final Runnable sendAll = () -> peers.values().forEach(peer -> peer.sender.run());

  private final AtomicLong votes = new AtomicLong();

  public ReadRounds(GroupPeers calls, Clock clock) {
    this.calls = calls;
    this.clock = clock;
  }

  /** Asks all peers, in case a preferred one has become slow. Call it on each tick of the node. */
  public void tick() {
    peers.values().forEach(Peer::markWanted);
    sendAll.run();
  }

  /**
   * Returns a read index as described in {@link LocalShard#readIndex}, or {@link #UNCONFIRMED}.
   * Fails as NOT_APPLIED if the leader does not respond.
   */
  CompletableFuture<Long> confirm(GroupMember member) {
    GroupMember.Voters voters = member.currentVoters();
    Standing own = member.standing();
    NodeId leader = member.leader();
    boolean leads = member.self().equals(leader);
    if (leader == null
        || own.membershipIndex() != voters.index()
        || (leads && own.commitIndex() == 0)) {
      return CompletableFuture.completedFuture(UNCONFIRMED);
    }
    int missingVotes = voters.majority() - 1;
    List<String> nodes = leads || missingVotes > 1 ? voters.otherNodes() : List.of(leader.name());
    if (nodes.isEmpty()) {
      return CompletableFuture.completedFuture(missingVotes == 0 ? own.commitIndex() : UNCONFIRMED);
    }
    Round round = new Round(member.id(), own, missingVotes, nodes.size());
    List<Peer> asked = new ArrayList<>(nodes.size());
    nodes.forEach(node -> asked.add(peers.computeIfAbsent(node, Peer::new)));
    asked.sort(Comparator.comparingLong(peer -> -peer.lastVote));
    for (int i = 0; i < asked.size(); i++) {
      // A follower also needs its leader, whichever voter that is.
      asked.get(i).add(round, !leads || i < missingVotes);
    }
    Burst.atEnd(sendAll);
    return round.index;
  }
}
