package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.shard.peer.EventualWrite;
import dev.quoin.kv.cluster.shard.peer.ShardCalls;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Executes client requests on the eventual shards that have a replica on this node.
 *
 * <ul>
 *   <li>A fast write completes once it is durable locally, and is sent to the other replicas in the
 *       background. If its sender stamped it and the replica already has a later write of the key,
 *       the result is CONDITION_FAILED with the version of that write.
 *   <li>A strong write first reads the newest version from a quorum, is stamped above it, and
 *       completes once it is durable on a quorum. Any later strong write thus has a higher version.
 *   <li>A quorum read takes the newest version from a quorum, and writes it back to a quorum (read
 *       repair) before it completes, so that later quorum reads see it too.
 * </ul>
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Coordinator {
  private static final long LARGE_WRITE_BYTES = 1 << 20;

  private final EventualCalls calls;
  private final PeerDirectory others;
  private final WriteFeed feed;
  private final Stamps stamps;
  private final Clock clock;
  private final LongFunction<Executor> diskExecutors;
  private final DeleteCoordinator deletions;

  /** Creates a coordinator that runs each group's blocking tasks on {@code diskExecutors}. */
  public Coordinator(
      EventualCalls calls,
      ShardCalls shards,
      PeerDirectory others,
      WriteFeed feed,
      Stamps stamps,
      Clock clock,
      LongFunction<Executor> diskExecutors) {
    this.calls = calls;
    this.others = others;
    this.feed = feed;
    this.stamps = stamps;
    this.clock = clock;
    this.diskExecutors = diskExecutors;
    this.deletions = new DeleteCoordinator(calls, shards, others, stamps, clock, diskExecutors);
  }

  /**
   * Executes a write. The result's index is the write's hybrid time. A failure says whether the
   * write may have been applied.
   */
  public CompletableFuture<Applied> write(
      EventualReplica own, EventualWrite write, long deadlineNanos) {
    stamps.observe(write.after());
    Command command = write.command();
    KvException dropped = own.droppedKeyspaces().rejection(command, null);
    if (dropped != null) {
      return CompletableFuture.failedFuture(dropped);
    } else if (command instanceof DeleteRangeOperation range) {
      return deletions.deleteRange(own, range, write.after(), () -> stamp(write), deadlineNanos);
    } else if (command instanceof DeleteOperation && !own.canReadInline()) {
      return CompletableFuture.completedFuture(write)
          .thenComposeAsync(
              same -> writeNow(own, same, deadlineNanos), diskExecutors.apply(own.group()));
    }
    return writeNow(own, write, deadlineNanos);
  }

  private CompletableFuture<Applied> writeNow(
      EventualReplica own, EventualWrite write, long deadlineNanos) {
    try {
      if (write.command() instanceof BatchOperation batch) {
        own.checkSize(batch);
      }
      CommandEffect change = CommandEffect.of(write.command(), own.store(), stamps);
      if (write.mode() == EventualWrite.Mode.STAMPED) {
        checkAge(write.after());
        return writeFast(
            own,
            change,
            new ValueHeader(write.after(), 0, write.after(), ValueHeader.NEVER),
            true,
            deadlineNanos);
      }
      return write.mode() == EventualWrite.Mode.STRONG && !change.keys().isEmpty()
          ? writeStrongly(own, change, write, deadlineNanos)
          : writeFast(own, change, stamp(write), false, deadlineNanos);
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Rejects a copy so late that the tombstone of a later delete may have been purged. */
  private void checkAge(long stamp) {
    if (stamp < stamps.ago(stamps.timing().maxAge())) {
      throw KvException.notApplied(
          ErrorCode.SESSION_EXPIRED,
          "the write arrived %s ms after its timestamp (expected: <= %s)"
              .formatted(
                  HybridLogicalClock.millis(stamps.wall() - stamp),
                  stamps.timing().maxAge().toMillis()));
    }
  }

  /**
   * Returns a new stamp. Throws UNAVAILABLE if the write arrived too late: its sender may have
   * retried it elsewhere, and this copy must not override later writes.
   */
  private ValueHeader stamp(EventualWrite write) {
    ValueHeader stamp = stamps.next(write.mode() == EventualWrite.Mode.STRONG);
    if (stamp.index() > write.until()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the write arrived %s ms too late to be applied; this node may have been paused or its clock changed"
              .formatted(
                  HybridLogicalClock.millis(stamp.index())
                      - HybridLogicalClock.millis(write.until())));
    }
    return stamp;
  }

  private CompletableFuture<Applied> writeFast(
      EventualReplica own,
      CommandEffect change,
      ValueHeader stamp,
      boolean reportsLoss,
      long deadlineNanos) {
    List<Cell> cells = change.cells().apply(stamp);
    UnreplicatedWrites.Push push = own.unreplicated().add(stamp.index());
    CompletableFuture<Long> stored = own.store(cells);
    if (stored.isCompletedExceptionally()) {
      push.settle();
    } else {
      for (String id : own.configuration().members().all()) {
        if (!id.equals(others.self())) {
          feed.push(id, own.group(), cells, push);
        }
      }
    }
    return stored
        .exceptionallyCompose(failure ->
            deletions.deleteWhereHeld(own, cells, failure, deadlineNanos).thenApply(done -> 0L))
        .thenApply(winner ->
            reportsLoss && winner != 0
                ? new Applied(winner, new Result.ConditionFailed(new Version(winner, 0)))
                : applied(change, stamp));
  }

  private static Applied applied(CommandEffect change, ValueHeader stamp) {
    return new Applied(stamp.index(), change.result().apply(stamp.version()));
  }

  private CompletableFuture<Applied> writeStrongly(
      EventualReplica own, CommandEffect change, EventualWrite write, long deadlineNanos) {
    MembersAtEpoch config = own.configuration();
    return find(own, config, change.keyspace(), change.keys(), ReadMeter.NONE, deadlineNanos)
        .thenCompose(found -> {
          found.values().forEach(this::observe);
          Cell newest = newest(found, change.keys().size()).get(0);
          CommandEffect corrected = change.withExistence(newest != null && isUnexpired(newest));
          ValueHeader stamp = stamp(write);
          List<Cell> cells = change.cells().apply(stamp);
          own.checkSize(cells);
          return storeOrDelete(
                  own, config, cells, PeerWriteFilter.Source.QUORUM, Set.of(), deadlineNanos)
              .thenApply(done -> applied(corrected, stamp))
              .exceptionallyCompose(failure -> CompletableFuture.failedFuture(asInDoubt(failure)));
        });
  }

  private boolean isUnexpired(Cell cell) {
    return !cell.header().isExpiredAt(stamps.wall());
  }

  private void observe(List<@Nullable Cell> cells) {
    for (Cell cell : cells) {
      if (cell != null) {
        stamps.observe(cell.version().index());
      }
    }
  }

  /** Marks a failure as IN_DOUBT: one replica may have the write and spread it to the others. */
  private static KvException asInDoubt(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof KvException why
        ? new KvException(why.code(), Outcome.IN_DOUBT, String.valueOf(why.getMessage()), why)
        : KvException.inDoubt(
            ErrorCode.INTERNAL, "a strong write failed unexpectedly: " + cause, failure);
  }

  /** Calls all live replicas in parallel and returns the responses of the first quorum. */
  private <T> CompletableFuture<Map<String, T>> callQuorum(
      EventualReplica own,
      MembersAtEpoch config,
      CompletableFuture<T> local,
      Function<String, CompletableFuture<T>> remote) {
    Map<String, CompletableFuture<T>> pending = new HashMap<>();
    for (String id : config.members().all()) {
      String name = others.name(id);
      if (id.equals(others.self())) {
        pending.put(id, local);
      } else if (name != null && others.isLive(id)) {
        pending.put(id, remote.apply(name));
      }
    }
    return QuorumCollector.of(own.group(), config.members(), pending);
  }

  private CompletableFuture<Map<String, List<@Nullable Cell>>> find(
      EventualReplica own,
      MembersAtEpoch config,
      int keyspace,
      List<Bytes> keys,
      ReadMeter meter,
      long deadlineNanos) {
    return callQuorum(
        own,
        config,
        CompletableFuture.supplyAsync(
            () -> own.findAll(keyspace, keys, meter), diskExecutors.apply(own.group())),
        node -> calls.find(node, own.group(), config.epoch(), keyspace, keys, deadlineNanos));
  }

  /** Like {@link #store}, but a deletion also succeeds if the replicas are full. */
  private CompletableFuture<Void> storeOrDelete(
      EventualReplica own,
      MembersAtEpoch config,
      List<Cell> cells,
      PeerWriteFilter.Source source,
      Set<String> holders,
      long deadlineNanos) {
    return store(own, config, cells, source, holders, deadlineNanos)
        .thenRun(() -> {})
        .exceptionallyCompose(
            failure -> deletions.deleteWhereHeld(own, cells, failure, deadlineNanos));
  }

  /** Stores writes durably on a quorum. {@code holders} are the ids of replicas that have them. */
  private CompletableFuture<Map<String, Boolean>> store(
      EventualReplica own,
      MembersAtEpoch config,
      List<Cell> cells,
      PeerWriteFilter.Source source,
      Set<String> holders,
      long deadlineNanos) {
    CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
    return callQuorum(
        own,
        config,
        holders.contains(others.self())
            ? done
            : filter(own).store(cells, source).thenApply(stored -> true),
        node ->
            holders.stream().anyMatch(id -> node.equals(Members.name(id)))
                ? done
                : orOverloaded(
                        calls.store(
                            node, own.group(), config.epoch(), cells, source, deadlineNanos),
                        cells)
                    .thenApply(stored -> true));
  }

  private PeerWriteFilter filter(EventualReplica own) {
    return new PeerWriteFilter(own, stamps, diskExecutors.apply(own.group()));
  }

  /**
   * Reports a full link as OVERLOADED. A transport fails with UNAVAILABLE both if the peer is down
   * and if its send queue is full. This peer is live, so the immediate rejection of a large write
   * means the latter.
   */
  private static <T> CompletableFuture<T> orOverloaded(
      CompletableFuture<T> call, List<Cell> cells) {
    if (!call.isCompletedExceptionally() || PendingWrites.bytes(cells) < LARGE_WRITE_BYTES) {
      return call;
    }
    return call.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            Futures.unwrap(failure) instanceof KvException why
                    && why.code() == ErrorCode.UNAVAILABLE
                ? new KvException(
                    ErrorCode.OVERLOADED,
                    why.outcome(),
                    "the link to another replica is full; retry later",
                    why)
                : failure));
  }

  /** Executes a query on this replica (LOCAL) or on the newest version in a quorum (QUORUM). */
  public CompletableFuture<ReadResult> read(
      EventualReplica own, Query query, Consistency consistency, long deadlineNanos) {
    KvException dropped = own.droppedKeyspaces().rejection(query, null);
    if (dropped != null) {
      return CompletableFuture.failedFuture(dropped);
    }
    List<Bytes> keys = query.keys();
    if (consistency == Consistency.LOCAL || consistency == Consistency.EVENTUAL) {
      if (!own.isFilled()) {
        return CompletableFuture.failedFuture(
            KvException.notApplied(
                ErrorCode.UNAVAILABLE,
                "group %s: the replica has no complete copy of the shard; retry when another replica is reachable"
                    .formatted(own.group())));
      }
      return readLocal(own, query, deadlineNanos)
          .exceptionallyCompose(failure ->
              keys != null && isDamaged(failure)
                  ? repairDamaged(own, query, keys, deadlineNanos)
                  : CompletableFuture.failedFuture(failure));
    }
    if (keys == null || consistency != Consistency.QUORUM) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(
              ErrorCode.UNSUPPORTED,
              "an eventual pool does not support consistency %s; use LOCAL%s"
                  .formatted(consistency, keys == null ? " for a scan or a count" : " or QUORUM")));
    }
    MembersAtEpoch config = own.configuration();
    return find(own, config, query.keyspace(), keys, query.meter(), deadlineNanos)
        .thenCompose(
            found -> readRepair(own, config, newest(found, keys.size()), found, deadlineNanos))
        .thenApply(newest -> new ReadResult(0, toResponse(query, newest)));
  }

  /** Reads the local replica; a get on a memory-mapped engine is cheap, so it runs inline. */
  private CompletableFuture<ReadResult> readLocal(
      EventualReplica own, Query query, long deadlineNanos) {
    if (!own.canReadInline() || !(query instanceof Query.Get)) {
      return CompletableFuture.supplyAsync(
          () -> readNow(own, query, deadlineNanos), diskExecutors.apply(own.group()));
    }
    try {
      return CompletableFuture.completedFuture(readNow(own, query, deadlineNanos));
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private ReadResult readNow(EventualReplica own, Query query, long deadlineNanos) {
    BooleanSupplier late = () -> deadlineNanos - clock.nanos() <= 0;
    return new ReadResult(0, own.store().read(query, stamps.wall(), late));
  }

  private static boolean isDamaged(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why && TableReader.isUnreadable(why);
  }

  /** Answers a query from a quorum read, and repairs the damaged local entries with its result. */
  private CompletableFuture<ReadResult> repairDamaged(
      EventualReplica own, Query query, List<Bytes> keys, long deadlineNanos) {
    return find(own, own.configuration(), query.keyspace(), keys, query.meter(), deadlineNanos)
        .thenCompose(found -> {
          List<@Nullable Cell> newest = newest(found, keys.size());
          List<Cell> cells = present(newest);
          CompletableFuture<?> stored =
              cells.isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : filter(own).store(cells, PeerWriteFilter.Source.READ_REPAIR);
          // The scrub reports an entry that could not be repaired.
          return stored.handle((done, failure) -> new ReadResult(0, toResponse(query, newest)));
        });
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
      for (List<@Nullable Cell> versions : found.values()) {
        Cell one = versions.get(i);
        last = last == null ? one : one == null ? last : last.orNewer(one);
      }
      newest.add(last);
    }
    return newest;
  }

  /** Returns the newest writes, after a read repair if no quorum has them yet. */
  private CompletableFuture<List<@Nullable Cell>> readRepair(
      EventualReplica own,
      MembersAtEpoch config,
      List<@Nullable Cell> newest,
      Map<String, List<@Nullable Cell>> found,
      long deadlineNanos) {
    Set<String> holders = new HashSet<>(found.keySet());
    holders.removeIf(id -> !newest.equals(found.get(id)));
    if (config.members().isMajority(holders)) {
      return CompletableFuture.completedFuture(newest);
    }
    return storeOrDelete(
            own,
            config,
            present(newest),
            PeerWriteFilter.Source.READ_REPAIR,
            holders,
            deadlineNanos)
        .thenApply(done -> newest)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                PeerWriteFilter.isNoSpace(failure)
                    ? KvException.notApplied(
                        ErrorCode.NO_SPACE,
                        "a quorum read must first copy the newest value to a full replica; make room, or read with LOCAL",
                        failure)
                    : failure));
  }

  private Response toResponse(Query query, List<@Nullable Cell> newest) {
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
