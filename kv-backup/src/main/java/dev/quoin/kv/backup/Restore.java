package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.export.VersionFloor;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A restorable image of a store at one moment, consisting of a backup and the archived changes from
 * that backup to the moment. Thread-safe. Obtained from {@link Backups#at} or {@link
 * Backups#latest}.
 *
 * <p>Restoring blocks. If a required file is missing or corrupt, it uses an earlier backup and the
 * archive. If those cannot replace the file, it fails with DAMAGED and names the file, unless
 * {@link #skippingDamaged} is used. Entries keep their expiry times. If the location is writable,
 * pruning leaves a running restore alone for two days.
 */
public final class Restore implements Image {
  private static final int MAX_PENDING_WRITES = 256;
  private static final int MAX_PENDING_BYTES = 4 << 20;

  private final Repository repository;
  private final Route route;
  private final Layout layout;

  /** Why the layout may be out of date, or null. */
  private final @Nullable String layoutProblem;

  private final @Nullable Consumer<String> skipped;
  private volatile Instant backup;

  private Restore(
      Repository repository,
      Route route,
      Layout layout,
      @Nullable String layoutProblem,
      @Nullable Consumer<String> skipped) {
    this.repository = repository;
    this.route = route;
    this.layout = layout;
    this.layoutProblem = layoutProblem;
    this.skipped = skipped;
    this.backup = route.base().name().moment();
  }

  static Restore plan(Repository repository, Timelines timelines, Instant requested) {
    Route route = Route.shortest(repository, timelines, requested.truncatedTo(ChronoUnit.MILLIS));
    Inspection found = new Inspection(repository);
    Layout layout = PastLayout.at(repository, route, found);
    if (layoutProblem(route, found) != null) {
      route = route.detour(repository, found, keyspace -> true).orElse(route);
      layout = PastLayout.at(repository, route, found);
      found.publish();
    }
    String problem = layoutProblem(route, found);
    return new Restore(
        repository,
        route,
        layout,
        problem == null
            ? null
            : "%s; it holds the changes up to %s, and %s"
                .formatted(
                    problem,
                    route.moment(),
                    Coverage.of(repository, found, keyspace -> true).describeNear(route.moment())),
        null);
  }

  private static @Nullable String layoutProblem(Route route, Inspection found) {
    List<ManifestName> path = route.path();
    return path.isEmpty() ? null : found.problems(path.getLast()).stream().findFirst().orElse(null);
  }

  private void checkLayout() {
    if (layoutProblem != null && skipped == null) {
      throw KvException.notApplied(ErrorCode.DAMAGED, layoutProblem);
    }
  }

  /**
   * Returns a copy of this restore that skips missing and damaged files. The keys in those files
   * are then absent or stale, and transactions may be partly restored.
   *
   * @param skipped receives a description of each skipped file and its content
   */
  public Restore skippingDamaged(Consumer<String> skipped) {
    return new Restore(repository, route, layout, layoutProblem, skipped);
  }

  Repository repository() {
    return repository;
  }

  /** Returns the point in time that is restored. */
  public Instant moment() {
    return Instant.ofEpochMilli(layout.millis());
  }

  /**
   * Returns the moment of the base backup, which is an earlier one after a restore has had to avoid
   * damage. Keyspaces in eventual pools are restored as that backup found them, because their
   * changes are not archived.
   */
  public Instant backup() {
    return backup;
  }

  /**
   * Returns the pool, route and limits that a keyspace had at the restored moment.
   *
   * @throws KvException NOT_FOUND if the keyspace did not exist then; the message gives the last
   *     moment before a drop, if it finds one
   */
  public KeyspaceRoute keyspace(String name) {
    checkLayout();
    KeyspaceRoute found = layout.routes().get(name);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "there was no keyspace %s at %s (available: %s)%s"
              .formatted(
                  name,
                  moment(),
                  layout.routes().keySet(),
                  DroppedKeyspace.describeDrops(repository, name, layout.millis())));
    }
    return found;
  }

  /**
   * Restores the whole store into an empty engine of any type, which can then be passed to {@code
   * EmbeddedKv.open}. Entries keep their versions, and keyspaces their capacities. The data is
   * durable on return; after a failure, discard the engine's contents.
   *
   * @throws KvException UNSUPPORTED if the backup was taken from a cluster, or the engine cannot
   *     hold the keys that one of its keyspaces allows
   */
  public void into(StorageEngine engine) {
    StoreExport.restore(this, engine, repository.platform.random());
  }

  /**
   * Restores the keyspace named {@code keyspace} into an empty keyspace of any store. Entries get
   * new versions. The restore is not atomic: while it runs, and after a failure, readers may see
   * missing entries and outdated values. So stop the workers of its queues and tasks first, or they
   * repeat finished jobs. The target keeps its own route, quota and capacity.
   *
   * @throws KvException CONDITION_FAILED if {@code target} is not empty; NOT_FOUND if the keyspace
   *     did not exist at the restored moment; TOO_LARGE, before any write, if a key exceeds the
   *     target's limit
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
    int number = keyspace(keyspace).number();
    for (ScanIterator all = new ScanIterator(target, Scan.all().keysOnly()); all.hasNext(); ) {
      Bytes key = all.next().key();
      if (keys.test(key)) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "keyspace %s is not empty (it has the key %s), and a restore overwrites nothing"
                .formatted(target.name(), key));
      }
    }
    checkKeysFit(target, keyspace, keys);
    KeyspaceWriter writer = new KeyspaceWriter(target);
    replay(
        Set.of(number),
        row -> {
          if (keys.test(row.key())) {
            writer.add(row);
          }
        });
    writer.flush();
  }

  /** A read fails for a key that a write would reject. The backup is read only if one might. */
  private void checkKeysFit(Keyspace target, String keyspace, Predicate<Bytes> keys) {
    int limit = keyspace(keyspace).keyLimitBytes();
    if (!KeyspaceLimits.allowsLongKeys(limit) || accepts(target, limit)) {
      return;
    }
    int longest = largest(keyspace, keys).keyBytes();
    if (longest > 0 && !accepts(target, longest)) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "the backup has keys of up to %s bytes, which exceeds the key limit of keyspace %s; raise it with 'kv keyspace limits', which needs the engine mmap or rocks"
              .formatted(longest, target.name()));
    }
  }

  private static boolean accepts(Keyspace target, int keyBytes) {
    try {
      var _ = target.get(Bytes.copyOf(new byte[keyBytes]));
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.TOO_LARGE) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Reads the backup, and returns the longest key and value that restoring some keys would write.
   */
  @Internal
  public SizeLimits largest(String keyspace, Predicate<Bytes> keys) {
    int number = keyspace(keyspace).number();
    AtomicInteger keyBytes = new AtomicInteger();
    AtomicInteger valueBytes = new AtomicInteger();
    Consumer<Row> measure =
        row -> {
          Bytes stored = row.stored();
          if (keys.test(row.key())) {
            keyBytes.accumulateAndGet(row.key().length(), Math::max);
            int length = stored == null ? 0 : stored.length() - ValueHeader.trusted(stored).bytes();
            valueBytes.accumulateAndGet(length, Math::max);
          }
        };
    // The restore itself reports damage.
    var _ = new Replay(repository, route, each -> each == number, measure, problem -> {}).run();
    return new SizeLimits(keyBytes.get(), valueBytes.get());
  }

  @Internal
  @Override
  public Layout layout() {
    return layout;
  }

  @Override
  @Internal
  public void replay(Consumer<Row> sink) {
    replay(
        layout.routes().values().stream().map(KeyspaceRoute::number).collect(Collectors.toSet()),
        sink);
  }

  private void replay(Set<Integer> keyspaces, Consumer<Row> sink) {
    checkLayout();
    backup =
        new Replay(repository, route, keyspaces::contains, sink, this::damaged)
            .run()
            .base()
            .name()
            .moment();
  }

  private void damaged(String problem) {
    if (skipped == null) {
      throw KvException.notApplied(ErrorCode.DAMAGED, problem);
    }
    skipped.accept(problem);
  }

  @Internal
  @Override
  public VersionFloor reserveVersions(String copyId) {
    return RestoreCounter.next(repository, copyId);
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
