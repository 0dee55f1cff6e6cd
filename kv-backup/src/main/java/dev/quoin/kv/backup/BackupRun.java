package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One backup in the making: scans each slice beside the index of the last backup, writes what
 * differs, and collects the changes made meanwhile. For one thread.
 */
final class BackupRun {
  /** Bounds the work of a restore, and the index parts that are in memory at once. */
  private static final int MAX_LAYERS = 32;

  private record Place(long group, int keyspace) {}

  private final Export source;
  private final Repository repository;
  private final Clock clock;
  private final long rate;
  private final ChangeCapture capture;
  private final Map<Place, List<Manifest.Layer>> reusable = new HashMap<>();
  private Manifest.@Nullable Part pin;
  private long sinceMillis;
  private long polledNanos;
  private long nextPageNanos;

  private BackupRun(Export source, Repository repository, long rate) {
    this.source = source;
    this.repository = repository;
    this.clock = repository.platform.clock();
    this.rate = rate;
    this.capture = ChangeCapture.begin(source, repository, Repository.DATA);
    this.polledNanos = clock.nanos();
    this.nextPageNanos = polledNanos;
  }

  static BackupInfo run(Export source, Repository repository, long rate, boolean full) {
    BackupRun run = new BackupRun(source, repository, rate);
    Manifest manifest;
    try {
      manifest = run.writeParts(full);
    } catch (KvException e) {
      run.capture.upload().abandon(e);
      throw e.code() != ErrorCode.HISTORY_GONE
          ? e
          : KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "the nodes lost track of the changes made during the backup, because they restarted"
                  + " or were written to faster than it could follow; start it again",
              e);
    }
    // From here on the parts stay: a write that fails may have taken effect.
    Bytes content = manifest.encode();
    repository.write(Repository.BACKUPS, manifest.name().file(), content);
    repository.write(Repository.BACKUPS, manifest.name().copy(), content);
    if (run.pin != null) {
      repository.delete(Repository.DATA, run.pin.name());
    }
    return manifest.info();
  }

  private Manifest writeParts(boolean full) {
    Layout layout = capture.layout();
    repository.newestOf(layout.store()).filter(last -> !full).ifPresent(this::buildOn);
    List<Manifest.Slice> slices = new ArrayList<>();
    for (KeyspaceRoute keyspace : layout.routes().values()) {
      for (long group : layout.pool(keyspace).groups()) {
        slices.add(slice(new Place(group, keyspace.number())));
      }
    }
    slices.removeIf(slice -> slice.layers().isEmpty());
    Manifest manifest = capture.end().withSlices(slices);
    Map<String, Long> files = repository.list(Repository.DATA);
    if (!manifest.parts().allMatch(part -> isAmong(part, files))) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "files in "
              + repository.target
              + " disappeared or were damaged during the backup; start it again");
    }
    return manifest;
  }

  private static boolean isAmong(Manifest.Part part, Map<String, Long> files) {
    return files.getOrDefault(part.name(), -1L) == part.bytes()
        && !files.containsKey(part.name() + Repository.DAMAGED);
  }

  private void buildOn(Manifest last) {
    pin = capture.upload().write(Repository.PIN, last.encode());
    if (!repository.backups().contains(last.name())) {
      // Whoever prunes it may have looked for pins already.
      return;
    }
    sinceMillis = last.from() + 1;
    Map<String, Long> files = repository.list(Repository.DATA);
    for (Manifest.Slice slice : last.slices()) {
      List<Manifest.Layer> layers = slice.layers();
      long added = layers.stream().skip(1).mapToLong(Manifest.Layer::bytes).sum();
      if (layers.size() < MAX_LAYERS
          && added <= layers.get(0).bytes()
          && slice.parts().allMatch(part -> isAmong(part, files))) {
        reusable.put(new Place(slice.group(), slice.keyspace()), layers);
      }
    }
  }

  private Manifest.Slice slice(Place place) {
    return Optional.ofNullable(reusable.get(place))
        .flatMap(
            layers ->
                Repository.unlessDamaged(
                    () -> new Comparison(place, layers).run(), repository.warnings))
        .orElseGet(() -> new Comparison(place, List.of()).run());
  }

  private Export.Entries page(Place place, @Nullable Bytes from, long since) {
    if (clock.nanos() - polledNanos >= ChangeCapture.POLL.toNanos()) {
      capture.poll();
      polledNanos = clock.nanos();
    }
    long early = nextPageNanos - clock.nanos();
    if (early > 0) {
      repository.retries.pause(Duration.ofNanos(early));
    }
    long began = clock.nanos();
    Export.Entries page =
        repository.retries.ask(
            () ->
                source.scan(
                    place.group(), place.keyspace(), from, since, capture.position(place.group())));
    nextPageNanos = began + TimeUnit.SECONDS.toNanos(page.bytes()) / rate;
    return page;
  }

  /** Walks through a slice and its index side by side. */
  private final class Comparison {
    private final Place place;
    private final List<Manifest.Layer> layers;
    private final KeyIndex index;
    private final Upload.RowWriter rows = capture.upload().rows();
    private final KeyIndex.Writer keys = new KeyIndex.Writer(capture.upload());
    private KeyIndex.@Nullable Known known;
    private long entries;

    Comparison(Place place, List<Manifest.Layer> layers) {
      this.place = place;
      this.layers = new ArrayList<>(layers);
      this.index = new KeyIndex(repository, layers);
      this.known = index.next();
    }

    Manifest.Slice run() {
      Bytes from = null;
      boolean needsValues = layers.isEmpty();
      do {
        Export.Entries page = page(place, from, needsValues ? 0 : sinceMillis);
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
          place.group(), place.keyspace(), entries, entries == 0 ? List.of() : layers);
    }

    /**
     * An entry is unchanged only if its time and its checksum both say so. An old one can be new to
     * the backups: after a repair in an eventual pool, or a restore to an earlier moment.
     *
     * @return false if its value is needed and was left out
     */
    private boolean compare(Export.Scanned entry) {
      removeBefore(entry.key());
      KeyIndex.Known same = known != null && known.key().equals(entry.key()) ? known : null;
      Bytes stored = entry.stored();
      boolean isOld =
          stored == null
              || HybridLogicalClock.millis(
                      ValueHeader.decode(StoreLayout.table(place.keyspace()), entry.key(), stored)
                          .timestamp())
                  < sinceMillis;
      if (!isOld || same == null || same.checksum() != entry.checksum()) {
        if (stored == null) {
          return false;
        }
        add(entry.key(), stored);
      }
      if (same != null) {
        known = index.next();
      }
      entries++;
      return true;
    }

    private void removeBefore(@Nullable Bytes key) {
      while (known != null && (key == null || known.key().compareTo(key) < 0)) {
        add(known.key(), null);
        known = index.next();
      }
    }

    private void add(Bytes key, @Nullable Bytes stored) {
      Row row = new Row(place.group(), place.keyspace(), key, 0, stored);
      rows.add(row);
      keys.add(row);
    }
  }
}
