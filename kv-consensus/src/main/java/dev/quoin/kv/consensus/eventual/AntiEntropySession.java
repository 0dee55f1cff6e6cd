package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.consensus.eventual.EventualCalls.Comparison;
import dev.quoin.kv.consensus.eventual.RepairState.PeerState;
import dev.quoin.kv.consensus.replica.snapshot.Throttle;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.ContentDigest;
import dev.quoin.kv.core.state.ContentPages;
import dev.quoin.kv.core.state.ContentPages.Page;
import dev.quoin.kv.core.state.ContentPages.Position;
import dev.quoin.kv.core.state.ContentPages.Summary;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One anti-entropy exchange with a peer: compares digests, then fetches the missing writes of the
 * differing buckets page by page.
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

  /** The interval between routine sessions with a peer that is in sync. */
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private static final int PAGE_BYTES = 1 << 20;
  private static final int MAX_FRUITLESS_ROUNDS = 5;

  private final Context context;
  private final EventualReplica replica;
  private final RepairState state;
  private final String id;
  private final PeerState peer;
  private final Configuration config;

  private final long beganNanos;
  private final long salt;
  private final BitSet buckets = new BitSet(ContentDigest.BUCKETS);
  private Comparison comparison = new Comparison(0, 0, null);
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
    this.salt = context.platform().random().nextLong();
  }

  private long deadline() {
    return context.platform().clock().nanos() + TIMEOUT.toNanos();
  }

  void begin() {
    var unused =
        CompletableFuture.supplyAsync(() -> Repair.sums(replica), context.diskExecutor())
            .thenCompose(
                localSums ->
                    context
                        .calls()
                        .compare(
                            name(),
                            replica.group(),
                            config.epoch(),
                            ContentDigest.total(localSums),
                            peer.fetchedUntil,
                            deadline())
                        .thenCompose(response -> onComparison(localSums, response)))
            .whenComplete((complete, failure) -> finish(failure == null && complete));
  }

  private String name() {
    return Members.name(id);
  }

  /** Fetches the differing buckets, and returns whether the session has covered all differences. */
  private CompletableFuture<Boolean> onComparison(long[] localSums, Comparison response) {
    comparison = response;
    long[] remoteSums = response.sums();
    if (!config.members().before().contains(replica.member().node().text())) {
      // A joining replica fetches every bucket, because digests exclude tombstones. Without the
      // tombstones, it and a stale replica could form a quorum that returns deleted values.
      buckets.set(0, ContentDigest.BUCKETS);
      return fetch(ContentPages.BEGIN).thenApply(done -> true);
    } else if (remoteSums == null) {
      return CompletableFuture.completedFuture(true);
    }
    digestsDiffer = true;
    bytes += (long) Long.BYTES * remoteSums.length;
    boolean isUrgent = peer.isUrgent;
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
    return CompletableFuture.supplyAsync(
            () -> replica.store().pages().summary(from, buckets, salt, context.stamps().wall()),
            context.diskExecutor())
        .thenCompose(
            summary ->
                context
                    .calls()
                    .missing(
                        name(),
                        replica.group(),
                        config.epoch(),
                        summary,
                        buckets,
                        salt,
                        PAGE_BYTES,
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
    CompletableFuture<Void> paced = new CompletableFuture<>();
    var unused =
        context
            .platform()
            .scheduler()
            .schedule(() -> paced.complete(null), Duration.ofNanos(context.throttle().take(size)));
    Position next = page.next();
    CompletableFuture<?> stored =
        page.cells().isEmpty()
            ? CompletableFuture.completedFuture(null)
            : replica.store(page.cells());
    return stored
        .thenCompose(done -> paced)
        .thenCompose(done -> next == null ? CompletableFuture.completedFuture(null) : fetch(next));
  }

  private void finish(boolean isComplete) {
    long now = context.platform().clock().nanos();
    state.entries.addAndGet(entries);
    state.bytes.addAndGet(bytes);
    if (entries > 0 || bytes > 0) {
      context.listener().repaired(replica.group(), name(), entries, bytes);
    }
    boolean isFruitless = digestsDiffer && !buckets.isEmpty() && entries == 0;
    peer.fruitlessRounds = isFruitless ? peer.fruitlessRounds + 1 : 0;
    if (peer.fruitlessRounds == MAX_FRUITLESS_ROUNDS) {
      replica.rebuildDigest();
      peer.fruitlessRounds = 0;
    }
    if (isComplete) {
      peer.epoch = comparison.epoch();
      peer.fetchedUntil = comparison.time();
      peer.syncedNanos = Math.max(1, beganNanos);
      peer.isUrgent = false;
    }
    boolean isSettled = isComplete && !digestsDiffer;
    Duration pause = isSettled ? PERIOD : peer.isUrgent ? Repair.RETRY_DELAY : Repair.SETTLE_TIME;
    peer.nextNanos = now + pause.toNanos();
    context.busy().remove(peer);
    state.isBusy = false;
  }
}
