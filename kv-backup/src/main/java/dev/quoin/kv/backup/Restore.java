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

/**
 * A store as it was at one moment, to be written somewhere: a backup, and the archived changes that
 * lead from it to that moment. Immutable. From {@link Backups#at} and {@link Backups#latest}.
 *
 * <p>Restoring blocks, and fails with DAMAGED, naming the file, unless {@link #skippingDamaged} was
 * asked for. Entries keep their time of expiry.
 */
public final class Restore implements Image {
  private static final int WRITES_AT_ONCE = 256;
  private static final int BYTES_AT_ONCE = 4 << 20;

  private final Repository repository;
  private final Manifest base;
  private final List<Name> path;
  private final Layout layout;
  private final Consumer<String> damage;

  private Restore(
      Repository repository,
      Manifest base,
      List<Name> path,
      Layout layout,
      Consumer<String> damage) {
    this.repository = repository;
    this.base = base;
    this.path = path;
    this.layout = layout;
    this.damage = damage;
  }

  static Restore plan(Repository repository, Timelines timelines, Instant asked) {
    Instant moment = asked.truncatedTo(ChronoUnit.MILLIS);
    List<Name> bases = timelines.basesOf(moment);
    Manifest base =
        bases.stream()
            .flatMap(name -> repository.intactBackup(name).stream())
            .findFirst()
            .orElseThrow(
                () ->
                    repository.damaged(
                        Repository.BACKUPS,
                        bases.get(0).file(),
                        "cannot be read, nor can its copy"));
    List<Name> path = timelines.path(base.name(), moment.toEpochMilli());
    // Damage is reported when the segments are replayed, where it may be skipped.
    Optional<Manifest> last = Optional.empty();
    for (int i = path.size() - 1; i >= 0 && last.isEmpty(); i--) {
      Name segment = path.get(i);
      last = Repository.unlessDamaged(() -> repository.segment(segment), problem -> {});
    }
    return new Restore(
        repository,
        base,
        path,
        last.orElse(base).layout().at(moment.toEpochMilli()),
        problem -> {
          throw KvException.notApplied(ErrorCode.DAMAGED, problem);
        });
  }

  /**
   * Returns the same, going on past files that are damaged or missing. The keys in those are then
   * absent or out of date, and transactions may be split.
   *
   * @param skipped is told of each such file, and what it held
   */
  public Restore skippingDamaged(Consumer<String> skipped) {
    return new Restore(repository, base, path, layout, skipped);
  }

  /** Returns the moment. */
  public Instant moment() {
    return Instant.ofEpochMilli(layout.millis());
  }

  /**
   * Returns the moment of the backup that this builds on; eventual pools are as that found them.
   */
  public Instant backup() {
    return base.name().moment();
  }

  /**
   * Returns the pool, route and limits that a keyspace had.
   *
   * @throws KvException NOT_FOUND, with when it last existed if the archive knows
   */
  public KeyspaceRoute keyspace(String name) {
    KeyspaceRoute route = layout.routes().get(name);
    if (route == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "there was no keyspace %s at %s (expected: one of %s)%s"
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
   * Makes the store anew in an empty engine of any kind, which {@code EmbeddedKv.open} then takes.
   * Entries keep their versions. Durable on return; after a failure the engine is of no use.
   *
   * @throws KvException UNSUPPORTED if the backup is of a cluster
   */
  public void into(StorageEngine engine) {
    StoreExport.restore(this, engine, repository.platform.random());
  }

  /**
   * Writes the entries of one keyspace into an empty keyspace of any store, with new versions.
   * Until this has returned, readers see a part of them and older values; so they do after a
   * failure.
   *
   * @throws KvException CONDITION_FAILED if the target has entries
   */
  public void into(Keyspace target, String keyspace) {
    KeyspaceRoute route = keyspace(keyspace);
    if (new ScanIterator(target, Scan.all().keysOnly().limit(1)).hasNext()) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "keyspace %s has entries (expected: none); restore under another name"
              .formatted(target.name()));
    }
    KeyspaceWriter writer = new KeyspaceWriter(target);
    replay(Set.of(route.number()), writer::add);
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
        slice
            .layers()
            .forEach(
                layer ->
                    replay(
                        Repository.DATA,
                        layer.rows(),
                        "entries of " + base.describe(slice),
                        row -> true,
                        sink));
      }
    }
    Predicate<Row> wanted = row -> keyspaces.contains(row.keyspace());
    replay(Repository.DATA, base.changes(), "changes made during the backup", wanted, sink);
    long reached = base.layout().millis();
    for (Name segment : path) {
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

  /** Writes many rows at once through the API, but never two of one key. */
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
      if (pending.size() >= WRITES_AT_ONCE || bytes >= BYTES_AT_ONCE) {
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
