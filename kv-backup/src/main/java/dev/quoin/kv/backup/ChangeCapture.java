package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.LayoutSupplement;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.export.Witness;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Captures the changes of all groups up to one common point in time. The result is either an
 * archive segment or the changes that turn a backup's scan into a consistent snapshot. Not
 * thread-safe.
 *
 * <p>All writes of a transaction share one timestamp, and a write is never timestamped before a
 * write that it depends on. The changes up to any millisecond therefore form a consistent state.
 */
final class ChangeCapture {
  /** Nodes keep changes only in memory, so they are polled far more often than segments end. */
  static final Duration POLL = Duration.ofMillis(200);

  private final Export source;
  private final Retries retries;
  private final boolean continues;
  private final long from;
  private final Map<Long, Long> positions;
  private final Map<Integer, Layout.Lifetime> keyspaces = new TreeMap<>();
  private final Map<Integer, Long> firstChanges = new HashMap<>();
  private final Upload upload;
  private final Upload.RowWriter rows;
  private Layout layout;

  /** The manifest as of the last seal, without its parts. */
  private @Nullable Manifest lastSeal;

  /** Changes up to this time have already been captured. */
  private long capturedMillis;

  /** The layout at {@link #capturedMillis}. Pools that it lacks were not sealed at that time. */
  private Layout captured;

  private boolean hasUnsealed;

  private ChangeCapture(
      Export source,
      Repository repository,
      String folder,
      Layout layout,
      Map<Long, Long> positions,
      boolean continues) {
    this.source = source;
    this.retries = repository.retries;
    this.continues = continues;
    this.layout = layout;
    this.captured = layout;
    this.from = layout.millis();
    this.capturedMillis = continues ? from : 0;
    this.positions = new TreeMap<>(positions);
    this.upload = new Upload(repository, folder, from);
    this.rows = upload.rows();
    layout.keyspaces().stream()
        .filter(each -> each.droppedMillis() > from)
        .forEach(each -> keyspaces.put(each.route().number(), each));
  }

  /** Starts capturing at the current time, writing parts to {@code folder}. */
  static ChangeCapture begin(Export source, Repository repository, String folder) {
    Layout before = repository.retries.callNodes(source::layout);
    try {
      return begin(source, repository, folder, before);
    } catch (KvException e) {
      if (e.code() != ErrorCode.NOT_FOUND
          || next(before, source, repository.retries).pools().equals(before.pools())) {
        throw e;
      }
      return begin(source, repository, folder);
    }
  }

  private static ChangeCapture begin(
      Export source, Repository repository, String folder, Layout before) {
    Retries retries = repository.retries;
    Map<Long, Long> positions = new TreeMap<>();
    long from = 0;
    long floor = floor(repository, before);
    for (long group : before.orderedGroups()) {
      Export.Mark mark =
          afterFloor(repository, floor, () -> retries.callNodes(() -> source.seal(group, floor)));
      positions.put(group, mark.position());
      from = Math.max(from, mark.millis());
    }
    // Read the layout again, so that any keyspace it lacks has writes only after those positions.
    Layout layout = next(before, source, retries);
    inherit(positions, before, layout);
    return new ChangeCapture(
        source, repository, folder, layout.at(Math.max(from, layout.millis())), positions, false);
  }

  /**
   * Returns the time after which a capture must begin. A store that was rolled back, and whose
   * clock is behind, would otherwise write a second history for moments that the location already
   * holds.
   */
  static long floor(Repository repository, Layout layout) {
    return Stream.concat(repository.backups().stream(), repository.segments().stream())
        .filter(name ->
            name.timeline().equals(layout.timeline())
                || !Timelines.isFuture(name.until(), repository.platform.clock()))
        .mapToLong(ManifestName::until)
        .max()
        .orElse(0);
  }

  /** Runs a call that advances the time of a store to its {@link #floor}. */
  static <T> T afterFloor(Repository repository, long floor, Supplier<T> advance) {
    try {
      return advance.get();
    } catch (KvException e) {
      throw e.code() != ErrorCode.CONDITION_FAILED
          ? e
          : KvException.notApplied(
              e.code(),
              "the backups in %s end at %s, more than a minute ahead of this store's time; wait, correct the clocks, or use a new location"
                  .formatted(repository.target, Instant.ofEpochMilli(floor)),
              e);
    }
  }

  static ChangeCapture after(Manifest segment, Export source, Repository repository) {
    return new ChangeCapture(
        source, repository, Repository.CHANGES, segment.layout(), segment.cut().positions(), true);
  }

  private static Layout next(Layout before, Export source, Retries retries) {
    Layout now = retries.callNodes(source::layout);
    if (!now.timeline().equals(before.timeline())) {
      throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the node was restarted or replaced");
    }
    return now;
  }

  /** Gives the children of a split their parent's position, from which the nodes continue. */
  private static void inherit(Map<Long, Long> positions, Layout before, Layout now) {
    for (Layout.Pool pool : now.pools()) {
      List<Long> parents =
          before.pools().stream()
              .filter(old -> old.name().equals(pool.name()))
              .map(Layout.Pool::groups)
              .findFirst()
              .orElse(pool.groups());
      int children = pool.groups().size() / parents.size();
      for (int shard = 0; children > 1 && shard < pool.groups().size(); shard++) {
        positions.put(
            pool.groups().get(shard), positions.getOrDefault(parents.get(shard / children), 0L));
      }
    }
    positions.keySet().retainAll(Set.copyOf(now.orderedGroups()));
  }

  /**
   * Runs a task on the groups of the layout, and again if a split has replaced one of them
   * meanwhile.
   */
  void acrossSplits(Runnable task) {
    while (true) {
      List<Layout.Pool> pools = layout.pools();
      try {
        task.run();
        return;
      } catch (KvException e) {
        if (e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        }
        refresh();
        if (layout.pools().equals(pools)) {
          throw e;
        }
      }
    }
  }

  Layout layout() {
    return layout;
  }

  Upload upload() {
    return upload;
  }

  long position(long group) {
    return positions.getOrDefault(group, 0L);
  }

  /** Fetches changes until none is left. {@code observer} sees each page, and may throw. */
  void poll(Consumer<Export.Changes> observer) {
    acrossSplits(() ->
        layout
            .orderedGroups()
            .forEach(group -> fetch(group, Long.MAX_VALUE, position(group), observer)));
  }

  boolean hasUnsealed() {
    return hasUnsealed;
  }

  /** Seals the current moment and returns the manifest of the changes up to it. */
  Manifest end() {
    seal();
    return endAtLastSeal().orElseThrow();
  }

  /**
   * Returns the manifest as of the last seal, if any, without contacting the source. Its parts may
   * also contain later changes, which a restore ignores.
   */
  Optional<Manifest> endAtLastSeal() {
    return Optional.ofNullable(lastSeal)
        .map(last ->
            new Manifest(last.layout(), from, continues, last.cut(), List.of(), rows.finish()));
  }

  /**
   * Picks a moment no earlier than any write acknowledged, scanned or fetched so far, seals every
   * group at that moment, and fetches all changes up to it.
   */
  void seal() {
    acrossSplits(this::sealGroups);
  }

  private void sealGroups() {
    Map<Long, Witness> witnesses = new TreeMap<>();
    long until;
    // A pool that appears meanwhile needs a later moment than any manifest that lacks it.
    do {
      witnesses.clear();
      until = sealKnownGroups(witnesses);
      refresh();
    } while (!witnesses.keySet().equals(Set.copyOf(layout.orderedGroups())));
    // A node may learn of a keyspace after its first write, so backdate the creation time.
    firstChanges.forEach((number, millis) ->
        keyspaces.computeIfPresent(
            number,
            (key, known) ->
                new Layout.Lifetime(
                    known.definition(),
                    Math.min(millis, known.createdMillis()),
                    known.droppedMillis())));
    captured = layout.withKeyspaces(keyspaces.values()).at(until);
    boolean hasSupplement = !LayoutSupplement.of(captured).equals(LayoutSupplement.NONE);
    lastSeal =
        new Manifest(
            captured,
            from,
            continues,
            new Cut(new TreeMap<>(positions), witnesses, hasSupplement),
            List.of(),
            List.of());
    capturedMillis = until;
    hasUnsealed = false;
  }

  /** Seals the groups of the current layout, and returns the moment. */
  private long sealKnownGroups(Map<Long, Witness> witnesses) {
    refresh();
    long latest = Math.max(layout.millis(), Math.max(from, capturedMillis + 1));
    for (long group : layout.orderedGroups()) {
      latest = Math.max(latest, retries.callNodes(() -> source.seal(group, 0)).millis());
    }
    long until = latest;
    // Let that millisecond pass, so that sealing it does not push a node's clock forward.
    retries.pause(Duration.ofMillis(1));
    for (long group : layout.orderedGroups()) {
      Export.Mark mark = retries.callNodes(() -> source.seal(group, until));
      witnesses.put(group, mark.witness());
      fetch(group, until, mark.position(), page -> {});
    }
    return until;
  }

  /**
   * Returns whether a group's pool is newer than the last seal, so that its time may be behind it.
   */
  private boolean isInNewPool(long group) {
    return layout.pools().stream()
        .filter(pool -> captured.pools().stream().noneMatch(old -> old.name().equals(pool.name())))
        .anyMatch(pool -> pool.groups().contains(group));
  }

  /**
   * Fetches a group's changes up to {@code until}. They are not strictly in timestamp order,
   * because a transaction is applied after its commit time. The saved position therefore stops at
   * the first page with a later change, and the next segment rereads from there.
   */
  private void fetch(long group, long until, long reached, Consumer<Export.Changes> observer) {
    long earliest = isInNewPool(group) ? capturedMillis + 1 : 0;
    boolean allCaptured = true;
    long next = position(group);
    boolean more = true;
    while (more) {
      long position = next;
      Export.Changes page = retries.callNodes(() -> source.changes(group, position, reached));
      observer.accept(page);
      for (Row fetched : page.rows()) {
        Row row = fetched.notBefore(earliest);
        if (row.millis() > until) {
          allCaptured = false;
        } else if (row.millis() > capturedMillis) {
          hasUnsealed = true;
          rows.add(row);
          firstChanges.merge(row.keyspace(), row.millis(), Math::min);
        }
      }
      next = page.position();
      if (allCaptured) {
        positions.put(group, next);
      }
      more = page.more() && (until == Long.MAX_VALUE || next < reached);
    }
  }

  /** Reloads the layout. Nodes differ on keyspace lifetimes, so the first times seen are kept. */
  private void refresh() {
    Layout before = layout;
    layout = next(before, source, retries);
    inherit(positions, before, layout);
    Map<Integer, Long> ends = new HashMap<>();
    for (Layout.Lifetime reported : layout.keyspaces()) {
      ends.put(reported.route().number(), reported.droppedMillis());
      if (reported.droppedMillis() > from) {
        keyspaces.merge(
            reported.route().number(),
            reported,
            (known, latest) -> known.with(latest.definition()));
      }
    }
    // If the node does not list a keyspace, it was dropped at some time before the node started.
    // Whatever its clock says, that was after the last seal, which has seen the keyspace.
    keyspaces.replaceAll((number, known) ->
        known.droppedMillis() != Layout.Lifetime.NEVER
            ? known
            : new Layout.Lifetime(
                known.definition(),
                known.createdMillis(),
                Math.max(capturedMillis + 1, ends.getOrDefault(number, from))));
  }
}
