package dev.quoin.kv.simulation.check;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Identity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Writes to a cluster, and knows what a restore of each moment must hold. Each transaction also
 * adds a marker key, whose timestamp in the live cluster shows whether and when it took effect.
 */
public final class RestoreModel {
  private static final int KEYS = 6;

  private record Write(String keyspace, String marker, String put, String deleted) {}

  private record Timed(Write write, long time) {}

  private final Map<String, Write> writes = new HashMap<>();

  /**
   * The writes of each cluster that has owned the location, by the last moment that it wrote there.
   */
  private final NavigableMap<Long, List<Timed>> eras = new TreeMap<>();

  /**
   * For each keyspace of a new pool, the time of the older pools at its creation. Its own clock may
   * have been behind, so its writes can fall on either side of an earlier moment.
   */
  private final Map<String, Long> createdMillis = new HashMap<>();

  /** Runs one transaction, which may fail. */
  public void write(Kv kv, String keyspace, SplittableRandom random) {
    int key = random.nextInt(KEYS);
    Write write =
        new Write(
            keyspace, "w" + writes.size(), "k" + key, "k" + (key + random.nextInt(1, KEYS)) % KEYS);
    writes.put(write.marker(), write);
    kv.transact(tx -> {
      tx.put(keyspace, utf8(write.marker()), utf8(write.marker()));
      tx.put(keyspace, utf8(write.put()), utf8(write.marker()));
      tx.delete(keyspace, utf8(write.deleted()));
      return true;
    });
  }

  public void created(String keyspace, long millis) {
    createdMillis.put(keyspace, millis);
  }

  /** Returns the latest time of any of some groups. */
  public static long now(Export cluster, List<Long> groups) {
    return groups.stream().mapToLong(group -> cluster.seal(group, 0).millis()).max().orElseThrow();
  }

  /** Reads which writes the owner holds, and returns the time of the last one. */
  public long observe(Export owner) {
    Layout layout = owner.layout();
    List<Timed> found = new ArrayList<>();
    for (ShardMap.KeyspaceRoute route : layout.routes().values()) {
      for (long group : layout.pool(route).groups()) {
        // The second seal waits for prepared transactions.
        long position = owner.seal(group, owner.seal(group, 0).millis()).position();
        for (Export.Scanned entry :
            owner.scan(group, route.number(), null, 0, position).entries()) {
          Write write = writes.get(entry.key().toUtf8());
          if (write != null) {
            found.add(
                new Timed(
                    write,
                    ValueHeader.decode(
                            route.name(), entry.key(), Objects.requireNonNull(entry.stored()))
                        .timestamp()));
          }
        }
      }
    }
    eras.put(Long.MAX_VALUE, inOrder(found));
    return found.stream().mapToLong(each -> HybridLogicalClock.millis(each.time())).max().orElse(0);
  }

  /**
   * A restore keeps only the milliseconds of archived timestamps, so ties go by the order of the
   * calls.
   */
  private static List<Timed> inOrder(List<Timed> found) {
    return found.stream()
        .sorted(
            Comparator.comparingLong((Timed each) -> HybridLogicalClock.millis(each.time()))
                .thenComparingInt(each -> Integer.parseInt(each.write().marker().substring(1))))
        .toList();
  }

  /** Records that the moments after {@code endMillis} belong to another cluster. */
  public void endEra(long endMillis) {
    eras.putIfAbsent(endMillis, writesAt(Long.MAX_VALUE));
  }

  private List<Timed> writesAt(long millis) {
    return Objects.requireNonNull(eras.ceilingEntry(millis)).getValue();
  }

  /**
   * Throws an {@link AssertionError} unless a restore holds exactly what the owner held at its
   * moment.
   */
  void check(Restore restore) {
    long moment = restore.moment().toEpochMilli();
    Map<String, String> expected = new TreeMap<>();
    for (Timed timed : writesAt(moment)) {
      Write write = timed.write();
      if (HybridLogicalClock.millis(timed.time()) <= moment
          && isDecided(write.keyspace(), moment)) {
        expected.put(write.keyspace() + "/" + write.marker(), write.marker());
        expected.put(write.keyspace() + "/" + write.put(), write.marker());
        expected.remove(write.keyspace() + "/" + write.deleted());
      }
    }
    Map<String, String> restored = contents(restore);
    if (!restored.equals(expected)) {
      throw new AssertionError(
          "the restore of %s lacks %s and wrongly holds %s"
              .formatted(
                  restore.moment(), without(expected, restored), without(restored, expected)));
    }
  }

  private boolean isDecided(String keyspace, long moment) {
    return moment >= createdMillis.getOrDefault(keyspace, 0L);
  }

  private Map<String, String> contents(Restore restore) {
    Map<Integer, String> names = new HashMap<>();
    restore.layout().routes().forEach((name, route) -> names.put(route.number(), name));
    Map<String, String> contents = new TreeMap<>();
    restore.replay(row -> {
      String keyspace = Objects.requireNonNull(names.get(row.keyspace()));
      String key = keyspace + "/" + row.key().toUtf8();
      Bytes stored = row.stored();
      if (stored == null) {
        contents.remove(key);
      } else if (!keyspace.equals(Identity.ACCOUNTS)
          && isDecided(keyspace, restore.moment().toEpochMilli())) {
        contents.put(
            key,
            Objects.requireNonNull(ValueHeader.readUnexpired(keyspace, row.key(), stored, 0))
                .value()
                .toUtf8());
      }
    });
    return contents;
  }

  private static List<Map.Entry<String, String>> without(
      Map<String, String> all, Map<String, String> others) {
    return all.entrySet().stream().filter(entry -> !others.entrySet().contains(entry)).toList();
  }
}
