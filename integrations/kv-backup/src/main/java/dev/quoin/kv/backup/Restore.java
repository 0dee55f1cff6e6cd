package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A restorable image of a store at one moment, consisting of a backup and the archived changes from
 * that backup to the moment. Immutable. Obtained from {@link Backups#at} or {@link Backups#latest}.
 *
 * <p>Restoring blocks. If a required file is missing or corrupt, it fails with DAMAGED and names
 * the file, unless {@link #skippingDamaged} is used. Entries keep their expiry times.
 */
public final class Restore implements Image {
  private static final int MAX_PENDING_WRITES = 256;
  private static final int MAX_PENDING_BYTES = 4 << 20;

  private final Repository repository;
  private final Manifest base;
  private final List<ManifestName> path;
  private final Layout layout;
  private final Consumer<String> damage;

  private Restore(
      Repository repository,
      Manifest base,
      List<ManifestName> path,
      Layout layout,
      Consumer<String> damage) {
    this.repository = repository;
    this.base = base;
    this.path = path;
    this.layout = layout;
    this.damage = damage;
  }

  static Restore plan(Repository repository, Timelines timelines, Instant requested) {
    Instant moment = requested.truncatedTo(ChronoUnit.MILLIS);
    List<ManifestName> bases = timelines.basesOf(moment);
    Manifest base =
        bases.stream()
            .flatMap(name -> repository.intactBackup(name).stream())
            .findFirst()
            .orElseThrow(
                () ->
                    repository.damaged(
                        Repository.BACKUPS,
                        bases.get(0).file(),
                        "and its copy are both unreadable"));
    List<ManifestName> path = timelines.path(base.name(), moment.toEpochMilli());
    return new Restore(
        repository,
        base,
        path,
        PastLayout.at(moment.toEpochMilli(), repository, base, path),
        problem -> {
          throw KvException.notApplied(ErrorCode.DAMAGED, problem);
        });
  }

  /**
   * Returns a copy of this restore that skips missing and damaged files. The keys in those files
   * are then absent or stale, and transactions may be partly restored.
   *
   * @param skipped receives a description of each skipped file and its content
   */
  public Restore skippingDamaged(Consumer<String> skipped) {
    return new Restore(repository, base, path, layout, skipped);
  }

  /** Returns the point in time that is restored. */
  public Instant moment() {
    return Instant.ofEpochMilli(layout.millis());
  }

  /**
   * Returns the moment of the base backup. Keyspaces in eventual pools are restored as that backup
   * found them, because their changes are not archived.
   */
  public Instant backup() {
    return base.name().moment();
  }

  /**
   * Returns the pool, route and limits that a keyspace had at the restored moment.
   *
   * @throws KvException NOT_FOUND if the keyspace did not exist then; the message gives the last
   *     moment at which it did, if known
   */
  public KeyspaceRoute keyspace(String name) {
    KeyspaceRoute route = layout.routes().get(name);
    if (route == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "there was no keyspace %s at %s (available: %s)%s"
              .formatted(
                  name,
                  moment(),
                  layout.routes().keySet(),
                  new DroppedKeyspace(repository, name)
                      .lastMoment(layout.millis())
                      .map(last -> "; the last moment before it was dropped is " + last)
                      .orElse("")));
    }
    return route;
  }

  /**
   * Restores the whole store into an empty engine of any type, which can then be passed to {@code
   * EmbeddedKv.open}. Entries keep their versions, and keyspaces their capacities. The data is
   * durable on return; after a failure, discard the engine's contents.
   *
   * @throws KvException UNSUPPORTED if the backup was taken from a cluster
   */
  public void into(StorageEngine engine) {
    StoreExport.restore(this, engine, repository.platform.random());
  }

  /**
   * Restores the keyspace named {@code keyspace} into an empty keyspace of any store. Entries get
   * new versions. The restore is not atomic: while it runs, and after a failure, readers may see
   * missing entries and outdated values. The target keeps its own route, quota and capacity.
   *
   * @throws KvException CONDITION_FAILED if {@code target} is not empty; NOT_FOUND if the keyspace
   *     did not exist at the restored moment
   */
  public void into(Keyspace target, String keyspace) {
    into(target, keyspace, key -> true);
  }

  /**
   * Like {@link #into(Keyspace, String)}, but restores only the keys that {@code keys} accepts.
   *
   * @throws KvException CONDITION_FAILED if {@code target} has such a key; it may have others
   */
  public void into(Keyspace target, String keyspace, Predicate<Bytes> keys) {
    KeyspaceRoute route = keyspace(keyspace);
    for (ScanIterator all = new ScanIterator(target, Scan.all().keysOnly()); all.hasNext(); ) {
      Bytes key = all.next().key();
      if (keys.test(key)) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "keyspace %s is not empty (it has the key %s); restore under another name"
                .formatted(target.name(), key));
      }
    }
    KeyspaceWriter writer = new KeyspaceWriter(target);
    replay(
        Set.of(route.number()),
        row -> {
          if (keys.test(row.key())) {
            writer.add(row);
          }
        });
    writer.flush();
  }

  @Override
  public Layout layout() {
    return layout;
  }

  @Override
  public void replay(Consumer<Row> sink) {
    replay(
        layout.routes().values().stream().map(KeyspaceRoute::number).collect(Collectors.toSet()),
        sink);
  }

  private void replay(Set<Integer> keyspaces, Consumer<Row> sink) {
    for (Manifest.Slice slice : base.slices()) {
      if (keyspaces.contains(slice.keyspace())) {
        List<Manifest.Layer> layers = slice.layers();
        for (int i = 0; i < layers.size(); i++) {
          replay(
              Repository.DATA,
              layers.get(i).rows(),
              "entries of " + base.describe(slice),
              new NotDeletedLater(layers.subList(i + 1, layers.size())),
              sink);
        }
      }
    }
    Predicate<Row> wanted = row -> keyspaces.contains(row.keyspace());
    replay(Repository.DATA, base.changes(), "changes made during the backup", wanted, sink);
    long reached = base.layout().millis();
    for (ManifestName segment : path) {
      long after = reached;
      long until = Math.min(segment.until(), layout.millis());
      Predicate<Row> due = wanted.and(row -> after < row.millis() && row.millis() <= until);
      String content = "changes after " + Instant.ofEpochMilli(after);
      read(() -> repository.segment(segment), content)
          .ifPresent(
              manifest -> replay(Repository.CHANGES, manifest.changes(), content, due, sink));
      reached = segment.until();
    }
  }

  private void replay(
      String folder,
      List<Manifest.Part> parts,
      String content,
      Predicate<Row> wanted,
      Consumer<Row> sink) {
    for (Manifest.Part part : parts) {
      read(() -> repository.rows(folder, part), content)
          .ifPresent(rows -> rows.stream().filter(wanted).forEach(sink));
    }
  }

  private <T> Optional<T> read(Supplier<T> file, String content) {
    return Repository.unlessDamaged(
        file, problem -> damage.accept(problem + "; it holds " + content));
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
        if (e.code() != ErrorCode.DAMAGED && e.code() != ErrorCode.IO_ERROR) {
          throw e;
        }
        unreadable = true; // the rows of the later layers still delete the keys
        return true;
      }
    }
  }

  /** Writes rows concurrently through the keyspace API, never two for the same key at once. */
  private final class KeyspaceWriter {
    private final Keyspace target;
    private final Map<Bytes, Row> pending = new LinkedHashMap<>();
    private long bytes;

    KeyspaceWriter(Keyspace target) {
      this.target = target;
    }

    void add(Row row) {
      pending.put(row.key(), row);
      bytes += row.bytes();
      if (pending.size() >= MAX_PENDING_WRITES || bytes >= MAX_PENDING_BYTES) {
        flush();
      }
    }

    void flush() {
      Futures.join(
          CompletableFuture.allOf(
              pending.values().stream().map(this::write).toArray(CompletableFuture[]::new)));
      pending.clear();
      bytes = 0;
    }

    private CompletableFuture<?> write(Row row) {
      Bytes stored = row.stored();
      long now = HybridLogicalClock.at(repository.platform.clock().wallMillis());
      Entry entry =
          stored == null ? null : ValueHeader.readUnexpired(target.name(), row.key(), stored, now);
      if (stored == null || entry == null) {
        return target.async().delete(row.key());
      }
      long expiry = ValueHeader.expiresAtMillis(stored);
      return target
          .async()
          .put(
              row.key(),
              entry.value(),
              expiry == ValueHeader.NEVER
                  ? PutOptions.ALWAYS
                  : PutOptions.ALWAYS.expiresAt(Instant.ofEpochMilli(expiry)));
    }
  }
}
