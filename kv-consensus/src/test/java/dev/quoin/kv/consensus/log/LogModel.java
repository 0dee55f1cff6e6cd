package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** What the groups of a node must show, told without a log; and what is done to them at random. */
final class LogModel {
  /** A step of a history: done to the model when it was drawn, and to a log when it is told to. */
  interface Step {
    void on(SharedLog log);
  }

  private static final int GROUPS = 4;

  /** Writes at first and then no more: what it has stands at the beginning of the log. */
  private static final long QUIET = 4;

  private final Map<Long, LogWorld.Seen> groups = new TreeMap<>();
  private int drawn;
  private int number;

  LogModel(Map<Long, LogWorld.Seen> seen) {
    groups.putAll(seen);
  }

  Map<Long, LogWorld.Seen> seen() {
    return new TreeMap<>(groups);
  }

  /** Draws a step that changes something, or perhaps nothing. */
  Step draw(SplittableRandom random) {
    drawn++;
    long group = 1L + random.nextInt(drawn < 30 ? GROUPS : GROUPS - 1);
    LogWorld.Seen seen = groups.getOrDefault(group, new LogWorld.Seen(GroupState.EMPTY, List.of()));
    GroupState state = seen.state();
    long last = lastOf(seen);
    int dice = random.nextInt(100);
    if (dice < 62) {
      return append(group, seen, last + 1, random);
    } else if (dice < 69) {
      return term(group, seen, random);
    } else if (dice < 76 && last > state.snapshot().index()) {
      long from = state.snapshot().index() + 1 + random.nextLong(last - state.snapshot().index());
      put(group, state, seen.entries().stream().filter(entry -> entry.index() < from).toList());
      return log -> log.group(group).truncateFrom(from);
    } else if (dice < 85) {
      return mark(group, seen, random);
    } else if (dice < 96) {
      long applied = Math.max(0, last + 3 - random.nextInt(12));
      if (applied > state.applied()) {
        put(group, state.withApplied(applied), seen.entries());
      }
      return log -> log.group(group).appliedDurably(applied);
    } else if (dice < 97 && group != QUIET) {
      groups.remove(group);
      return log -> log.forget(group);
    }
    Bytes who = bytes(random, 1 + random.nextInt(20));
    put(group, state.withIdentity(who).withMembers(state.members()), seen.entries());
    return log -> log.group(group).saveIdentity(who);
  }

  private Step append(long group, LogWorld.Seen seen, long index, SplittableRandom random) {
    int term = seen.state().term();
    int kind = random.nextInt(256);
    Bytes data = bytes(random, random.nextInt(10) == 0 ? 3000 : random.nextInt(300));
    List<LoggedEntry> entries = new ArrayList<>(seen.entries());
    entries.add(new LoggedEntry(index, term, kind, data));
    put(group, seen.state(), entries);
    return log -> log.group(group).append(index, term, kind, data);
  }

  private Step term(long group, LogWorld.Seen seen, SplittableRandom random) {
    Bytes vote = random.nextBoolean() ? bytes(random, 5) : null;
    boolean votes = seen.state().vote() == null && seen.state().term() > 0 && random.nextBoolean();
    int term = seen.state().term() + (votes ? 0 : 1 + random.nextInt(3));
    put(group, seen.state().withTerm(term, vote), seen.entries());
    return log -> log.group(group).saveTerm(term, vote);
  }

  private Step mark(long group, LogWorld.Seen seen, SplittableRandom random) {
    GroupState state = seen.state();
    long index = state.snapshot().index() + 1 + random.nextInt(8);
    LoggedEntry there =
        seen.entries().stream().filter(entry -> entry.index() == index).findAny().orElse(null);
    boolean foreign = there == null || random.nextInt(4) == 0;
    int term = there == null ? state.term() : there.term() + (foreign ? 1 : 0);
    SnapshotMetadata mark =
        new SnapshotMetadata(index, term, bytes(random, 9), List.of(bytes(random, 4)));
    put(
        group,
        state.withSnapshotMetadata(mark, foreign ? index : state.discarded()),
        seen.entries());
    return log -> log.group(group).saveSnapshotMetadata(mark);
  }

  private void put(long group, GroupState state, List<LoggedEntry> entries) {
    long base = Math.max(state.discarded(), Math.min(state.snapshot().index(), state.applied()));
    LogWorld.Seen next =
        new LogWorld.Seen(state, entries.stream().filter(entry -> entry.index() > base).toList());
    if (next.equals(new LogWorld.Seen(GroupState.EMPTY, List.of()))) {
      groups.remove(group);
    } else {
      groups.put(group, next);
    }
  }

  private static long lastOf(LogWorld.Seen seen) {
    int size = seen.entries().size();
    return size == 0 ? seen.state().snapshot().index() : seen.entries().get(size - 1).index();
  }

  private Bytes bytes(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    if (length >= 4) {
      ByteBuffer.wrap(bytes).putInt(number++);
    }
    return Bytes.copyOf(bytes);
  }
}
