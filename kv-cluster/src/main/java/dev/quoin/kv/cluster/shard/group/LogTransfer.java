package dev.quoin.kv.cluster.shard.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.peer.LogPage;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches log entries from the {@link LogSource} of another replica. While this replica copies that
 * one's state, it collects the later entries in an {@link EntrySpool}, so that the peer's log need
 * not keep them until the copy ends. Unlike the copy, they are not throttled: the replica can only
 * catch up if it fetches them faster than the group writes them. Thread-safe. The steps run on the
 * scheduler.
 */
final class LogTransfer {
  private static final int PAGE_BYTES = 1 << 20;

  /** The pause after the spool has reached the end of the peer's log. */
  private static final Duration POLL = Duration.ofMillis(500);

  private static final System.Logger LOG = System.getLogger(LogTransfer.class.getName());

  private final GroupSpec spec;
  private final GroupParts parts;
  private final Scheduler scheduler;
  private final Replica replica;
  private final Path spoolFile;

  /** Returns the index that the replica must reach, which rises while the group commits. */
  private final LongSupplier target;

  @GuardedBy("this")
  private @Nullable EntrySpool spool;

  @GuardedBy("this")
  private boolean stopped;

  LogTransfer(
      GroupSpec spec, GroupParts parts, Replica replica, Path spoolFile, LongSupplier target) {
    this.spec = spec;
    this.parts = parts;
    this.scheduler = parts.platform().scheduler();
    this.replica = replica;
    this.spoolFile = spoolFile;
    this.target = target;
  }

  /**
   * Applies the collected entries, and then the peer's, until the replica has reached its target.
   * Calls must not overlap.
   *
   * @return false if the replica needs a copy instead. The entries after the peer's current state
   *     are then collected until the next call or {@link #discard}
   */
  CompletableFuture<Boolean> catchUp(String peer) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    step(done, Duration.ZERO, () -> applyCollected(peer, done));
    return done;
  }

  private void step(
      CompletableFuture<Boolean> done, Duration delay, Supplier<CompletableFuture<?>> step) {
    scheduler.schedule(
        () -> {
          var _ =
              CompletableFuture.completedFuture(step)
                  .thenCompose(Supplier::get)
                  .whenComplete((result, failure) -> {
                    if (failure != null) {
                      done.completeExceptionally(failure);
                    }
                  });
        },
        delay);
  }

  private CompletableFuture<?> applyCollected(String peer, CompletableFuture<Boolean> done) {
    EntrySpool collected = spool();
    LogPage page = collected == null ? null : collected.poll();
    if (page == null) {
      discard();
      return fetch(peer, done);
    }
    return apply(page).thenRun(() -> step(done, Duration.ZERO, () -> applyCollected(peer, done)));
  }

  private CompletableFuture<?> fetch(String peer, CompletableFuture<Boolean> done) {
    boolean isIntact = replica.damage().cause() == null;
    boolean isBehind = replica.appliedIndex() < target.getAsLong();
    if (!isBehind) {
      // A damaged replica has the entries after its copy in its own log.
      done.complete(isIntact);
      return done;
    }
    return request(peer, isIntact ? replica.appliedIndex() + 1 : 0, PAGE_BYTES)
        .thenCompose(page -> {
          if (page.commands().isEmpty()) {
            beginCollecting(peer, page.first());
            done.complete(false);
            return CompletableFuture.completedFuture(null);
          }
          return apply(page).thenRun(() -> step(done, Duration.ZERO, () -> fetch(peer, done)));
        });
  }

  private CompletableFuture<Void> apply(LogPage page) {
    return replica
        .applyFetched(page.first(), page.commands())
        .thenRun(() -> {
          if (replica.appliedIndex() + 1 < page.next()) {
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE,
                "the replica cannot apply the entries from %s on after entry %s"
                    .formatted(page.first(), replica.appliedIndex()));
          }
        });
  }

  private synchronized void beginCollecting(String peer, long from) {
    if (!stopped) {
      EntrySpool fresh = new EntrySpool(parts.platform().files(), spoolFile);
      spool = fresh;
      scheduler.schedule(() -> collect(peer, from, fresh), POLL);
    }
  }

  /** Every request also has the peer keep the entries, which must do if this disk is short. */
  private void collect(String peer, long from, EntrySpool into) {
    if (into.isClosed()) {
      return;
    }
    boolean hasRoom =
        !parts.diskSpace().isScarce() && parts.diskSpace().use().allows(Priority.BACKGROUND);
    var _ =
        request(peer, from, hasRoom ? PAGE_BYTES : 0)
            .thenAcceptAsync(
                page -> {
                  if (page.first() != from) {
                    LOG.log(
                        System.Logger.Level.WARNING,
                        "group {0}: the log of {1} has reached its limit before this node fetched its entries, so another copy will follow;"
                            + " if this repeats, free disk space on both nodes or raise quoin.cluster.log-size",
                        Long.toString(spec.number()),
                        peer);
                    return;
                  } else if (!page.commands().isEmpty()) {
                    into.add(page);
                  }
                  Duration pause = page.isFull(PAGE_BYTES) ? Duration.ZERO : POLL;
                  scheduler.schedule(() -> collect(peer, page.next(), into), pause);
                },
                scheduler::execute)
            .whenComplete((added, failure) -> {
              if (failure != null) {
                LOG.log(System.Logger.Level.DEBUG, "collecting entries will be retried", failure);
                scheduler.schedule(() -> collect(peer, from, into), POLL);
              }
            });
  }

  private synchronized @Nullable EntrySpool spool() {
    return spool;
  }

  /** Stops collecting entries, and deletes those collected. Blocks. */
  synchronized void discard() {
    if (spool != null) {
      spool.close();
      spool = null;
    }
  }

  /** Like {@link #discard}, for good. */
  synchronized void stop() {
    stopped = true;
    discard();
  }

  private CompletableFuture<LogPage> request(String peer, long from, int maxBytes) {
    return parts
        .peers()
        .entries(peer, spec.number(), new LogPage.Request(spec.self().name(), from, maxBytes));
  }
}
