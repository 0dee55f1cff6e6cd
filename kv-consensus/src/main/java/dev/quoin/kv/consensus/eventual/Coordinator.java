package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.consensus.peer.EventualWrite;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries out what clients ask of eventual shards of which this node has a replica.
 *
 * <ul>
 *   <li>A fast write is answered once it is durable here; the others are told at the same time. If
 *       its sender has stamped it and a later write of the key is already here, the result is
 *       CONDITION_FAILED with the version of that write.
 *   <li>A strong one asks a majority for the newest write first, is stamped above it, and is
 *       answered once it is durable on a majority. No later one can be below it.
 *   <li>A quorum read takes the newest that a majority has, and sees to it that a majority has that
 *       before it answers: who reads later finds it as well.
 * </ul>
 *
 * Thread-safe; nothing blocks.
 */
public final class Coordinator {
  private final EventualCalls calls;
  private final PeerDirectory others;
  private final WriteFeed feed;
  private final Stamps stamps;
  private final Clock clock;
  private final Executor reading;

  /**
   * Makes one.
   *
   * @param reading runs what may block on the disk
   */
  public Coordinator(
      EventualCalls calls,
      PeerDirectory others,
      WriteFeed feed,
      Stamps stamps,
      Clock clock,
      Executor reading) {
    this.calls = calls;
    this.others = others;
    this.feed = feed;
    this.stamps = stamps;
    this.clock = clock;
    this.reading = reading;
  }

  /**
   * Has a write carried out.
   *
   * @return its result and, as the index, its hybrid time; a failure says whether it may have
   *     happened
   */
  public CompletableFuture<Applied> write(
      EventualReplica own, EventualWrite write, long deadlineNanos) {
    stamps.observe(write.after());
    Command command = write.command();
    boolean reads = command instanceof DeleteOperation || command instanceof DeleteRangeOperation;
    if (reads && !(own.readsAtOnce() && command instanceof DeleteOperation)) {
      return CompletableFuture.completedFuture(write)
          .thenComposeAsync(what -> writeNow(own, what, deadlineNanos), reading);
    }
    return writeNow(own, write, deadlineNanos);
  }

  private CompletableFuture<Applied> writeNow(
      EventualReplica own, EventualWrite write, long deadlineNanos) {
    try {
      Change change = Change.of(write.command(), own.store(), stamps.wall());
      if (write.mode() == EventualWrite.Mode.STAMPED) {
        return writeFast(
            own, change, new ValueHeader(write.after(), 0, write.after(), ValueHeader.NEVER), true);
      }
      return write.mode() == EventualWrite.Mode.STRONG && !change.keys().isEmpty()
          ? writeStrongly(own, change, write, deadlineNanos)
          : writeFast(own, change, stamp(write), false);
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Throws UNAVAILABLE if somebody else has been asked by now: whoever writes next is later. */
  private ValueHeader stamp(EventualWrite write) {
    ValueHeader stamp = stamps.next();
    if (stamp.index() > write.until()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the write came %s ms after its time: this node stood still, or its clock was set"
              .formatted(
                  HybridLogicalClock.millis(stamp.index())
                      - HybridLogicalClock.millis(write.until())));
    }
    return stamp;
  }

  private CompletableFuture<Applied> writeFast(
      EventualReplica own, Change change, ValueHeader stamp, boolean reportsLoss) {
    List<Cell> cells = change.cells().apply(stamp);
    CompletableFuture<Long> stored = own.store(cells);
    if (!stored.isCompletedExceptionally()) {
      for (String id : own.configuration().members().all()) {
        if (!id.equals(others.self())) {
          feed.tell(id, own.group(), cells);
        }
      }
    }
    return stored.thenApply(
        winner ->
            reportsLoss && winner != 0
                ? new Applied(winner, new Result.ConditionFailed(new Version(winner, 0)))
                : applied(change, stamp));
  }

  private static Applied applied(Change change, ValueHeader stamp) {
    return new Applied(stamp.index(), change.result().apply(stamp.version()));
  }

  private CompletableFuture<Applied> writeStrongly(
      EventualReplica own, Change change, EventualWrite write, long deadlineNanos) {
    Configuration by = own.configuration();
    return find(own, by, change.keyspace(), change.keys(), deadlineNanos)
        .thenCompose(
            found -> {
              found.values().forEach(this::observe);
              Cell newest = newest(found, change.keys().size()).get(0);
              Change told = change.telling(newest != null && isThere(newest));
              ValueHeader stamp = stamp(write);
              List<Cell> cells = change.cells().apply(stamp);
              return store(own, by, cells, Map.of(), deadlineNanos)
                  .thenApply(done -> applied(told, stamp))
                  .exceptionallyCompose(
                      failure -> CompletableFuture.failedFuture(halfDone(failure)));
            });
  }

  private boolean isThere(Cell cell) {
    return !cell.header().isExpiredAt(stamps.wall());
  }

  private void observe(List<@Nullable Cell> cells) {
    for (Cell cell : cells) {
      if (cell != null) {
        stamps.observe(cell.version().index());
      }
    }
  }

  /** Some replica may have it, and the others may yet hear of it. */
  private static KvException halfDone(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof KvException why
        ? new KvException(why.code(), Outcome.IN_DOUBT, String.valueOf(why.getMessage()), why)
        : KvException.inDoubt(ErrorCode.INTERNAL, "a strong write: " + cause, failure);
  }

  /** Asks all replicas that are there at once, and returns what a majority has answered. */
  private <T> CompletableFuture<Map<String, T>> ask(
      EventualReplica own,
      Configuration by,
      CompletableFuture<T> here,
      Function<String, CompletableFuture<T>> there) {
    Map<String, CompletableFuture<T>> asked = new HashMap<>();
    for (String id : by.members().all()) {
      String name = others.name(id);
      if (id.equals(others.self())) {
        asked.put(id, here);
      } else if (name != null && others.isThere(id)) {
        asked.put(id, there.apply(name));
      }
    }
    return Votes.of(own.group(), by.members(), asked);
  }

  private CompletableFuture<Map<String, List<@Nullable Cell>>> find(
      EventualReplica own, Configuration by, int keyspace, List<Bytes> keys, long deadlineNanos) {
    return ask(
        own,
        by,
        CompletableFuture.supplyAsync(
            () -> {
              List<@Nullable Cell> found = new ArrayList<>(keys.size());
              keys.forEach(key -> found.add(own.store().find(keyspace, key)));
              return found;
            },
            reading),
        node -> calls.find(node, own.group(), by.epoch(), keyspace, keys, deadlineNanos));
  }

  /**
   * Has a majority take writes in, durably.
   *
   * @param have who has them already
   */
  private CompletableFuture<Map<String, Boolean>> store(
      EventualReplica own,
      Configuration by,
      List<Cell> cells,
      Map<String, Boolean> have,
      long deadlineNanos) {
    CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
    return ask(
        own,
        by,
        have.containsKey(others.self()) ? done : own.store(cells).thenApply(stored -> true),
        node ->
            have.keySet().stream().anyMatch(id -> node.equals(Members.name(id)))
                ? done
                : calls
                    .store(node, own.group(), by.epoch(), cells, deadlineNanos)
                    .thenApply(stored -> true));
  }

  /**
   * Reads.
   *
   * @param consistency LOCAL: what this replica has; QUORUM: the newest that a majority has
   */
  public CompletableFuture<ReadResult> read(
      EventualReplica own, Query query, Consistency consistency, long deadlineNanos) {
    List<Bytes> keys = query.keys();
    if (consistency == Consistency.LOCAL || consistency == Consistency.EVENTUAL) {
      return readSoon(own, query, deadlineNanos)
          .exceptionallyCompose(
              failure ->
                  keys != null && isDamaged(failure)
                      ? heal(own, query, keys, deadlineNanos)
                      : CompletableFuture.failedFuture(failure));
    }
    if (keys == null || consistency != Consistency.QUORUM) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(
              ErrorCode.UNSUPPORTED,
              "consistency %s in a pool of mode eventual (expected: LOCAL%s)"
                  .formatted(consistency, keys == null ? " for a scan or a count" : " or QUORUM")));
    }
    Configuration by = own.configuration();
    return find(own, by, query.keyspace(), keys, deadlineNanos)
        .thenCompose(found -> settle(own, by, newest(found, keys.size()), found, deadlineNanos))
        .thenApply(newest -> new ReadResult(0, answer(query, newest)));
  }

  /** One key of a mapped engine is read here and now, which is cheaper than another thread. */
  private CompletableFuture<ReadResult> readSoon(
      EventualReplica own, Query query, long deadlineNanos) {
    if (!own.readsAtOnce() || !(query instanceof Query.Get)) {
      return CompletableFuture.supplyAsync(() -> readHere(own, query, deadlineNanos), reading);
    }
    try {
      return CompletableFuture.completedFuture(readHere(own, query, deadlineNanos));
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private ReadResult readHere(EventualReplica own, Query query, long deadlineNanos) {
    BooleanSupplier late = () -> deadlineNanos - clock.nanos() <= 0;
    return new ReadResult(0, own.store().read(query, stamps.wall(), late));
  }

  private static boolean isDamaged(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof KvException why && why.code() == ErrorCode.DAMAGED;
  }

  /** Has what is damaged here from the others. */
  private CompletableFuture<ReadResult> heal(
      EventualReplica own, Query query, List<Bytes> keys, long deadlineNanos) {
    return find(own, own.configuration(), query.keyspace(), keys, deadlineNanos)
        .thenCompose(
            found ->
                own.store(present(newest(found, keys.size())))
                    .thenApply(done -> readHere(own, query, deadlineNanos)));
  }

  private static List<Cell> present(List<@Nullable Cell> cells) {
    List<Cell> present = new ArrayList<>();
    for (Cell cell : cells) {
      if (cell != null) {
        present.add(cell);
      }
    }
    return present;
  }

  private static List<@Nullable Cell> newest(Map<String, List<@Nullable Cell>> found, int keys) {
    List<@Nullable Cell> newest = new ArrayList<>(keys);
    for (int i = 0; i < keys; i++) {
      Cell last = null;
      for (List<@Nullable Cell> its : found.values()) {
        Cell one = its.get(i);
        last = last == null ? one : one == null ? last : last.orNewer(one);
      }
      newest.add(last);
    }
    return newest;
  }

  /** Returns the newest writes once a majority has them. */
  private CompletableFuture<List<@Nullable Cell>> settle(
      EventualReplica own,
      Configuration by,
      List<@Nullable Cell> newest,
      Map<String, List<@Nullable Cell>> found,
      long deadlineNanos) {
    Map<String, Boolean> have = new HashMap<>();
    found.forEach(
        (id, its) -> {
          if (its.equals(newest)) {
            have.put(id, true);
          }
        });
    if (by.members().isMajority(have.keySet())) {
      return CompletableFuture.completedFuture(newest);
    }
    return store(own, by, present(newest), have, deadlineNanos).thenApply(done -> newest);
  }

  private Response answer(Query query, List<@Nullable Cell> newest) {
    List<Entry> entries = new ArrayList<>();
    long expiresAtMillis = ValueHeader.NEVER;
    for (Cell cell : newest) {
      Entry entry =
          cell == null
              ? null
              : ValueHeader.readUnexpired("shard", cell.key(), cell.stored(), stamps.wall());
      if (cell != null && entry != null) {
        entries.add(entry);
        expiresAtMillis = ValueHeader.expiresAtMillis(cell.stored());
      }
    }
    if (query instanceof Query.GetAll) {
      return new Response.Entries(entries);
    } else if (entries.isEmpty()) {
      return query instanceof Query.Get ? Response.Found.NOTHING : Response.Lifetime.NOTHING;
    }
    return query instanceof Query.Get
        ? new Response.Found(entries.get(0), expiresAtMillis)
        : new Response.Lifetime(true, expiresAtMillis);
  }
}
