package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.RangeTombstone;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One step of a range deletion. It deletes the first keys that any reachable replica has. If a
 * replica could not list its keys, the last step also stores a {@link RangeTombstone}.
 */
final class RangeDeleteStep {
  /** How long a range deletion waits for another replica before it does without. */
  private static final Duration PEER_TIMEOUT = Duration.ofMillis(500);

  /**
   * Bounds the memory of range tombstones, and the work that they add to a merge. Beyond it, fast
   * writes that only an unreachable replica has outlive a range deletion.
   */
  private static final int MAX_RANGE_TOMBSTONES = 4_096;

  /** The greatest ordinal, with which a range deletion supersedes the writes of its own instant. */
  private static final int LAST_ORDINAL = -1;

  private final DeleteCoordinator context;
  private final EventualReplica own;
  private final MembersAtEpoch config;
  private final DeleteRangeOperation operation;
  private final ValueHeader stamp;
  private final Runnable checkNotLate;
  private final long deadlineNanos;
  private final List<String> peers = new ArrayList<>();
  private volatile boolean missesReplica;

  RangeDeleteStep(
      DeleteCoordinator context,
      EventualReplica own,
      DeleteRangeOperation operation,
      long time,
      Runnable checkNotLate,
      long deadlineNanos) {
    this.context = context;
    this.own = own;
    this.config = own.configuration();
    this.operation = operation;
    this.stamp = new ValueHeader(time, LAST_ORDINAL, time, ValueHeader.NEVER);
    this.checkNotLate = checkNotLate;
    this.deadlineNanos = deadlineNanos;
    PeerDirectory others = context.others();
    this.missesReplica = own.isRefilling() || others.mayAwaitHandoff(own.group());
    for (String id : config.members().all()) {
      if (!others.isLive(id)) {
        missesReplica = true;
      } else if (!id.equals(others.self())) {
        peers.add(Members.name(id));
      }
    }
  }

  private long peerDeadline() {
    long now = context.clock().nanos();
    return now + Math.min(PEER_TIMEOUT.toNanos(), (deadlineNanos - now) / 3);
  }

  /** Executes the step on the part of its range that may still have keys. */
  CompletableFuture<Applied> list(KeyRange rest) {
    Query query =
        new Query.ReadPage(
            operation.keyspace(), Scan.range(rest).keysOnly().limit(operation.limit()));
    Executor disk = context.diskExecutors().apply(own.group());
    List<CompletableFuture<Response>> pages = new ArrayList<>();
    pages.add(CompletableFuture.supplyAsync(() -> readOwn(query), disk));
    for (String node : peers) {
      pages.add(
          context
              .shards()
              .read(node, own.group(), query, Consistency.LOCAL, 0, peerDeadline())
              .handle((read, failure) -> failure == null ? read.response() : missed()));
    }
    return DeleteCoordinator.allOf(pages)
        .thenComposeAsync(
            done -> delete(rest, pages.stream().map(page -> (Response.Page) page.join()).toList()),
            disk);
  }

  private Response readOwn(Query query) {
    try {
      return own.store()
          .read(query, context.stamps().wall(), () -> deadlineNanos - context.clock().nanos() <= 0);
    } catch (KvException e) {
      if (!TableReader.isUnreadable(e) || peers.isEmpty()) {
        throw e;
      }
      return missed();
    }
  }

  private Response missed() {
    missesReplica = true;
    return new Response.Page(List.of(), false);
  }

  private CompletableFuture<Applied> delete(KeyRange rest, List<Response.Page> pages) {
    NavigableMap<Bytes, Version> found = new TreeMap<>();
    // The last key up to which every replica has listed all that it has.
    Bytes listed = null;
    for (Response.Page page : pages) {
      List<Entry> entries = page.entries();
      entries.forEach(
          it -> found.merge(it.key(), it.version(), (a, b) -> a.compareTo(b) > 0 ? a : b));
      if (!entries.isEmpty() && (page.more() || entries.size() == operation.limit())) {
        Bytes last = entries.getLast().key();
        listed = listed == null || last.compareTo(listed) < 0 ? last : listed;
      }
    }
    List<Cell> cells = new ArrayList<>();
    boolean hasMore = listed != null;
    for (Map.Entry<Bytes, Version> entry :
        (listed == null ? found : found.headMap(listed, true)).entrySet()) {
      if (cells.size() == operation.limit()) {
        hasMore = true;
        break;
      } else if (!isDeletedHere(entry.getKey(), entry.getValue())) {
        cells.add(tombstone(entry.getKey(), entry.getValue()));
      }
    }
    if (cells.isEmpty() && listed != null) {
      // A replica lags behind earlier deletes, and would list the same keys in every step.
      return list(new KeyRange(KeyRange.after(listed), rest.to()));
    }
    Applied applied = new Applied(stamp.index(), new Result.Deleted(cells.size(), hasMore));
    if (missesReplica
        && !hasMore
        && !operation.range().isEmpty()
        && own.store().rangeTombstones() < MAX_RANGE_TOMBSTONES) {
      cells.add(new RangeTombstone(operation.keyspace(), operation.range(), stamp).cell());
    }
    checkNotLate.run();
    return cells.isEmpty()
        ? CompletableFuture.completedFuture(applied)
        : store(cells).thenApply(done -> applied);
  }

  private boolean isDeletedHere(Bytes key, Version listed) {
    try {
      Cell cell = own.store().find(operation.keyspace(), key);
      return cell != null && cell.isTombstone() && cell.version().compareTo(listed) >= 0;
    } catch (KvException e) {
      if (!TableReader.isUnreadable(e)) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Returns a tombstone that supersedes a listed write. It has the deletion's stamp, unless the
   * write is later, as from a clock that is ahead. It is then stamped just above the write.
   */
  private Cell tombstone(Bytes key, Version listed) {
    if (listed.compareTo(stamp.version()) < 0) {
      return Cell.removal(operation.keyspace(), key, stamp);
    }
    long time = listed.index() + 1;
    context.stamps().observe(time);
    return Cell.removal(
        operation.keyspace(), key, new ValueHeader(time, 0, time, ValueHeader.NEVER));
  }

  /**
   * Stores the tombstones here, and then on the reachable replicas, so that no read finds a key.
   */
  private CompletableFuture<Void> store(List<Cell> cells) {
    return own.store(cells)
        .thenCompose(stored ->
            DeleteCoordinator.allOf(peers.stream().map(node -> offer(node, cells)).toList()))
        .exceptionallyCompose(
            failure -> context.deleteWhereHeld(own, cells, failure, deadlineNanos));
  }

  /**
   * Sends tombstones to a peer, and returns whether it stored them. A failure does not fail the
   * deletion, because the peer fetches them later by anti-entropy.
   */
  private CompletableFuture<Boolean> offer(String node, List<Cell> cells) {
    EventualCalls calls = context.calls();
    long deadline = peerDeadline();
    return calls
        .store(node, own.group(), config.epoch(), cells, PeerWriteFilter.Source.QUORUM, deadline)
        .exceptionallyCompose(failure ->
            PeerWriteFilter.isNoSpace(failure)
                ? calls.store(
                    node,
                    own.group(),
                    config.epoch(),
                    cells,
                    PeerWriteFilter.Source.DELETION,
                    deadline)
                : CompletableFuture.failedFuture(failure))
        .handle((done, failure) -> failure == null);
  }
}
