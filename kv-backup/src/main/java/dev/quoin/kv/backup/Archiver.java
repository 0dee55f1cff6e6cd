package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.LayoutSupplement;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Archives a store's changes as a chain of segments, each starting where the previous one ended.
 * The last segment holds all the state needed to continue, so any node can take over. {@link #step}
 * must not be called concurrently.
 */
final class Archiver {
  /** The value of {@link #runFrom} while this archiver is not writing. */
  static final long NO_RUN = Long.MAX_VALUE;

  /**
   * How often the open segment is sealed. If a burst of writes overflows the nodes' change history,
   * the changes up to the last seal can still be archived.
   */
  private static final Duration SEAL_INTERVAL = Duration.ofSeconds(1);

  /** A gap-free part of the archive, in epoch milliseconds. */
  record Span(long from, long until) {}

  private final AtomicLong gaps = new AtomicLong();
  private final Export source;
  private final Repository repository;
  private final Duration interval;
  private final Runnable checkOwner;
  private @Nullable ChangeCapture capture;
  private @Nullable Manifest last;

  /** Whether quotas, capacities or numbers of replicas may have changed during {@link #last}. */
  private boolean lastRedefines;

  private boolean hasGap;
  private long dueNanos;
  private long sealedNanos;
  private volatile long runFrom = NO_RUN;
  private volatile @Nullable Span archived;

  /** {@code checkOwner} runs before each commit, and throws if the location has another owner. */
  Archiver(Export source, Repository repository, Duration interval, Runnable checkOwner) {
    this.checkOwner = checkOwner;
    this.source = source;
    this.repository = repository;
    this.interval = interval;
    this.sealedNanos = repository.platform.clock().nanos() - SEAL_INTERVAL.toNanos();
  }

  /** Returns when the current gap-free run began. Restoring from it needs a later backup. */
  long runFrom() {
    return runFrom;
  }

  /** Returns the run that this archiver last extended or resumed, or null. */
  @Nullable Span archived() {
    return archived;
  }

  /** Fetches new changes, and finishes the segment if it is due or {@code isLast} is true. */
  void step(boolean isLast) {
    try {
      ChangeCapture open = capture == null ? resume() : capture;
      capture = open;
      open.poll(page -> {});
      long now = repository.platform.clock().nanos();
      if (isLast || now - dueNanos >= 0) {
        Manifest segment = open.end();
        // Never delete the parts from here on: a failed manifest write may still have succeeded.
        capture = null;
        commit(segment);
      } else if (open.hasUnsealed() && now - sealedNanos >= SEAL_INTERVAL.toNanos()) {
        open.seal();
        sealedNanos = now;
      }
    } catch (KvException e) {
      try {
        if (capture != null) {
          commitUpToLastSeal(capture, e);
        }
      } finally {
        stop();
      }
      if (e.code() != ErrorCode.HISTORY_GONE) {
        throw e;
      }
      recordGap("the nodes no longer have the latest changes");
    }
  }

  private void recordGap(String cause) {
    hasGap = true;
    gaps.incrementAndGet();
    repository.warnings.accept(
        cause + "; the archive has a gap until the new backup that starts now");
  }

  private void commitUpToLastSeal(ChangeCapture open, KvException failure) {
    Optional<Manifest> sealed = Optional.empty();
    try {
      sealed = open.endAtLastSeal();
    } catch (KvException e) {
      failure.addSuppressed(e);
    }
    sealed.ifPresentOrElse(this::commit, () -> open.upload().abandon(failure));
  }

  /** Returns how many times the archive could not be continued. */
  long gaps() {
    return gaps.get();
  }

  /** Discards the open segment. The next step reads the target to find where to resume. */
  void stop() {
    capture = null;
    last = null;
    runFrom = NO_RUN;
  }

  private ChangeCapture resume() {
    Layout layout = repository.retries.callNodes(source::layout);
    repository.newestOf(layout.store());
    dueNanos = repository.platform.clock().nanos();
    Timelines timelines = Timelines.of(repository);
    Optional<Timelines.Run> run =
        timelines.runs().stream()
            .filter(each -> !hasGap && each.timeline().equals(layout.timeline()))
            .max(Comparator.comparingLong(Timelines.Run::until));
    Manifest newest =
        run.map(each -> Collections.max(each.segments(), ManifestName.BY_END))
            .flatMap(name ->
                Repository.unlessDamaged(() -> repository.segment(name), repository.warnings))
            .orElse(null);
    if (newest == null || !canContinue(newest, timelines)) {
      if (!hasGap && !timelines.runs().isEmpty()) {
        recordGap(
            "the store does not continue the archived changes, as after a restart, a restore or a rollback of its disks");
      }
      ChangeCapture begun = ChangeCapture.begin(source, repository, Repository.CHANGES);
      runFrom = begun.layout().millis();
      return begun;
    }
    runFrom = run.orElseThrow().from();
    archived = new Span(runFrom, newest.layout().millis());
    return ChangeCapture.after(newest, source, repository);
  }

  /**
   * Returns whether the store descends from a segment, and from the backups that the next one would
   * reach.
   */
  private boolean canContinue(Manifest segment, Timelines timelines) {
    return descendsFrom(segment)
        && timelines.backups().stream()
            .filter(name ->
                name.timeline().equals(segment.name().timeline())
                    && name.until() >= segment.name().until())
            .allMatch(name -> repository.intactBackup(name).filter(this::descendsFrom).isPresent());
  }

  private boolean descendsFrom(Manifest manifest) {
    return manifest.cut().isAncestorOf(source, repository.retries);
  }

  /** Writes a segment's manifest. Consecutive empty segments are merged into one file. */
  private void commit(Manifest ended) {
    LayoutSupplement before =
        last == null ? LayoutSupplement.NONE : LayoutSupplement.of(last.layout());
    boolean redefines = !before.equals(LayoutSupplement.of(ended.layout()));
    // A restore cannot tell when a definition changed within a segment, so that one stays short.
    Manifest idle =
        last != null
                && !redefines
                && !lastRedefines
                && last.changes().isEmpty()
                && ended.changes().isEmpty()
                && last.layout().keyspaces().equals(ended.layout().keyspaces())
            ? last
            : null;
    Manifest segment =
        idle == null
            ? ended
            : new Manifest(
                ended.layout(), idle.from(), idle.continues(), ended.cut(), List.of(), List.of());
    checkOwner.run();
    SupplementFile supplement = SupplementFile.ofSegment(segment.name());
    if (last == null
        && !redefines
        && repository.find(SupplementFile.FOLDER, supplement.name()).isPresent()) {
      // An attempt that failed before its manifest left this file.
      repository.delete(SupplementFile.FOLDER, supplement.name());
    } else if (idle == null) {
      supplement.write(repository, segment.layout());
    }
    repository.write(Repository.LOG, segment.name().file(), segment.encode());
    if (idle != null && !idle.name().equals(segment.name())) {
      repository.delete(Repository.LOG, idle.name().file());
    }
    last = segment;
    lastRedefines = redefines;
    hasGap = false;
    archived = new Span(runFrom, segment.layout().millis());
    capture = ChangeCapture.after(segment, source, repository);
    dueNanos = repository.platform.clock().nanos() + interval.toNanos();
  }
}
