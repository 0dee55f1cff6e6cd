package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.consensus.eventual.EventualCalls.Comparison;
import dev.quoin.kv.consensus.eventual.RepairState.Pair;
import dev.quoin.kv.consensus.replica.snapshot.Throttle;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.ContentDigest;
import dev.quoin.kv.core.state.ContentPages;
import dev.quoin.kv.core.state.ContentPages.Page;
import dev.quoin.kv.core.state.ContentPages.Place;
import dev.quoin.kv.core.state.ContentPages.Summary;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** One comparison of a replica with that of another node, and what is had of it, page by page. */
final class AntiEntropySession {
  /**
   * What all comparisons share.
   *
   * @param working runs what may block on the disk
   * @param busy those that are under way
   */
  record Tools(
      EventualCalls calls,
      Stamps stamps,
      Platform platform,
      Throttle throttle,
      Executor working,
      RepairListener listener,
      Set<Pair> busy) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Between two comparisons with a node that is there all the time. */
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private static final int PAGE_BYTES = 1 << 20;
  private static final int MAX_FRUITLESS_ROUNDS = 5;

  private final Tools tools;
  private final EventualReplica replica;
  private final RepairState standing;
  private final String id;
  private final Pair pair;
  private final Configuration by;
  private final boolean isJoining;
  private final long beganNanos;
  private final long salt;
  private final BitSet buckets = new BitSet(ContentDigest.BUCKETS);
  private Comparison comparison = new Comparison(0, 0, null);
  private int entries;
  private long bytes;

  AntiEntropySession(
      Tools tools, EventualReplica replica, RepairState standing, String id, Pair pair) {
    this.tools = tools;
    this.replica = replica;
    this.standing = standing;
    this.id = id;
    this.pair = pair;
    this.by = replica.configuration();
    this.isJoining = !by.members().before().contains(replica.member().node().text());
    this.beganNanos = tools.platform().clock().nanos();
    this.salt = tools.platform().random().nextLong();
  }

  private long deadline() {
    return tools.platform().clock().nanos() + TIMEOUT.toNanos();
  }

  void begin() {
    var unused =
        CompletableFuture.supplyAsync(() -> Repair.sums(replica), tools.working())
            .thenCompose(
                own ->
                    tools
                        .calls()
                        .compare(
                            name(),
                            replica.group(),
                            by.epoch(),
                            Repair.total(own),
                            pair.heard,
                            deadline())
                        .thenCompose(answer -> compared(own, answer)))
            .whenComplete((complete, failure) -> ended(failure == null && complete));
  }

  private String name() {
    return Members.name(id);
  }

  /** Returns whether everything was had in the end that differs. */
  private CompletableFuture<Boolean> compared(long[] own, Comparison answer) {
    comparison = answer;
    long[] its = answer.sums();
    if (isJoining) {
      // Sums leave out removals. Without them, this replica and one that was away would be a
      // majority that returns deleted values.
      buckets.set(0, ContentDigest.BUCKETS);
      return fetch(ContentPages.BEGIN).thenApply(done -> true);
    } else if (its == null) {
      return CompletableFuture.completedFuture(true);
    }
    bytes += (long) Long.BYTES * its.length;
    boolean isUrgent = pair.isUrgent;
    long[] ownBefore = pair.own;
    long[] itsBefore = pair.its;
    for (int i = 0; i < own.length; i++) {
      boolean isStill =
          ownBefore != null
              && itsBefore != null
              && own[i] == ownBefore[i]
              && its[i] == itsBefore[i];
      buckets.set(i, own[i] != its[i] && (isUrgent || isStill));
    }
    pair.own = own;
    pair.its = its;
    return buckets.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : fetch(ContentPages.BEGIN).thenApply(done -> isUrgent);
  }

  private CompletableFuture<Void> fetch(Place from) {
    return CompletableFuture.supplyAsync(
            () -> replica.store().pages().summary(from, buckets, salt, tools.stamps().wall()),
            tools.working())
        .thenCompose(
            summary ->
                tools
                    .calls()
                    .missing(
                        name(),
                        replica.group(),
                        by.epoch(),
                        summary,
                        buckets,
                        salt,
                        PAGE_BYTES,
                        deadline())
                    .thenCompose(page -> take(summary, page)));
  }

  private CompletableFuture<Void> take(Summary summary, Page page) {
    int size = Integer.BYTES * summary.known().size() + buckets.size() / Byte.SIZE;
    for (Cell cell : page.cells()) {
      size += cell.key().length() + cell.stored().length();
      tools.stamps().observe(cell.version().index());
    }
    entries += page.cells().size();
    bytes += size;
    CompletableFuture<Void> paced = new CompletableFuture<>();
    var unused =
        tools
            .platform()
            .scheduler()
            .schedule(() -> paced.complete(null), Duration.ofNanos(tools.throttle().take(size)));
    Place next = page.next();
    CompletableFuture<?> stored =
        page.cells().isEmpty()
            ? CompletableFuture.completedFuture(null)
            : replica.store(page.cells());
    return stored
        .thenCompose(done -> paced)
        .thenCompose(done -> next == null ? CompletableFuture.completedFuture(null) : fetch(next));
  }

  private void ended(boolean isComplete) {
    long now = tools.platform().clock().nanos();
    standing.entries.addAndGet(entries);
    standing.bytes.addAndGet(bytes);
    if (entries > 0 || bytes > 0) {
      tools.listener().repaired(replica.group(), name(), entries, bytes);
    }
    pair.vain = entries > 0 || buckets.isEmpty() || isJoining ? 0 : pair.vain + 1;
    if (pair.vain == MAX_FRUITLESS_ROUNDS) {
      replica.distrust();
      pair.vain = 0;
    }
    if (isComplete) {
      pair.epoch = comparison.epoch();
      pair.heard = comparison.time();
      pair.heardNanos = Math.max(1, beganNanos);
      pair.isUrgent = false;
    }
    boolean isSettled = isComplete && (isJoining || comparison.sums() == null);
    Duration pause = isSettled ? PERIOD : pair.isUrgent ? Repair.PAUSE : Repair.SETTLING;
    pair.nextNanos = now + pause.toNanos();
    tools.busy().remove(pair);
    standing.isBusy = false;
  }
}
