package dev.quoin.kv.storage.rocks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.rocksdb.LiveFileMetaData;

/** The files of one table at one moment, and what their metadata says about garbage. */
record TableFiles(List<LiveFileMetaData> all) {
  /** Twice the number at which RocksDB starts to compact level 0. */
  private static final int MANY_LEVEL_0_FILES = 8;

  long bytes() {
    return all.stream().mapToLong(LiveFileMetaData::size).sum();
  }

  /** Assumes that each tombstone deletes one entry of average size. */
  long estimateLiveBytes() {
    long puts = all.stream().mapToLong(TableFiles::puts).sum();
    long deletes = all.stream().mapToLong(LiveFileMetaData::numDeletions).sum();
    return (long) ((double) bytes() * Math.max(0, puts - deletes) / Math.max(1, puts));
  }

  /** Returns whether far more data awaits compaction than in a store that stays open. */
  boolean isCompactionBehind(int lastLevel, long stepBytes) {
    long last =
        all.stream().filter(f -> f.level() == lastLevel).mapToLong(LiveFileMetaData::size).sum();
    return all.stream().filter(file -> file.level() == 0).count() >= MANY_LEVEL_0_FILES
        || bytes() - last > stepBytes + last / 2;
  }

  /**
   * Returns the files in which newer files probably hide at least {@code ratio} of the entries,
   * those with the most garbage first, or none if compacting them would free less than {@code
   * minBytes}.
   *
   * <p>The metadata does not say which entries are hidden. The estimate spreads them over the older
   * files in the newer file's key range, by size, so that a few deletes of large values count too.
   *
   * @param hiding returns the number of a file's entries that may each hide an older one
   */
  List<LiveFileMetaData> wasteful(
      ToLongFunction<LiveFileMetaData> hiding, double ratio, long minBytes) {
    double[] hidden = new double[all.size()];
    for (LiveFileMetaData newer : all) {
      long entries = hiding.applyAsLong(newer);
      if (entries > 0) {
        int[] older =
            IntStream.range(0, all.size()).filter(i -> covers(newer, all.get(i))).toArray();
        double bytes = (double) Arrays.stream(older).mapToLong(i -> all.get(i).size()).sum();
        for (int i : older) {
          hidden[i] += entries * (all.get(i).size() / bytes) / (double) puts(all.get(i));
        }
      }
    }
    List<Integer> chosen = new ArrayList<>();
    double freed = 0;
    for (int i = 0; i < hidden.length; i++) {
      if (hidden[i] >= ratio) {
        chosen.add(i);
        freed += Math.min(1, hidden[i]) * (double) all.get(i).size();
      }
    }
    chosen.sort(Comparator.comparingDouble(i -> -hidden[i]));
    return freed < (double) minBytes ? List.of() : chosen.stream().map(all::get).toList();
  }

  /** Returns whether entries of {@code newer} can hide puts of {@code older}. */
  private static boolean covers(LiveFileMetaData newer, LiveFileMetaData older) {
    boolean isOlder =
        older.level() > newer.level()
            || (newer.level() == 0 && older.largestSeqno() < newer.smallestSeqno());
    return isOlder
        && puts(older) > 0
        && Arrays.compareUnsigned(older.smallestKey(), newer.largestKey()) <= 0
        && Arrays.compareUnsigned(newer.smallestKey(), older.largestKey()) <= 0;
  }

  private static long puts(LiveFileMetaData file) {
    return file.numEntries() - file.numDeletions();
  }
}
