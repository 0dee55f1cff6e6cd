package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Divides a Redis client's pipelined commands into chunks. The caller executes one chunk after
 * another, each at one instant, so the commands take effect in order. Not thread-safe.
 *
 * <p>Commands form one chunk if that takes fewer rounds of replication than running them in turn. A
 * transaction across shards takes a round for each shard and one more. If it has a {@linkplain
 * BusyKeys busy key}, it also waits for those of the other pipelines, whereas single commands share
 * their rounds. So a few busy keys run alone, between chunks of the other commands.
 *
 * <p>The commands are planned one window at a time. After a chunk that is not applied, the window
 * is half of that chunk, so a command that is to blame soon fails alone. The window grows with each
 * command that ends, and more slowly after each failed attempt.
 */
public final class Chunks {
  /** The cost of a round that writes a log entry. A read costs 1. */
  private static final int ROUND = 2;

  /** The first window of rewrites on a standalone node, where any key may turn out to be busy. */
  private static final int FIRST_REWRITES = 128;

  /** How a command uses its key. */
  public enum Access {
    READ,
    /** A write that does not conflict with others. */
    WRITE,
    /** A write that depends on an earlier read, and is not applied if the key has changed. */
    REWRITE
  }

  /** A command on one key. */
  public record Command(Bytes key, Access access) {}

  /** A range of the commands, and the cost of executing it as one chunk. */
  private record Span(int from, int to, double cost, boolean isBusy) {}

  private final List<Command> commands;
  private final long[] shards;
  private final BusyKeys.Use use;

  /** The chunks of the current window that have not ended. */
  private final Deque<Span> planned = new ArrayDeque<>();

  private int start;

  /** The number of commands to plan next. */
  private double window;

  /** At how many positions a chunk has failed since one of several runs was applied. */
  private int failures;

  private int lastFailure = -1;

  /**
   * Begins a pipeline of at least one command.
   *
   * @param map the cluster's map, or null on a standalone node. There, conflicts are too brief to
   *     foresee, so no key counts as busy.
   */
  public Chunks(List<Command> commands, String keyspace, @Nullable ShardMap map, BusyKeys busy) {
    this.commands = commands;
    this.shards = new long[commands.size()];
    KeyspaceRoute route = map == null ? null : map.keyspaces().get(keyspace);
    List<Bytes> written = new ArrayList<>();
    for (int i = 0; map != null && route != null && i < shards.length; i++) {
      Command command = commands.get(i);
      shards[i] = map.shard(route, command.key).group();
      if (command.access != Access.READ) {
        written.add(command.key);
      }
    }
    use = busy.begin(written);
    window = commands.size();
    for (Command command : commands) {
      // Pipelines that rewrite the same keys get past each other only in short chunks.
      if (command.access == Access.REWRITE && map == null) {
        window = FIRST_REWRITES;
      } else if (command.access == Access.REWRITE && use.isBusy(command.key)) {
        window = Math.ceilDiv(commands.size(), use.contenders());
      }
    }
  }

  /** Returns whether a command still lacks its outcome. */
  public boolean hasNext() {
    return start < commands.size();
  }

  /** Returns the position of the first command that lacks its outcome. */
  public int start() {
    return start;
  }

  /** Chooses the chunk that begins at {@link #start}, and returns its end. */
  public int next() {
    if (planned.isEmpty()) {
      planned.addAll(divide(start, (int) Math.min(start + window, commands.size())));
    }
    return planned.getFirst().to;
  }

  /**
   * Ends the current chunk.
   *
   * @param count how many of its first commands have their outcome. The others were not applied. A
   *     chunk of one command always has its outcome.
   */
  public void finish(int count) {
    Span chunk = planned.removeFirst();
    if (start + count < chunk.to) {
      planned.clear();
      window = Math.max(count, (chunk.to - start) / 2);
      if (count == 0 && start > lastFailure) {
        lastFailure = start;
        failures++;
      }
    } else {
      failures = runAt(start, chunk.to).to < chunk.to ? 0 : failures;
      window += count / (1.0 + failures);
    }
    start += count;
    if (!hasNext()) {
      use.end();
    }
  }

  /** Returns the cheapest chunks of a range. */
  private List<Span> divide(int from, int to) {
    List<Span> chunks = new ArrayList<>();
    List<Span> quiet = new ArrayList<>();
    for (int i = from; i < to; ) {
      Span run = runAt(i, to);
      if (run.isBusy) {
        chunks.addAll(joinIfCheaper(quiet));
        quiet.clear();
        chunks.add(run);
      } else {
        quiet.add(run);
      }
      i = run.to;
    }
    chunks.addAll(joinIfCheaper(quiet));
    return joinIfCheaper(chunks);
  }

  /**
   * Returns the run at a position, which needs no lock and cannot conflict: reads, writes to one
   * shard, or commands on one key.
   */
  private Span runAt(int from, int limit) {
    Command first = commands.get(from);
    boolean isBusy = use.isBusy(first.key);
    int to = from + 1;
    while (to < limit && continuesRun(to)) {
      isBusy |= use.isBusy(commands.get(to++).key);
    }
    return new Span(from, to, first.access == Access.READ ? 1 : ROUND, isBusy);
  }

  private boolean continuesRun(int position) {
    Command previous = commands.get(position - 1);
    Command command = commands.get(position);
    return command.access == previous.access
        && switch (command.access) {
          case READ -> true;
          case WRITE -> shards[position] == shards[position - 1];
          case REWRITE -> command.key.equals(previous.key);
        };
  }

  private List<Span> joinIfCheaper(List<Span> spans) {
    if (spans.size() < 2) {
      return spans;
    }
    int from = spans.getFirst().from;
    int to = spans.getLast().to;
    Set<Long> touched = new HashSet<>();
    Set<Bytes> busy = new HashSet<>();
    boolean mayConflict = false;
    for (int i = from; i < to; i++) {
      touched.add(shards[i]);
      if (use.isBusy(commands.get(i).key)) {
        busy.add(commands.get(i).key);
      }
      mayConflict |= commands.get(i).access == Access.REWRITE;
    }
    boolean locks = touched.size() > 1;
    double turns = 1 + (locks || mayConflict ? use.countOverlapping(busy.size()) : 0);
    double cost = turns * ROUND * (locks ? touched.size() + 1 : 1);
    return cost < spans.stream().mapToDouble(Span::cost).sum()
        ? List.of(new Span(from, to, cost, !busy.isEmpty()))
        : spans;
  }
}
