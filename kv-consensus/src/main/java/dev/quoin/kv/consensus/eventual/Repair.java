package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.eventual.RepairState.Pair;
import dev.quoin.kv.consensus.replica.snapshot.Throttle;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.state.ContentDigest;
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
 * Finds out what the replicas of this node lack of what others have, and fetches it: at once where
 * a node was away, or this one was, and now and then from everybody. Next to nothing is sent where
 * nothing differs. Each node looks after itself. {@link #tick} is for one thread, the rest for any.
 */
public final class Repair {
  /** After this, what still differs does so for another reason than that it is on its way. */
  static final Duration SETTLING = Duration.ofSeconds(2);

  /**
   * Where writes never pause, something always differs: after this it is gone through all the same.
   */
  private static final Duration LONGEST = Duration.ofMinutes(10);

  /** After this, what has failed or must be had is tried again. */
  static final Duration PAUSE = Duration.ofMillis(200);

  private static final int MAX_AT_ONCE = 2;

  /**
   * What comparisons have come to.
   *
   * @param comparedNanos when the replica was last found to have what all others have that are
   *     there; of several replicas the first such time; 0 if never
   * @param entries how many writes were had from others
   * @param bytes what was sent for them
   */
  public record Totals(long comparedNanos, long entries, long bytes) {
    /** Of no replica. */
    public static final Totals NONE = new Totals(Long.MAX_VALUE, 0, 0);

    /** Returns what both come to. */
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
  private final AntiEntropySession.Tools tools;
  private final Map<Long, RepairState> standings = new ConcurrentHashMap<>();
  private final Set<Pair> busy = ConcurrentHashMap.newKeySet();

  /**
   * Makes what has yet to look for the first time.
   *
   * @param working runs what may block on the disk
   */
  public Repair(
      EventualCalls calls,
      PeerDirectory others,
      Stamps stamps,
      Platform platform,
      Throttle throttle,
      Executor working,
      RepairListener listener) {
    this.others = others;
    this.stamps = stamps;
    this.clock = platform.clock();
    this.tools =
        new AntiEntropySession.Tools(calls, stamps, platform, throttle, working, listener, busy);
    calls.serve(this, stamps);
  }

  static long[] sums(EventualReplica replica) {
    ContentPages pages = replica.store().pages();
    long[] sums = pages.sums();
    while (sums == null) {
      pages.sumUp();
      sums = pages.sums();
    }
    return sums;
  }

  static long total(long[] sums) {
    return ContentDigest.total(sums);
  }

  /** Has everything added up that a replica had when it was opened. */
  void sumUp(EventualReplica replica) {
    RepairState standing = standing(replica.group());
    if (!standing.isAddingUp) {
      standing.isAddingUp = true;
      tools
          .working()
          .execute(
              () -> {
                try {
                  sums(replica);
                } catch (KvException e) {
                  // It is being closed, or will be found damaged by whoever reads it.
                }
                standing.isAddingUp = false;
              });
    }
  }

  /** Forgets how a replica stood that is not here any more. */
  public void forget(long group) {
    standings.remove(group);
  }

  /** Returns up to which hybrid time others have heard of everything that a replica had. */
  public long told(long group) {
    return standing(group).pairs.values().stream().mapToLong(pair -> pair.told).max().orElse(0);
  }

  private RepairState standing(long group) {
    return standings.computeIfAbsent(group, number -> new RepairState(Math.max(1, clock.nanos())));
  }

  /** Returns whether a replica may lack writes, so that others should coordinate. */
  public boolean isBehind(long group) {
    return standing(group).behindNanos != 0;
  }

  /** Returns what the comparisons of a replica have come to. */
  public Totals totals(long group) {
    RepairState standing = standing(group);
    Collection<Pair> pairs = standing.pairs.values();
    boolean isAlone = pairs.stream().noneMatch(pair -> pair.wasThere);
    long compared =
        pairs.stream()
            .filter(pair -> pair.wasThere || isAlone)
            .mapToLong(pair -> pair.heardNanos)
            .min()
            .orElse(0);
    return new Totals(compared, standing.entries.get(), standing.bytes.get());
  }

  /**
   * Returns whether a replica has heard of everything that some others had, when they knew an epoch
   * of the catalog already.
   */
  public boolean hasHeard(long group, Collection<String> ids, long epoch) {
    RepairState standing = standing(group);
    return ids.stream()
        .allMatch(
            id -> {
              Pair pair = standing.pairs.get(id);
              return pair != null && pair.heardNanos != 0 && pair.epoch >= epoch;
            });
  }

  /**
   * Makes comparisons with another node urgent until {@link #hasHeard} holds for an epoch. Under
   * constant writes the routine ones are rarely complete.
   */
  public void hurry(long group, String id, long epoch) {
    RepairState standing = standings.get(group);
    Pair pair = standing == null ? null : standing.pairs.get(id);
    if (pair != null) {
      pair.awaitedEpoch = epoch;
    }
  }

  /** Takes note up to when another node has heard of everything here. */
  void heard(EventualReplica replica, String node, long hybridTime) {
    standing(replica.group())
        .pairs
        .forEach(
            (id, pair) -> {
              if (node.equals(Members.name(id))) {
                pair.told = Math.max(pair.told, hybridTime);
              }
            });
  }

  /** Begins what is due. Call it every 10 to 50 ms. */
  public void tick(Collection<EventualReplica> replicas) {
    long now = clock.nanos();
    for (EventualReplica replica : replicas) {
      if (replica.isRetired()) {
        continue;
      }
      RepairState standing = standing(replica.group());
      Members members = replica.configuration().members();
      Set<String> there = new HashSet<>(Set.of(others.self()));
      for (String id : members.all()) {
        if (!id.equals(others.self())) {
          Pair pair = standing.pairs.computeIfAbsent(id, unseen -> new Pair());
          look(replica, standing, id, pair, now);
          if (others.isThere(id)) {
            there.add(id);
          }
        }
      }
      standing.pairs.keySet().retainAll(members.all());
      judge(standing, members, there, now);
      remember(replica, standing);
    }
  }

  private void look(EventualReplica replica, RepairState standing, String id, Pair pair, long now) {
    boolean isThere = others.isThere(id);
    if (isThere && !pair.wasThere) {
      pair.isUrgent = true;
      // Who is back says only after a moment that he has to catch up.
      pair.nextNanos = isBehind(replica.group()) ? now : now + SETTLING.toNanos() / 2;
    }
    pair.wasThere = isThere;
    if (now - pair.heardNanos >= LONGEST.toNanos()) {
      pair.isUrgent = true;
    }
    if (pair.epoch < Math.max(replica.configuration().since(), pair.awaitedEpoch)) {
      // A move waits until all that are concerned have heard of each other since it began.
      pair.isUrgent = true;
      pair.nextNanos = Math.min(pair.nextNanos, pair.triedNanos + PAUSE.toNanos());
    }
    // Whoever catches up has little of his own, and will be like the others soon.
    boolean isWorthIt = !others.isBehind(id, replica.group()) || isBehind(replica.group());
    if (isThere
        && isWorthIt
        && !standing.isBusy
        && now - pair.nextNanos >= 0
        && busy.size() < MAX_AT_ONCE) {
      // From one after the other, so that nothing comes twice.
      standing.isBusy = true;
      pair.triedNanos = now;
      busy.add(pair);
      new AntiEntropySession(tools, replica, standing, id, pair).begin();
    }
  }

  /** Who had no majority may have missed what the others did. */
  private void judge(RepairState standing, Members members, Set<String> there, long now) {
    if (!members.isMajority(there)) {
      standing.behindNanos = Math.max(1, now);
    } else if (standing.behindNanos != 0
        && there.stream()
            .filter(id -> !id.equals(others.self()))
            .map(standing.pairs::get)
            .allMatch(pair -> pair.heardNanos - standing.behindNanos > 0)) {
      standing.behindNanos = 0;
    }
  }

  /**
   * Removals are forgotten that all have heard of twice: after the first time one of them may have
   * got the entry back from another one that had not heard yet.
   */
  private void remember(EventualReplica replica, RepairState standing) {
    long told =
        standing.pairs.values().stream().mapToLong(pair -> pair.told).min().orElse(stamps.now());
    if (told > standing.mark) {
      // A removal may arrive with a stamp from before the mark.
      replica.know(standing.lastMark - HybridLogicalClock.at(Stamps.MAX_AGE.toMillis()));
      standing.lastMark = standing.mark;
      standing.mark = stamps.now();
    }
  }
}
