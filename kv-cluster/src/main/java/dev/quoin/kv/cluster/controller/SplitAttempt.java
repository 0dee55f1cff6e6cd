package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take a split from wherever it stands to its cutover.
 *
 * <ol>
 *   <li>The parents track their changes. This also unseals them after a failed attempt.
 *   <li>Their rows are copied through the children's logs, until the copy has caught up.
 *   <li>The parents finish their prepared transactions, and are then sealed. Requests now wait.
 *   <li>The last rows are copied, and the catalog replaces the parents with the children.
 * </ol>
 *
 * <p>Any step may fail. The catalog and the groups reject the steps of an attempt once a later one
 * has begun, so the cutover happens only if every parent is still sealed by this attempt.
 */
final class SplitAttempt {
  /** Limits the copying that competes with clients. */
  private static final int MAX_SCANS = 2;

  private static final int MAX_CALLS = 64;

  /** The size of a page during the scan, which is small so that clients hardly notice it. */
  private static final int SCAN_BYTES = 512 << 10;

  /** The total size of the pages while changes are copied, which must outrun the writers. */
  private static final int FOLLOW_BYTES = MAX_CALLS * SCAN_BYTES;

  /** A round of copying that takes less than this leaves little to copy during the cutover. */
  private static final Duration SHORT_ROUND = Duration.ofMillis(100);

  /**
   * How long transactions, and then all requests, wait at most before the attempt fails and the
   * parents serve again.
   */
  private static final Duration CUTOVER_TIMEOUT = Duration.ofSeconds(2);

  private final Remote remote;
  private final Split split;
  private final long attempt;
  private final List<Copy> copies;
  private final Map<Long, Long> boundaries = new ConcurrentHashMap<>();
  private volatile boolean isBlocking;
  private volatile long lastRoundNanos = Long.MAX_VALUE;

  SplitAttempt(Remote remote, Split split, long attempt) {
    this.remote = remote;
    this.split = split;
    this.attempt = attempt;
    this.copies = IntStream.range(0, split.parents().size()).mapToObj(Copy::new).toList();
  }

  /** Runs the attempt. Its cutover begins no earlier than {@code notBeforeNanos}. */
  CompletableFuture<?> run(long notBeforeNanos) {
    return forAll(copy -> copy.setRole(ShardRole.TRACKING, remote.deadline()))
        .thenCompose(done -> forAll(Copy::resume))
        .thenCompose(done -> AsyncLoops.forEach(copies, MAX_SCANS, remote.executor(), Copy::scan))
        .thenCompose(done -> remote.at(notBeforeNanos))
        .thenCompose(done -> AsyncLoops.until(remote.executor(), this::isCloseBehind))
        .thenCompose(done -> forAll(Copy::keepPreviousValues))
        .thenCompose(done -> cutOver());
  }

  /**
   * Returns whether the parents may be holding back requests, so that the next attempt is urgent.
   */
  boolean isBlocking() {
    return isBlocking;
  }

  boolean hasScanned() {
    return copies.stream().allMatch(Copy::hasScanned);
  }

  long copiedBytes() {
    return copies.stream().mapToLong(copy -> copy.position.bytes()).sum();
  }

  private CompletableFuture<Void> forAll(Function<Copy, CompletableFuture<?>> task) {
    return AsyncLoops.forEach(copies, MAX_CALLS, remote.executor(), task);
  }

  /**
   * Copies one page of each parent. Returns whether that was all, and another round gains little.
   */
  private CompletableFuture<Boolean> isCloseBehind() {
    long began = remote.nanos();
    AtomicBoolean isAll = new AtomicBoolean(true);
    return forAll(copy ->
            copy.page(remote.deadline()).thenAccept(isLast -> isAll.compareAndSet(true, isLast)))
        .thenApply(done -> {
          long nanos = remote.nanos() - began;
          boolean isShort = nanos < SHORT_ROUND.toNanos() || nanos >= lastRoundNanos;
          lastRoundNanos = isAll.get() ? nanos : Long.MAX_VALUE;
          return isAll.get() && isShort;
        });
  }

  private CompletableFuture<?> cutOver() {
    isBlocking = true;
    long drainedBy = remote.nanos() + CUTOVER_TIMEOUT.toNanos();
    return forAll(copy ->
            AsyncLoops.until(
                remote.executor(),
                () ->
                    copy.setRole(ShardRole.DRAINING, drainedBy)
                        .thenApply(applied -> unfinished(applied) == 0)))
        .thenCompose(done -> forAll(copy -> copy.catchUp(drainedBy)))
        .thenCompose(done -> {
          long end = remote.nanos() + CUTOVER_TIMEOUT.toNanos();
          return forAll(copy ->
              copy.setRole(ShardRole.SEALED, end)
                  .thenCompose(seal -> {
                    boundaries.put(copy.parent, seal.index());
                    return copy.catchUp(end);
                  }));
        })
        .thenCompose(
            done -> remote.change(new FinishSplit(split.firstChild(), attempt, boundaries)));
  }

  /** Returns the number of transactions in the result of {@link Command.SetRole}. */
  static long unfinished(Applied applied) {
    return ((Result.Updated) applied.result()).number();
  }

  /** Returns a keyspace's route rule, or null if it was dropped. */
  private static @Nullable RouteRule rule(CatalogState state, int keyspace) {
    if (keyspace > state.lastKeyspace()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "this node has not learned of keyspace number " + keyspace + " yet");
    }
    return state.keyspaces().values().stream()
        .filter(route -> route.number() == keyspace)
        .map(ShardMap.KeyspaceRoute::rule)
        .findFirst()
        .orElse(null);
  }

  /** The copy of one parent to its two children. One step runs at a time. */
  private final class Copy {
    final long parent;
    final long lower;
    final long upper;
    final AtomicLong pages = new AtomicLong();
    volatile CopyPage.Position position = CopyPage.Position.START;

    Copy(int shard) {
      this.parent = split.parents().get(shard);
      this.lower = split.firstChild() + 2L * shard;
      this.upper = lower + 1;
    }

    CompletableFuture<Applied> setRole(ShardRole role, long deadlineNanos) {
      return remote.submit(parent, new Command.SetRole(attempt, role), deadlineNanos);
    }

    /** Continues where the child that is further behind has stopped. A row may be copied twice. */
    CompletableFuture<?> resume() {
      Command resume = new Command.ResumeFill(attempt);
      return fill(lower, resume, remote.deadline())
          .thenCombine(fill(upper, resume, remote.deadline()), CopyPage.Position::orEarlier)
          .thenAccept(earlier -> position = earlier);
    }

    private CompletableFuture<CopyPage.Position> fill(
        long child, Command step, long deadlineNanos) {
      return remote
          .submit(child, step, deadlineNanos)
          .thenApply(applied -> {
            boundaries.put(child, applied.index());
            return ((Result.Filled) applied.result()).position();
          });
    }

    boolean hasScanned() {
      return position.table() == CopyPage.Position.CHANGES;
    }

    CompletableFuture<?> scan() {
      return AsyncLoops.until(
          remote.executor(), () -> page(remote.deadline()).thenApply(isLast -> hasScanned()));
    }

    CompletableFuture<?> catchUp(long deadlineNanos) {
      return AsyncLoops.until(remote.executor(), () -> page(deadlineNanos));
    }

    /** Copies the next page, and returns whether it was the last. */
    CompletableFuture<Boolean> page(long deadlineNanos) {
      int bytes =
          hasScanned()
              ? Math.min(CopyPage.MAX_BYTES, FOLLOW_BYTES / Math.min(copies.size(), MAX_CALLS))
              : SCAN_BYTES;
      return remote
          .read(
              parent, new Query.ReadCopy(position, bytes), Consistency.LINEARIZABLE, deadlineNanos)
          .thenComposeAsync(
              response ->
                  store(
                      CopyPage.read(
                          new BinaryReader(((Response.Exported) response).answer(), "page")),
                      deadlineNanos),
              remote.executor());
    }

    private CompletableFuture<Boolean> store(CopyPage page, long deadlineNanos) {
      CatalogState state = remote.view().state();
      Map<Integer, Optional<RouteRule>> rules = new HashMap<>();
      List<CopyPage> halves =
          page.halves(
              copies.size(),
              keyspace ->
                  rules
                      .computeIfAbsent(keyspace, number -> Optional.ofNullable(rule(state, number)))
                      .orElse(null));
      long step = pages.incrementAndGet();
      return fill(lower, new Command.Fill(attempt, step, halves.get(0)), deadlineNanos)
          .thenCombine(
              fill(upper, new Command.Fill(attempt, step, halves.get(1)), deadlineNanos),
              (first, second) -> {
                position = page.next();
                return page.isLast();
              });
    }

    /**
     * Has the children record previous values until their history first overflows, in case a watch
     * on the parent wants them.
     */
    CompletableFuture<?> keepPreviousValues() {
      return CompletableFuture.allOf(
          LongStream.of(lower, upper)
              .mapToObj(child ->
                  remote
                      .shards()
                      .apply(child)
                      .changes(
                          new Query.ReadChanges(
                              Query.ReadChanges.NO_KEYSPACE,
                              KeyRange.all(),
                              child,
                              Query.ReadChanges.NOW,
                              true,
                              1,
                              0),
                          remote.deadline()))
              .toArray(CompletableFuture[]::new));
    }
  }
}
