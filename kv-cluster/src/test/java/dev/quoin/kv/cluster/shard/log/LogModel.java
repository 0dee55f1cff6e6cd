package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** An in-memory model of a shared log, and a generator of random operations on it. */
final class LogModel {
  /** An operation that is already applied to the model, and that the test applies to a log. */
  interface Step {
    void on(SharedLog log);
  }

  private static final int GROUPS = 4;

  /** A group that stops writing early, so that its records stay at the start of the log. */
  private static final long QUIET = 4;

  private final Map<Long, TestLog.Contents> groups = new TreeMap<>();
  private int drawn;
  private int number;

  LogModel(Map<Long, TestLog.Contents> contents) {
    groups.putAll(contents);
  }

  Map<Long, TestLog.Contents> contents() {
    return new TreeMap<>(groups);
  }

  /** Applies a random operation, which may have no effect, to the model and returns it. */
  Step draw(SplittableRandom random) {
    drawn++;
    long group = 1L + random.nextInt(drawn < 30 ? GROUPS : GROUPS - 1);
    TestLog.Contents contents =
        groups.getOrDefault(group, new TestLog.Contents(GroupState.EMPTY, List.of()));
    GroupState state = contents.state();
    long last = lastOf(contents);
    int dice = random.nextInt(100);
    if (dice < 62) {
      return append(group, contents, last + 1, random);
    } else if (dice < 69) {
      return term(group, contents, random);
    } else if (dice < 76 && last > state.snapshot().index()) {
      long from = state.snapshot().index() + 1 + random.nextLong(last - state.snapshot().index());
      put(group, state, contents.entries().stream().filter(entry -> entry.index() < from).toList());
      return log -> log.group(group).truncateFrom(from);
    } else if (dice < 85) {
      return snapshot(group, contents, random);
    } else if (dice < 96) {
      long applied = Math.max(0, last + 3 - random.nextInt(12));
      if (applied > state.applied()) {
        put(group, state.withApplied(applied), contents.entries());
      }
      return log -> log.group(group).appliedDurably(applied);
    } else if (dice < 97 && group != QUIET) {
      groups.remove(group);
      return log -> log.forget(group);
    }
    Bytes identity = bytes(random, 1 + random.nextInt(20));
    put(group, state.withIdentity(identity).withMembers(state.members()), contents.entries());
    return log -> log.group(group).saveIdentity(identity);
  }

  private Step append(long group, TestLog.Contents contents, long index, SplittableRandom random) {
    int term = contents.state().term();
    int kind = random.nextInt(256);
    Bytes data = bytes(random, random.nextInt(10) == 0 ? 3000 : random.nextInt(300));
    List<LoggedEntry> entries = new ArrayList<>(contents.entries());
    entries.add(new LoggedEntry(index, term, kind, data));
    put(group, contents.state(), entries);
    return log -> log.group(group).append(index, term, kind, data);
  }

  private Step term(long group, TestLog.Contents contents, SplittableRandom random) {
    Bytes vote = random.nextBoolean() ? bytes(random, 5) : null;
    boolean votes =
        contents.state().vote() == null && contents.state().term() > 0 && random.nextBoolean();
    int term = contents.state().term() + (votes ? 0 : 1 + random.nextInt(3));
    put(group, contents.state().withTerm(term, vote), contents.entries());
    return log -> log.group(group).saveTerm(term, vote);
  }

  private Step snapshot(long group, TestLog.Contents contents, SplittableRandom random) {
    GroupState state = contents.state();
    long index = state.snapshot().index() + 1 + random.nextInt(8);
    LoggedEntry existing =
        contents.entries().stream().filter(entry -> entry.index() == index).findAny().orElse(null);
    boolean foreign = existing == null || random.nextInt(4) == 0;
    int term = existing == null ? state.term() : existing.term() + (foreign ? 1 : 0);
    SnapshotMetadata snapshot =
        new SnapshotMetadata(index, term, bytes(random, 9), List.of(bytes(random, 4)));
    put(
        group,
        state.withSnapshotMetadata(snapshot, foreign ? index : state.discarded()),
        contents.entries());
    return log -> log.group(group).saveSnapshotMetadata(snapshot);
  }

  private void put(long group, GroupState state, List<LoggedEntry> entries) {
    long base = Math.max(state.discarded(), Math.min(state.snapshot().index(), state.applied()));
    TestLog.Contents next =
        new TestLog.Contents(
            state, entries.stream().filter(entry -> entry.index() > base).toList());
    if (next.equals(new TestLog.Contents(GroupState.EMPTY, List.of()))) {
      groups.remove(group);
    } else {
      groups.put(group, next);
    }
  }

  private static long lastOf(TestLog.Contents contents) {
    int size = contents.entries().size();
    return size == 0
        ? contents.state().snapshot().index()
        : contents.entries().get(size - 1).index();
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
