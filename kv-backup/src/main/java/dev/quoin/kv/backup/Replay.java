package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.codec.BinaryReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the rows of a restore. At a damaged file it looks for a detour, deletes the keys
 * that it has emitted, and starts again. Not thread-safe.
 */
final class Replay {
  /** A file of rows, and which of them are due. {@code segment} is null for a part of a backup. */
  private record Source(
      Manifest.Part part, @Nullable ManifestName segment, String content, Predicate<Row> isDue) {
    String folder() {
      return segment == null ? Repository.DATA : Repository.CHANGES;
    }
  }

  /** Ends the pass over a route for which there is a detour. */
  private static final class Diverted extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final Repository repository;
  private final IntPredicate keyspaces;
  private final Consumer<Row> sink;
  private final Consumer<String> damage;
  private final Inspection found;
  private final List<Source> emitted = new ArrayList<>();
  private final List<String> pins = new ArrayList<>();
  private Route route;

  /** Says what is still restorable, once it is known that there is no detour. */
  private @Nullable String deadEnd;

  /** The moment that the replayed manifests have reached, and the last keyspace that they know. */
  private long reachedMillis;

  private int lastKeyspace;

  /** {@code damage} receives each problem that no detour avoids, and may throw. */
  Replay(
      Repository repository,
      Route route,
      IntPredicate keyspaces,
      Consumer<Row> sink,
      Consumer<String> damage) {
    this.repository = repository;
    this.route = route;
    this.keyspaces = keyspaces;
    this.sink = sink;
    this.damage = damage;
    this.found = new Inspection(repository);
  }

  /** Emits the rows, and returns the route that they came from. */
  Route run() {
    try {
      pin();
      Map<String, Long> files = repository.list(Repository.DATA);
      route.base().requiredParts(keyspaces).stream()
          .filter(part -> !Coverage.isIntact(part, files))
          .findFirst()
          .ifPresent(part -> divert(part.name() + " is damaged or missing"));
      while (true) {
        try {
          replayBackup(route.base());
          replayArchive();
          return route;
        } catch (Diverted e) {
          read(
              emitted,
              (source, file) ->
                  forEachRow(
                      source,
                      file.get(),
                      row ->
                          sink.accept(
                              new Row(
                                  row.group(), row.keyspace(), row.key(), row.millis(), null))));
          emitted.clear();
        }
      }
    } finally {
      if (found.damage() > 0) {
        found.publish();
      }
      unpin();
    }
  }

  private void pin() {
    String name =
        Upload.prefix(repository, repository.platform.clock().wallMillis())
            + Repository.RESTORE_PIN;
    try {
      // The backup of an empty store creates no folder. If this user did, the nodes might lack
      // access to it.
      if (route.base().parts().findAny().isPresent()
          || !repository.list(Repository.DATA).isEmpty()) {
        repository.writeIfWritable(Repository.DATA, name, route.base().encode());
        pins.add(name);
      }
    } catch (KvException e) {
      repository.warnings.accept("cannot protect this restore from pruning: " + e.getMessage());
    }
  }

  private void unpin() {
    try {
      pins.forEach(name -> repository.target.delete(Repository.DATA, name));
    } catch (KvException e) {
      repository.warnings.accept(
          "pruning keeps the restored backup for two days: " + e.getMessage());
    }
  }

  private void replayBackup(Manifest base) {
    for (Manifest.Slice slice : base.slices()) {
      List<Manifest.Layer> layers = keyspaces.test(slice.keyspace()) ? slice.layers() : List.of();
      boolean needsDeletions = false;
      for (int i = 0; i < layers.size(); i++) {
        NotDeletedLater survivors = new NotDeletedLater(layers.subList(i + 1, layers.size()));
        // After a restore, earlier releases wrote deletions for keys that had moved to another
        // slice.
        Predicate<Row> isDue =
            needsDeletions ? survivors : survivors.and(row -> row.stored() != null);
        emit(sources(layers.get(i).rows(), null, "entries of " + base.describe(slice), isDue));
        needsDeletions |= survivors.unreadable;
      }
    }
    emit(sources(base.changes(), null, "changes made during the backup", row -> true));
    reachedMillis = base.layout().millis();
    lastKeyspace = base.layout().lastKeyspace();
  }

  private void replayArchive() {
    List<Source> pending = new ArrayList<>();
    ReadAhead.segments(
        repository,
        route.path(),
        (name, file) -> {
          long after = reachedMillis;
          long until = Math.min(name.until(), route.moment().toEpochMilli());
          int known = lastKeyspace;
          // The time of a new pool can be behind a backup that was taken before the pool existed.
          Predicate<Row> isDue =
              row -> (after < row.millis() || row.keyspace() > known) && row.millis() <= until;
          String content = "changes after " + Instant.ofEpochMilli(after);
          Repository.unlessDamaged(
                  file,
                  problem -> {
                    found.damaged(name, problem);
                    avoidOrReport(problem, content);
                  })
              .ifPresent(manifest -> {
                pending.addAll(sources(manifest.changes(), name, content, isDue));
                lastKeyspace = Math.max(known, manifest.layout().lastKeyspace());
              });
          reachedMillis = name.until();
          if (pending.size() >= ReadAhead.SEGMENTS_PER_STEP) {
            emit(pending);
            pending.clear();
          }
        });
    emit(pending);
  }

  private static List<Source> sources(
      List<Manifest.Part> parts,
      @Nullable ManifestName segment,
      String content,
      Predicate<Row> isDue) {
    return parts.stream().map(part -> new Source(part, segment, content, isDue)).toList();
  }

  private void emit(List<Source> sources) {
    read(
        sources,
        (source, file) ->
            Repository.unlessDamaged(file, problem -> damaged(source, problem))
                .ifPresent(content -> {
                  // Without the filter, which holds a part of a key index.
                  emitted.add(new Source(source.part(), source.segment(), "", row -> true));
                  forEachRow(source, content, sink);
                }));
  }

  private void read(List<Source> sources, BiConsumer<Source, Supplier<Bytes>> consumer) {
    ReadAhead.forEach(
        repository,
        sources,
        source -> source.part().bytes(),
        source -> repository.read(source.folder(), source.part()),
        consumer);
  }

  private void forEachRow(Source source, Bytes content, Consumer<Row> consumer) {
    for (BinaryReader in = new BinaryReader(content, source.part().name()); in.remaining() > 0; ) {
      Row row = Row.read(in);
      if (keyspaces.test(row.keyspace()) && source.isDue().test(row)) {
        consumer.accept(row);
      }
    }
  }

  private void damaged(Source source, String problem) {
    ManifestName segment = source.segment();
    if (segment == null) {
      found.damaged(source.part(), problem);
    } else {
      found.damaged(segment, problem);
    }
    avoidOrReport(problem, source.content());
  }

  private void avoidOrReport(String problem, String content) {
    if (deadEnd == null) {
      if (divert(problem)) {
        throw new Diverted();
      }
      deadEnd = Coverage.of(repository, found, keyspaces).describeNear(route.moment());
    }
    damage.accept("%s; it holds %s, and %s".formatted(problem, content, deadEnd));
  }

  private boolean divert(String problem) {
    Optional<Route> detour = route.detour(repository, found, keyspaces);
    if (detour.isPresent()) {
      route = detour.get();
      pin();
      repository.warnings.accept(
          "%s; restoring from the backup of %s and the archive instead"
              .formatted(problem, route.base().name().moment()));
    }
    return detour.isPresent();
  }

  /**
   * Rejects the rows of a layer whose keys later layers delete. The target would otherwise hold old
   * and new keys at once, which the store never did.
   */
  private final class NotDeletedLater implements Predicate<Row> {
    private final List<Manifest.Layer> laterLayers;
    private @Nullable KeyIndex index;
    private boolean unreadable;

    NotDeletedLater(List<Manifest.Layer> laterLayers) {
      this.laterLayers = laterLayers;
    }

    @Override
    public boolean test(Row row) {
      if (unreadable) {
        return true;
      }
      try {
        if (index == null) {
          index = new KeyIndex(repository, laterLayers);
        }
        return !index.isRemoved(row.key());
      } catch (KvException e) {
        if (e.code() != ErrorCode.DAMAGED) {
          throw e;
        }
        unreadable = true; // the rows of the later layers still delete the keys
        return true;
      }
    }
  }
}
