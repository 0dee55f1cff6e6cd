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
 * Collects the changes of all groups, and ends at one moment that is the same for all of them: it
 * makes a segment of the archive, or what turns the scan of a backup into one moment. For one
 * thread.
 *
 * <p>All writes of a transaction have one time, and what depends on a write is never earlier. So
 * the changes up to any millisecond are a state that the store has been in.
 */
final class ChangeCapture {
  /** Nodes keep changes in memory only, so they are fetched long before a segment ends. */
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

  /** The last moment that was sealed, without its parts. */
  private @Nullable Manifest cut;

  /** Changes up to this time were taken before. */
  private long taken;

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
    this.taken = continues ? from : 0;
    this.positions = new TreeMap<>(positions);
    this.upload = new Upload(repository, folder, from);
    this.rows = upload.rows();
    layout.keyspaces().stream()
        .filter(each -> each.droppedMillis() > from)
        .forEach(each -> keyspaces.put(each.route().number(), each));
  }

  /** Begins now; parts go to {@code folder}. */
  static ChangeCapture begin(Export source, Repository repository, String folder) {
    Retries retries = repository.retries;
    Map<Long, Long> positions = new TreeMap<>();
    long from = 0;
    Layout before = retries.ask(source::layout);
    for (long group : before.orderedGroups()) {
      Export.Mark mark = retries.ask(() -> source.seal(group, 0));
      positions.put(group, mark.position());
      from = Math.max(from, mark.millis());
    }
    // Asked again: all entries of a keyspace that is not in it come after those positions.
    Layout layout = next(before, source, retries);
    return new ChangeCapture(
        source, repository, folder, layout.at(Math.max(from, layout.millis())), positions, false);
  }

  /** Begins where a segment ends. */
  static ChangeCapture after(Manifest segment, Export source, Repository repository) {
    return new ChangeCapture(
        source, repository, Repository.CHANGES, segment.layout(), segment.positions(), true);
  }

  private static Layout next(Layout before, Export source, Retries retries) {
    Layout now = retries.ask(source::layout);
    if (!now.timeline().equals(before.timeline())) {
      throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the node was restarted or replaced");
    }
    return now;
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

  /** Fetches the changes that there are. */
  void poll() {
    layout.orderedGroups().forEach(group -> fetch(group, Long.MAX_VALUE, position(group)));
  }

  boolean hasUnsealed() {
    return hasUnsealed;
  }

  /** Seals a last moment, and ends there. */
  Manifest end() {
    seal();
    return endAtLastSeal().orElseThrow();
  }

  /**
   * Ends without asking the source again. The parts may hold later changes too, which do not count.
   */
  Optional<Manifest> endAtLastSeal() {
    return Optional.ofNullable(cut)
        .map(
            last ->
                new Manifest(
                    last.layout(), from, continues, last.positions(), List.of(), rows.finish()));
  }

  /**
   * Fetches all changes up to a moment not before anything that was acknowledged, scanned or
   * fetched.
   */
  void seal() {
    long latest = Math.max(from, taken);
    for (long group : layout.orderedGroups()) {
      latest = Math.max(latest, retries.ask(() -> source.seal(group, 0)).millis());
    }
    refresh();
    long until = Math.max(latest, layout.millis());
    // Lets that millisecond pass, so that sealing it need not put a clock ahead.
    retries.pause(Duration.ofMillis(1));
    Set<Long> sealed = new HashSet<>();
    while (!sealed.containsAll(layout.orderedGroups())) {
      for (long group : layout.orderedGroups()) {
        if (sealed.add(group)) {
          fetch(group, until, retries.ask(() -> source.seal(group, until)).position());
        }
      }
      refresh();
    }
    // A node may hear of a keyspace only after others have written to it.
    firstChanges.forEach(
        (number, millis) ->
            keyspaces.computeIfPresent(
                number,
                (key, known) ->
                    new Layout.Lifetime(
                        known.route(),
                        Math.min(millis, known.createdMillis()),
                        known.droppedMillis())));
    cut =
        new Manifest(
            layout.withKeyspaces(keyspaces.values()).at(until),
            from,
            continues,
            new TreeMap<>(positions),
            List.of(),
            List.of());
    taken = until;
    hasUnsealed = false;
  }

  /**
   * Times within a group are not quite in order, as a transaction is written after its commit time.
   * So the next segment reads again from the first page that has a change for it.
   */
  private void fetch(long group, long until, long reached) {
    boolean isTakenWhole = true;
    long next = position(group);
    boolean more = true;
    while (more) {
      long position = next;
      Export.Changes page = retries.ask(() -> source.changes(group, position, reached));
      for (Row row : page.rows()) {
        if (row.millis() > until) {
          isTakenWhole = false;
        } else if (row.millis() > taken) {
          hasUnsealed = true;
          rows.add(row);
          firstChanges.merge(row.keyspace(), row.millis(), Math::min);
        }
      }
      next = page.position();
      if (isTakenWhole) {
        positions.put(group, next);
      }
      more = page.more() && (until == Long.MAX_VALUE || next < reached);
    }
  }

  /** Each node has times of its own for keyspaces; the first that were heard of stand. */
  private void refresh() {
    layout = next(layout, source, retries);
    Map<Integer, Long> ends = new HashMap<>();
    for (Layout.Lifetime told : layout.keyspaces()) {
      ends.put(told.route().number(), told.droppedMillis());
      if (told.droppedMillis() > from) {
        keyspaces.putIfAbsent(told.route().number(), told);
      }
    }
    // A node that does not know a keyspace was started after its end, whenever that was.
    keyspaces.replaceAll(
        (number, known) ->
            known.droppedMillis() != Layout.Lifetime.NEVER
                ? known
                : new Layout.Lifetime(
                    known.route(), known.createdMillis(), ends.getOrDefault(number, from)));
  }
}
