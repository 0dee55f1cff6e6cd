package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
    for (long group : before.orderedGroups()) {
      Export.Mark mark = retries.callNodes(() -> source.seal(group, 0));
      positions.put(group, mark.position());
      from = Math.max(from, mark.millis());
    }
    // Read the layout again, so that any keyspace it lacks has writes only after those positions.
    Layout layout = next(before, source, retries);
    inherit(positions, before, layout);
    return new ChangeCapture(
        source, repository, folder, layout.at(Math.max(from, layout.millis())), positions, false);
  }

  static ChangeCapture after(Manifest segment, Export source, Repository repository) {
    return new ChangeCapture(
        source, repository, Repository.CHANGES, segment.layout(), segment.positions(), true);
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

  void poll() {
    acrossSplits(
        () ->
            layout.orderedGroups().forEach(group -> fetch(group, Long.MAX_VALUE, position(group))));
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
        .map(
            last ->
                new Manifest(
                    last.layout(), from, continues, last.positions(), List.of(), rows.finish()));
  }

  /**
   * Picks a moment no earlier than any write acknowledged, scanned or fetched so far, seals every
   * group at that moment, and fetches all changes up to it.
   */
  void seal() {
    acrossSplits(this::sealGroups);
  }

  private void sealGroups() {
    long latest = Math.max(from, capturedMillis);
    for (long group : layout.orderedGroups()) {
      latest = Math.max(latest, retries.callNodes(() -> source.seal(group, 0)).millis());
    }
    refresh();
    long until = Math.max(latest, layout.millis());
    // Let that millisecond pass, so that sealing it does not push a node's clock forward.
    retries.pause(Duration.ofMillis(1));
    Set<Long> sealed = new HashSet<>();
    while (!sealed.containsAll(layout.orderedGroups())) {
      for (long group : layout.orderedGroups()) {
        if (sealed.add(group)) {
          fetch(group, until, retries.callNodes(() -> source.seal(group, until)).position());
        }
      }
      refresh();
    }
    // A node may learn of a keyspace after its first write, so backdate the creation time.
    firstChanges.forEach(
        (number, millis) ->
            keyspaces.computeIfPresent(
                number,
                (key, known) ->
                    new Layout.Lifetime(
                        known.definition(),
                        Math.min(millis, known.createdMillis()),
                        known.droppedMillis())));
    lastSeal =
        new Manifest(
            layout.withKeyspaces(keyspaces.values()).at(until),
            from,
            continues,
            new TreeMap<>(positions),
            List.of(),
            List.of());
    capturedMillis = until;
    hasUnsealed = false;
  }

  /**
   * Fetches a group's changes up to {@code until}. They are not strictly in timestamp order,
   * because a transaction is applied after its commit time. The saved position therefore stops at
   * the first page with a later change, and the next segment rereads from there.
   */
  private void fetch(long group, long until, long reached) {
    boolean allCaptured = true;
    long next = position(group);
    boolean more = true;
    while (more) {
      long position = next;
      Export.Changes page = retries.callNodes(() -> source.changes(group, position, reached));
      for (Row row : page.rows()) {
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
    keyspaces.replaceAll(
        (number, known) ->
            known.droppedMillis() != Layout.Lifetime.NEVER
                ? known
                : new Layout.Lifetime(
                    known.definition(), known.createdMillis(), ends.getOrDefault(number, from)));
  }
}
