package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.eventual.EventualCalls.Comparison;
import dev.quoin.kv.cluster.shard.eventual.EventualCalls.Progress;
import dev.quoin.kv.cluster.shard.eventual.RepairState.PeerState;
import dev.quoin.kv.cluster.shard.snapshot.Throttle;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.ContentDigest;
import dev.quoin.kv.cluster.shard.state.ContentPages;
import dev.quoin.kv.cluster.shard.state.ContentPages.Page;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.ContentPages.Scope;
import dev.quoin.kv.cluster.shard.state.ContentPages.Summary;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One anti-entropy exchange with a peer: compares digests, then fetches the missing writes of the
 * differing buckets page by page.
 *
 * <p>A full replica asks only for writes of the keys that it holds. Its digest then stays different
 * from those of its peers, so such sessions are paced by their cost, and end at once while neither
 * replica changes.
 */
final class AntiEntropySession {
  /**
   * The dependencies that all sessions share. {@code diskExecutor} runs tasks that may block on the
   * disk, and {@code busy} holds the peers with a session in progress.
   */
  record Context(
      EventualCalls calls,
      Stamps stamps,
      Platform platform,
      Throttle throttle,
      Executor diskExecutor,
      RepairListener listener,
      Set<PeerState> busy) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * The revisions of both replicas after a complete session in which one of them was full. Their
   * digests may still differ, but another session would fetch nothing until a revision or the scope
   * changes.
   */
  record Standstill(long localRevision, long remoteRevision, Scope scope, boolean wasWhole) {}

  static final int MAX_PAGE_BYTES = 1 << 20;
  private static final int MIN_PAGE_BYTES = 4 << 10;

  /** The index memory of small cells, as a multiple of their size. */
  private static final int MEMORY_PER_BYTE = 4;

  /** The pause after a session with a full replica, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 5;

  private static final int MAX_FRUITLESS_ROUNDS = 5;

  private final Context context;
  private final EventualReplica replica;
  private final RepairState state;
  private final String id;
  private final PeerState peer;
  private final MembersAtEpoch config;

  private final long beganNanos;
  private final long salt;
  private final BitSet buckets = new BitSet(ContentDigest.BUCKETS);
  private final long revision;
  private final Scope firstScope;
  private Comparison comparison = Comparison.NONE;

  /** Whether the replica has had room for all that the peer has. */
  private boolean isWhole = true;

  private boolean digestsDiffer;
  private int entries;
  private long bytes;

  AntiEntropySession(
      Context context, EventualReplica replica, RepairState state, String id, PeerState peer) {
    this.context = context;
    this.replica = replica;
    this.state = state;
    this.id = id;
    this.peer = peer;
    this.config = replica.configuration();

    this.beganNanos = context.platform().clock().nanos();
    this.revision = replica.revision();
    this.firstScope = replica.scope();
    this.salt = context.platform().random().nextLong();
  }

  private long deadline() {
    return context.platform().clock().nanos() + TIMEOUT.toNanos();
  }

  void begin() {
    var _ =
        CompletableFuture.supplyAsync(() -> Repair.sums(replica), context.diskExecutor())
            .thenCompose(localSums ->
                context
                    .calls()
                    .compare(
                        name(),
                        replica.group(),
                        config.epoch(),
                        new Progress(
                            ContentDigest.total(localSums),
                            peer.fetchedUntil,
                            peer.deletedUntil,
                            knownRevision()),
                        deadline())
                    .thenCompose(response -> onComparison(localSums, response)))
            .whenComplete((complete, failure) -> finish(failure == null && complete, failure));
  }

  private long knownRevision() {
    Standstill last = peer.standstill;
    return last != null && last.localRevision() == revision && last.scope() == firstScope
        ? last.remoteRevision()
        : 0;
  }

  private boolean involvesFullReplica() {
    return firstScope != Scope.ALL || comparison.isFull();
  }

  private String name() {
    return Members.name(id);
  }

  /** Fetches the differing buckets, and returns whether the session has covered all differences. */
  private CompletableFuture<Boolean> onComparison(long[] localSums, Comparison response) {
    if (response.epoch() < config.since()) {
      // The response may be from a replica that has left, and whose node has yet to learn that.
      return CompletableFuture.completedFuture(false);
    }
    comparison = response;
    long[] remoteSums = response.sums();
    Standstill last = peer.standstill;
    if (last != null && response.revision() != 0 && response.revision() == knownRevision()) {
      isWhole = last.wasWhole();
      return CompletableFuture.completedFuture(true);
    } else if (!config.members().before().contains(replica.member().node().text())
        || (replica.isRefilling() && peer.syncedNanos == 0)) {
      // A new replica fetches every bucket, because digests exclude tombstones. Without the
      // tombstones, it and a stale replica could form a quorum that returns deleted values.
      buckets.set(0, ContentDigest.BUCKETS);
      return fetch(ContentPages.BEGIN).thenApply(done -> true);
    } else if (remoteSums == null) {
      return CompletableFuture.completedFuture(true);
    }
    digestsDiffer = true;
    bytes += (long) Long.BYTES * remoteSums.length;
    boolean isUrgent = peer.isUrgent || involvesFullReplica();
    long[] previousLocal = peer.localSums;
    long[] previousRemote = peer.remoteSums;
    for (int i = 0; i < localSums.length; i++) {
      boolean isUnchanged =
          previousLocal != null
              && previousRemote != null
              && localSums[i] == previousLocal[i]
              && remoteSums[i] == previousRemote[i];
      buckets.set(i, localSums[i] != remoteSums[i] && (isUrgent || isUnchanged));
    }
    peer.localSums = localSums;
    peer.remoteSums = remoteSums;
    return buckets.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : fetch(ContentPages.BEGIN).thenApply(done -> isUrgent);
  }

  private CompletableFuture<Void> fetch(Position from) {
    Scope scope = replica.scope();
    isWhole &= scope == Scope.ALL;
    long room = scope == Scope.ALL ? replica.spareBytes() / MEMORY_PER_BYTE : MAX_PAGE_BYTES;
    int pageBytes = (int) Math.max(MIN_PAGE_BYTES, Math.min(peer.pageBytes, room));
    long now = context.stamps().wall();
    return CompletableFuture.supplyAsync(
            () -> Repair.read(replica, pages -> pages.summary(from, buckets, salt, now, scope)),
            context.diskExecutor())
        .thenCompose(summary ->
            context
                .calls()
                .missing(
                    name(),
                    replica.group(),
                    config.epoch(),
                    summary,
                    buckets,
                    salt,
                    pageBytes,
                    deadline())
                .thenCompose(page -> storePage(summary, page)));
  }

  private CompletableFuture<Void> storePage(Summary summary, Page page) {
    int size = Integer.BYTES * summary.known().size() + buckets.size() / Byte.SIZE;
    for (Cell cell : page.cells()) {
      size += cell.key().length() + cell.stored().length();
      context.stamps().observe(cell.version().index());
    }
    entries += page.cells().size();
    bytes += size;
    state.catchUpBytes.addAndGet(state.behindNanos == 0 ? 0 : size);
    CompletableFuture<Void> paced = new CompletableFuture<>();
    var _ =
        context
            .platform()
            .scheduler()
            .schedule(() -> paced.complete(null), Duration.ofNanos(context.throttle().take(size)));
    Position next = page.next();
    return new PeerWriteFilter(replica, context.stamps(), context.diskExecutor())
        .storeFetched(page.cells())
        .whenComplete((hasFit, failure) -> resizePages(failure == null && hasFit))
        .thenCompose(hasFit -> {
          isWhole &= hasFit;
          // If the page has filled the replica, the next one is requested with a narrower
          // scope. Otherwise it would be rejected like this one, so the session ends.
          return hasFit || replica.isFull()
              ? paced
              : CompletableFuture.<Void>failedFuture(
                  KvException.notApplied(ErrorCode.NO_SPACE, "a page of writes did not fit"));
        })
        .thenCompose(done -> next == null ? CompletableFuture.completedFuture(null) : fetch(next));
  }

  private void resizePages(boolean hasFit) {
    peer.pageBytes =
        hasFit
            ? Math.min(MAX_PAGE_BYTES, peer.pageBytes + peer.pageBytes / 4)
            : Math.max(MIN_PAGE_BYTES, peer.pageBytes / 4);
  }

  private void finish(boolean isComplete, @Nullable Throwable failure) {
    long now = context.platform().clock().nanos();
    state.entries.addAndGet(entries);
    state.bytes.addAndGet(bytes);
    if (entries > 0 || bytes > 0) {
      context.listener().repaired(replica.group(), name(), entries, bytes);
    }
    boolean isFruitless =
        digestsDiffer
            && !buckets.isEmpty()
            && entries == 0
            && failure == null
            && !involvesFullReplica();
    peer.fruitlessRounds = isFruitless ? peer.fruitlessRounds + 1 : 0;
    if (peer.fruitlessRounds == MAX_FRUITLESS_ROUNDS) {
      replica.rebuildDigest();
      peer.fruitlessRounds = 0;
    }
    peer.failures = failure == null ? 0 : peer.failures + 1;
    peer.isUnreadable =
        failure != null
            && Futures.unwrap(failure) instanceof KvException why
            && TableReader.isUnreadable(why);
    peer.standstill =
        isComplete && involvesFullReplica()
            ? new Standstill(revision, comparison.revision(), firstScope, isWhole)
            : null;
    if (isComplete) {
      recordComplete();
    }
    scheduleNext(isComplete, now);
    context.busy().remove(peer);
    state.isBusy = false;
  }

  private void recordComplete() {
    Stamps stamps = context.stamps();
    long purged =
        comparison.revision() == 0
            ? stamps.purgedByEarlierRelease(comparison.time())
            : comparison.purgedUntil();
    stamps.observe(purged);
    replica.store().recordPurged(purged);
    peer.deletedUntil = comparison.time();
    peer.coveredNanos = Math.max(1, beganNanos);
    if (isWhole) {
      peer.wasRefilling = comparison.isRefilling();
      peer.epoch = comparison.epoch();
      peer.fetchedUntil = comparison.time();
      peer.syncedNanos = peer.coveredNanos;
      peer.isUrgent = false;
    }
  }

  private void scheduleNext(boolean isComplete, long now) {
    long period = context.stamps().timing().period().toNanos();
    long settle = Math.min(period, Repair.SETTLE_TIME.toNanos());
    long retry = Repair.RETRY_DELAY.toNanos();
    boolean isCostly = isComplete && involvesFullReplica();
    long pause =
        isCostly
            ? Math.max(period, PAUSE_FACTOR * (now - beganNanos))
            : isComplete && !digestsDiffer ? period : peer.isUrgent ? retry : settle;
    peer.nextNanos = now + pause;
    peer.restsUntilNanos =
        now + (isComplete && !isWhole ? pause : Math.min(settle, retry * (peer.failures / 2)));
  }
}
