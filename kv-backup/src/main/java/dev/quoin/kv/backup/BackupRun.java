package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.BackupEvent;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A backup in progress. It scans each slice (one keyspace in one group), writes the entries that
 * differ from the previous backup's key index, and captures concurrent changes. Not thread-safe.
 */
final class BackupRun {
  /** Limits the work of a restore, and the number of index parts in memory at once. */
  private static final int MAX_LAYERS = 32;

  /**
   * Includes what decides the keys of a group, because a restored cluster uses its number for
   * others.
   */
  private record SliceId(long group, int keyspace, RouteRule rule, List<Long> shards) {
    static SliceId of(long group, KeyspaceRoute keyspace, Layout layout) {
      return new SliceId(group, keyspace.number(), keyspace.rule(), layout.pool(keyspace).groups());
    }
  }

  private final Export source;
  private final Repository repository;
  private final Clock clock;
  private final Pace pace;
  private final ChangeCapture capture;
  private final Map<SliceId, List<Manifest.Layer>> reusable = new HashMap<>();
  private Manifest.@Nullable Part pin;
  private long sinceMillis;
  private long polledNanos;

  private BackupRun(Export source, Repository repository, long rate) {
    this.source = source;
    this.repository = repository;
    this.clock = repository.platform.clock();
    this.capture = ChangeCapture.begin(source, repository, Repository.DATA);
    this.pace = new Pace(repository, rate, capture.layout().millis());
    this.polledNanos = clock.nanos();
  }

  /**
   * Scans the live data, which pins no space in the store. If the writes to a single store overflow
   * its history, or {@linkplain Pace outrun the scan}, starts again from a snapshot.
   *
   * @param checkOwner runs before the commit, and throws if the location has another owner
   */
  static BackupInfo run(
      Export source, Repository repository, long rate, boolean full, Runnable checkOwner) {
    try {
      return attempt(source, repository, rate, full, checkOwner);
    } catch (KvException e) {
      String cause;
      if (e instanceof Pace.OutrunException) {
        cause = "the store's writes outrun it (" + e.getMessage() + ")";
      } else if (e.code() == ErrorCode.HISTORY_GONE) {
        cause =
            "the store has lost the changes made during it, by a restart or by more writes than its history holds";
      } else {
        throw e;
      }
      try (SnapshotExport snapshot = snapshotAfter(e, cause, source, repository)) {
        repository.warnings.accept(
            "the backup to %s could not keep up, because %s; starting again from a snapshot"
                .formatted(repository.target, cause));
        return attempt(snapshot, repository, rate, full, checkOwner);
      }
    }
  }

  private static SnapshotExport snapshotAfter(
      KvException failure, String cause, Export source, Repository repository) {
    try {
      Layout layout = repository.retries.callNodes(source::layout);
      if (!layout.isCluster()) {
        long floor = ChangeCapture.floor(repository, layout);
        return new SnapshotExport(
            source,
            ChangeCapture.afterFloor(
                repository,
                floor,
                () -> repository.retries.callNodes(() -> source.hold(floor, false))));
      }
    } catch (KvException e) {
      failure.addSuppressed(e);
    }
    throw KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "the backup could not keep up, because %s; start it again, if need be with a faster location"
            .formatted(cause),
        failure);
  }

  private static BackupInfo attempt(
      Export source, Repository repository, long rate, boolean full, Runnable checkOwner) {
    BackupRun run = new BackupRun(source, repository, rate);
    Manifest manifest;
    try {
      manifest = run.writeParts(full);
      checkOwner.run();
      SupplementFile.ofBackup(manifest.name()).write(repository, manifest.layout());
    } catch (KvException e) {
      run.capture.upload().abandon(e);
      throw e;
    }
    // Never delete the parts from here on: a failed manifest write may still have succeeded.
    Bytes content = manifest.encode();
    repository.write(Repository.BACKUPS, manifest.name().file(), content);
    repository.write(Repository.BACKUPS, manifest.name().copy(), content);
    if (run.pin != null) {
      repository.delete(Repository.DATA, run.pin.name());
    }
    return manifest.info();
  }

  /** Runs a backup between the events of its beginning and its end. */
  static BackupInfo reported(
      Clock clock, Consumer<BackupEvent> events, Supplier<BackupInfo> backup) {
    long began = clock.nanos();
    events.accept(new BackupEvent(BackupEvent.Stage.BEGAN, 0, 0, 0, 0));
    try {
      BackupInfo info = backup.get();
      events.accept(
          new BackupEvent(
              BackupEvent.Stage.FINISHED,
              info.entries(),
              info.bytes(),
              info.addedBytes(),
              clock.nanos() - began));
      return info;
    } catch (KvException e) {
      events.accept(new BackupEvent(BackupEvent.Stage.FAILED, 0, 0, 0, clock.nanos() - began));
      throw e;
    }
  }

  private Manifest writeParts(boolean full) {
    Layout layout = capture.layout();
    repository.newestOf(layout.store()).filter(last -> !full).ifPresent(this::buildOn);
    List<Manifest.Slice> slices = new ArrayList<>();
    for (KeyspaceRoute keyspace : layout.routes().values()) {
      capture.acrossSplits(() -> {
        Layout now = capture.layout();
        slices.addAll(
            now.pool(keyspace).groups().stream()
                .map(group -> slice(SliceId.of(group, keyspace, now)))
                .toList());
      });
    }
    slices.removeIf(slice -> slice.layers().isEmpty());
    Manifest manifest = capture.end().withSlices(slices);
    Map<String, Long> files = repository.list(Repository.DATA);
    if (!manifest.parts().allMatch(part -> Coverage.isIntact(part, files))) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "files in "
              + repository.target
              + " disappeared or were damaged during the backup; start it again");
    }
    return manifest;
  }

  private void buildOn(Manifest last) {
    pin = capture.upload().write(Repository.PIN, last.encode());
    if (!repository.backups().contains(last.name())) {
      // The previous backup is being pruned, and the pruner may not have seen the pin.
      return;
    }
    sinceMillis = last.from() + 1;
    Map<String, Long> files = repository.list(Repository.DATA);
    for (Manifest.Slice slice : last.slices()) {
      List<Manifest.Layer> layers = slice.layers();
      long added = layers.stream().skip(1).mapToLong(Manifest.Layer::bytes).sum();
      if (layers.size() < MAX_LAYERS
          && added <= layers.get(0).bytes()
          && slice.parts().allMatch(part -> Coverage.isIntact(part, files))) {
        reusable.put(SliceId.of(slice.group(), last.keyspace(slice), last.layout()), layers);
      }
    }
  }

  private Manifest.Slice slice(SliceId id) {
    return Optional.ofNullable(reusable.get(id))
        .flatMap(layers ->
            Repository.unlessDamaged(() -> new Comparison(id, layers).run(), repository.warnings))
        .orElseGet(() -> new Comparison(id, List.of()).run());
  }

  private Export.Entries page(SliceId id, @Nullable Bytes from, long since) {
    if (clock.nanos() - polledNanos >= ChangeCapture.POLL.toNanos()) {
      capture.poll(pace::fetched);
      polledNanos = clock.nanos();
    }
    long reached = capture.position(id.group());
    return pace.page(() ->
        repository.retries.callNodes(
            () -> source.scan(id.group(), id.keyspace(), from, since, reached)));
  }

  /** Compares a scan of a slice with its key index, advancing through both in key order. */
  private final class Comparison {
    private final SliceId id;
    private final List<Manifest.Layer> layers;
    private final KeyIndex index;
    private final Upload.RowWriter rows = capture.upload().rows();
    private final KeyIndex.Writer keys = new KeyIndex.Writer(capture.upload());
    private KeyIndex.@Nullable IndexEntry indexed;
    private long entries;

    Comparison(SliceId id, List<Manifest.Layer> layers) {
      this.id = id;
      this.layers = new ArrayList<>(layers);
      this.index = new KeyIndex(repository, layers);
      this.indexed = index.next();
    }

    Manifest.Slice run() {
      Bytes from = null;
      boolean needsValues = layers.isEmpty();
      do {
        Export.Entries page = page(id, from, needsValues ? 0 : sinceMillis);
        from = page.next();
        needsValues = layers.isEmpty();
        for (Export.Scanned entry : page.entries()) {
          if (!compare(entry)) {
            from = entry.key();
            needsValues = true;
            break;
          }
        }
      } while (from != null);
      removeBefore(null);
      Manifest.Layer layer = new Manifest.Layer(rows.finish(), keys.finish());
      if (!layer.rows().isEmpty()) {
        layers.add(layer);
      }
      return new Manifest.Slice(
          id.group(), id.keyspace(), entries, entries == 0 ? List.of() : layers);
    }

    /**
     * Adds an entry to the backup unless both its timestamp and its checksum show it to be
     * unchanged. An old timestamp is not enough: a repair in an eventual pool, or a restore to an
     * earlier moment, can bring back an entry that the previous backup lacks.
     *
     * @return false if the entry must be written but the scan omitted its value
     */
    private boolean compare(Export.Scanned entry) {
      removeBefore(entry.key());
      KeyIndex.IndexEntry same =
          indexed != null && indexed.key().equals(entry.key()) ? indexed : null;
      Bytes stored = entry.stored();
      boolean isOld =
          stored == null
              || HybridLogicalClock.millis(
                      ValueHeader.decode(StoreLayout.table(id.keyspace()), entry.key(), stored)
                          .timestamp())
                  < sinceMillis;
      if (!isOld || same == null || same.checksum() != entry.checksum()) {
        if (stored == null) {
          return false;
        }
        add(entry.key(), stored);
      }
      if (same != null) {
        indexed = index.next();
      }
      entries++;
      return true;
    }

    private void removeBefore(@Nullable Bytes key) {
      while (indexed != null && (key == null || indexed.key().compareTo(key) < 0)) {
        add(indexed.key(), null);
        indexed = index.next();
      }
    }

    private void add(Bytes key, @Nullable Bytes stored) {
      Row row = new Row(id.group(), id.keyspace(), key, 0, stored);
      rows.add(row);
      keys.add(row);
    }
  }
}
