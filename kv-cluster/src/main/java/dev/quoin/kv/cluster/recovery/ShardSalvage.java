package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.entry.TableReader.Unreadable;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes an intact engine for one shard from the replicas on stopped nodes. It uses a replica
 * without damage if there is one, and otherwise takes each unreadable range of one replica from
 * another. The replicas keep their data. Not thread-safe.
 */
final class ShardSalvage {
  private static final long BATCH_BYTES = 4 << 20;

  /**
   * Data that a replica lacks, or may have in an outdated form.
   *
   * @param table the affected table, or null if it is unknown
   * @param keys the affected keys, or null if they are unknown
   * @param key the only affected key, or null
   * @param description what is wrong, for a person to read
   */
  record Loss(
      @Nullable String table, @Nullable KeyRange keys, @Nullable Bytes key, String description) {
    static Loss unknown(String description) {
      return new Loss(null, null, null, description);
    }

    static Loss of(Unreadable range) {
      KeyRange keys = range.keys();
      String extent =
          range.key() != null
              ? ""
              : "keys from %s to %s are unreadable: "
                  .formatted(
                      Objects.requireNonNullElse(keys.from(), "the start"),
                      Objects.requireNonNullElse(keys.to(), "the end"));
      return new Loss(range.table(), keys, range.key(), extent + range.cause().getMessage());
    }

    static Loss of(Damage damage) {
      Bytes key = damage.key();
      String effect = damage.effect() == Damage.Effect.STALE ? "may be outdated: " : "";
      return new Loss(
          damage.table(),
          key == null ? null : KeyRange.single(key),
          key,
          effect + damage.description());
    }

    boolean isUnknown() {
      return table == null || keys == null;
    }

    /** Returns whether the two may affect the same entry. */
    boolean overlaps(Loss other) {
      if (table == null || other.table == null || keys == null || other.keys == null) {
        return true;
      }
      return table.equals(other.table)
          && beginsBeforeEnd(keys, other.keys)
          && beginsBeforeEnd(other.keys, keys);
    }

    private static boolean beginsBeforeEnd(KeyRange one, KeyRange other) {
      return !new KeyRange(one.from(), other.to()).isEmpty();
    }
  }

  /** An engine in the scratch directory, and what it lacks. */
  record Copy(StorageEngine engine, List<Loss> losses) {
    boolean hasUnknownLosses() {
      return losses.stream().anyMatch(Loss::isUnknown);
    }
  }

  private final NodeStorage storage;
  private final Path scratch;
  private final Closers opened;
  private int directories;

  /**
   * Prepares the salvage of one shard.
   *
   * @param scratch the start of the names of the directories for copies
   * @param opened receives the engines that are opened there
   */
  ShardSalvage(NodeStorage storage, Path scratch, Closers opened) {
    this.storage = storage;
    this.scratch = scratch;
    this.opened = opened;
  }

  /**
   * Returns a new engine with the data of the replicas, all of which is readable.
   *
   * @param replicas in the order of preference; at least one
   * @param advance brings a copy of any of them to the same state, or throws DAMAGED if it cannot
   * @throws KvException DAMAGED if none of them is usable
   */
  Copy recover(List<Source> replicas, Consumer<StorageEngine> advance) {
    List<KvException> failures = new ArrayList<>();
    List<Copy> copies = new ArrayList<>();
    List<Source> uncopied = new ArrayList<>();
    for (Source replica : replicas) {
      Copy copy = attempt(() -> checkpoint(replica, advance), failures);
      if (copy == null) {
        uncopied.add(replica);
      } else if (copy.losses.isEmpty()) {
        return copy;
      } else {
        copies.add(copy);
      }
    }
    for (Source replica : uncopied) {
      Stream.ofNullable(attempt(() -> readableParts(replica, advance), failures))
          .forEach(copies::add);
    }
    if (copies.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED, String.valueOf(failures.get(0).getMessage()), failures.get(0));
    }
    copies.sort(Comparator.comparing(Copy::hasUnknownLosses));
    return combine(
        copies.get(0), copies.stream().skip(1).filter(copy -> !copy.hasUnknownLosses()).toList());
  }

  /** Returns null if the replica is too damaged for this way of copying it. */
  private static @Nullable Copy attempt(Supplier<Copy> copy, List<KvException> failures) {
    try {
      return copy.get();
    } catch (KvException e) {
      // The others are from an engine that misses its marker, has no salvage, or finds no store.
      if (!TableReader.isUnreadable(e)
          && e.code() != ErrorCode.INVALID_ARGUMENT
          && e.code() != ErrorCode.UNSUPPORTED
          && e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      failures.add(e);
      return null;
    }
  }

  private Path newDirectory() {
    return scratch.resolveSibling(scratch.getFileName() + "-" + directories++);
  }

  /** Returns a new, empty engine. */
  StorageEngine newEngine() {
    return open(newDirectory());
  }

  private StorageEngine open(Path directory) {
    StorageEngine engine = storage.open(directory);
    opened.add(engine::close);
    return engine;
  }

  /** The directory of an engine, and what is known to be wrong with it. */
  record Source(Path engine, List<Loss> losses) {
    static Source activeIn(ReplicaDirectory replica) {
      List<Loss> losses = new ArrayList<>();
      if (replica.isMarkedAsDiffering()) {
        losses.add(Loss.unknown("the only usable replica is known to differ from the others"));
      } else if (replica.provenance().isDisputed()) {
        losses.add(
            Loss.unknown(
                "the replicas differed, and %s is used; recover from each disk alone to compare them"
                    .formatted(replica.engine())));
      }
      return new Source(replica.engine(), losses);
    }

    static Source setAside(Path engine) {
      return new Source(
          engine,
          List.of(Loss.unknown("%s is used, which a rebuild had set aside".formatted(engine))));
    }
  }

  /** Copies the files of a replica, including any damage in them. */
  private Copy checkpoint(Source replica, Consumer<StorageEngine> advance) {
    Path directory = newDirectory();
    try (StorageEngine original = storage.open(replica.engine())) {
      // Without checksums, a damaged pointer would hide entries from every scan.
      if (!original.capabilities().contains(Capability.CHECKSUMS)) {
        original.verify();
      }
      original.checkpoint(directory);
    }
    StorageEngine engine = open(directory);
    advance.accept(engine);
    List<Loss> losses = new ArrayList<>(replica.losses);
    TableReader reader = TableReader.of(engine).reporting(range -> losses.add(Loss.of(range)));
    engine.tableNames().forEach(name -> reader.read(engine.table(name), null, row -> true));
    return new Copy(engine, losses);
  }

  /** Copies what the engine's own salvage can read, for a replica that is unusable as it is. */
  private Copy readableParts(Source replica, Consumer<StorageEngine> advance) {
    List<Loss> losses = new ArrayList<>(replica.losses);
    Consumer<Damage> findings =
        damage -> {
          if (damage.effect() == Damage.Effect.LOST || damage.effect() == Damage.Effect.STALE) {
            losses.add(Loss.of(damage));
          }
        };
    StorageEngine target = newEngine();
    try (StorageEngine source =
        storage
            .engine()
            .openDamaged(replica.engine(), storage.platform(), storage.settings(), findings)) {
      for (String table : source.tableNames()) {
        copy(source, table, KeyRange.all(), target, range -> losses.add(Loss.of(range)));
      }
      source.verify();
    }
    advance.accept(target);
    return new Copy(target, losses);
  }

  private Copy combine(Copy first, List<Copy> others) {
    StorageEngine target = newEngine();
    for (String table : first.engine.tableNames()) {
      // The losses already list what is unreadable.
      copy(first.engine, table, KeyRange.all(), target, range -> {});
    }
    List<Loss> remaining = new ArrayList<>();
    for (Loss loss : first.losses) {
      Optional<Copy> source =
          others.stream()
              .filter(other -> other.losses.stream().noneMatch(loss::overlaps))
              .findFirst();
      String table = loss.table;
      KeyRange keys = loss.keys;
      if (table == null || keys == null || source.isEmpty()) {
        remaining.add(loss);
        continue;
      }
      if (loss.key != null) {
        target.delete(target.table(table), loss.key, StoreLayout.unlogged(target));
      }
      copy(source.get().engine, table, keys, target, range -> remaining.add(Loss.of(range)));
    }
    return new Copy(target, remaining);
  }

  private static void copy(
      StorageEngine source,
      String name,
      KeyRange keys,
      StorageEngine target,
      Consumer<Unreadable> skipped) {
    Table table = target.table(name);
    Loss wanted = new Loss(name, keys, null, "");
    try (WriteBatch batch = target.newBatch()) {
      TableReader.of(source)
          .reporting(range -> {
            if (Loss.of(range).overlaps(wanted)) {
              skipped.accept(range);
            }
          })
          .read(
              source.table(name),
              keys.from(),
              row -> {
                if (!keys.contains(row.key())) {
                  return false;
                } else if (batch.count() > 0
                    && batch.bytes() + row.stored().length() > BATCH_BYTES) {
                  target.write(batch, StoreLayout.unlogged(target));
                  batch.clear();
                }
                batch.put(table, row.key(), row.stored());
                return true;
              });
      target.write(batch, StoreLayout.unlogged(target));
    }
  }
}
