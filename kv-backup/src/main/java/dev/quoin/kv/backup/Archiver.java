package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of a store as segments, each beginning where the last one ended. All it needs
 * to go on is in the last segment, so any node can take over. {@link #step} is for one thread.
 */
final class Archiver {
  /** No run is being written. */
  static final long NO_RUN = Long.MAX_VALUE;

  /**
   * How often an open segment is sealed: a burst that overflows the history costs no more before
   * it.
   */
  private static final Duration SEALING = Duration.ofSeconds(1);

  private final AtomicLong gaps = new AtomicLong();
  private final Export source;
  private final Repository repository;
  private final Duration interval;
  private @Nullable ChangeCapture capture;
  private @Nullable Manifest last;
  private boolean hasGap;
  private long dueNanos;
  private long sealedNanos;
  private volatile long runFrom = NO_RUN;
  private volatile long archivedMillis;

  Archiver(Export source, Repository repository, Duration interval) {
    this.source = source;
    this.repository = repository;
    this.interval = interval;
    this.sealedNanos = repository.platform.clock().nanos() - SEALING.toNanos();
  }

  /** Returns since when the archive has no gap: it is of no use without a backup after that. */
  long runFrom() {
    return runFrom;
  }

  /** Returns the last millisecond that is archived, or 0. */
  long archivedMillis() {
    return archivedMillis;
  }

  /** Fetches changes, and ends the segment if it is due or if {@code isLast}. */
  void step(boolean isLast) {
    try {
      ChangeCapture open = capture == null ? resume() : capture;
      capture = open;
      open.poll();
      long now = repository.platform.clock().nanos();
      if (isLast || now - dueNanos >= 0) {
        Manifest segment = open.end();
        // From here on its parts stay: a write that fails may have taken effect.
        capture = null;
        commit(segment);
      } else if (open.hasUnsealed() && now - sealedNanos >= SEALING.toNanos()) {
        open.seal();
        sealedNanos = now;
      }
    } catch (KvException e) {
      try {
        if (capture != null) {
          saveWhatIsSealed(capture, e);
        }
      } finally {
        stop();
      }
      if (e.code() != ErrorCode.HISTORY_GONE) {
        throw e;
      }
      hasGap = true;
      gaps.incrementAndGet();
      repository.warnings.accept(
          "the nodes do not have the changes after %s any more; the archive has a gap from there until the backup that is made now"
              .formatted(Instant.ofEpochMilli(archivedMillis)));
    }
  }

  private void saveWhatIsSealed(ChangeCapture open, KvException failure) {
    Optional<Manifest> sealed = Optional.empty();
    try {
      sealed = open.endAtLastSeal();
    } catch (KvException e) {
      failure.addSuppressed(e);
    }
    sealed.ifPresentOrElse(this::commit, () -> open.upload().abandon(failure));
  }

  /** Returns how often changes were gone before they were fetched. */
  long gaps() {
    return gaps.get();
  }

  /** Forgets the open segment; the next step looks in the target where to go on. */
  void stop() {
    capture = null;
    last = null;
    runFrom = NO_RUN;
  }

  private ChangeCapture resume() {
    Layout layout = repository.retries.ask(source::layout);
    repository.newestOf(layout.store());
    dueNanos = repository.platform.clock().nanos();
    Optional<Timelines.Run> run =
        Timelines.of(repository).runs().stream()
            .filter(each -> !hasGap && each.timeline().equals(layout.timeline()))
            .max(Comparator.comparingLong(Timelines.Run::until));
    Manifest newest =
        run.map(each -> Collections.max(each.segments(), Name.BY_END))
            .flatMap(
                name ->
                    Repository.unlessDamaged(() -> repository.segment(name), repository.warnings))
            .orElse(null);
    if (newest == null) {
      ChangeCapture begun = ChangeCapture.begin(source, repository, Repository.CHANGES);
      runFrom = begun.layout().millis();
      return begun;
    }
    runFrom = run.orElseThrow().from();
    archivedMillis = newest.layout().millis();
    return ChangeCapture.after(newest, source, repository);
  }

  /** An idle store keeps replacing one empty segment instead of adding a file each time. */
  private void commit(Manifest ended) {
    Manifest idle =
        last != null
                && last.changes().isEmpty()
                && ended.changes().isEmpty()
                && last.layout().keyspaces().equals(ended.layout().keyspaces())
            ? last
            : null;
    Manifest segment =
        idle == null
            ? ended
            : new Manifest(
                ended.layout(),
                idle.from(),
                idle.continues(),
                ended.positions(),
                List.of(),
                List.of());
    repository.write(Repository.LOG, segment.name().file(), segment.encode());
    if (idle != null && !idle.name().equals(segment.name())) {
      repository.delete(Repository.LOG, idle.name().file());
    }
    last = segment;
    hasGap = false;
    archivedMillis = segment.layout().millis();
    capture = ChangeCapture.after(segment, source, repository);
    dueNanos = repository.platform.clock().nanos() + interval.toNanos();
  }
}
