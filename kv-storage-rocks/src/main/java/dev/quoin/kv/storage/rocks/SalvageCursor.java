package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.ScanRange;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractRocksIterator;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * A scan of a whole table that continues after damage.
 *
 * <p>RocksDB's iterator merges all files, and fails wherever one of them is unreadable. From the
 * first failure on, this cursor takes candidate keys from the memtables and from each file
 * separately, and looks every one up. Thanks to the Bloom filters, a lookup rarely touches a
 * damaged block unless the key was in it. If it does, the newest readable value is returned and
 * reported as stale.
 */
final class SalvageCursor implements Cursor {
  /** The number of bytes after the last readable key to which the end of a gap is resolved. */
  private static final int SEARCH_BYTES = 256;

  private final RocksTable table;
  private final RocksDB db;
  private final Path directory;
  private final Consumer<Damage> findings;
  private final NativeObjects natives = new NativeObjects();
  private final PriorityQueue<Source> sources =
      new PriorityQueue<>(
          Comparator.<Source, Bytes>comparing(source -> source.key)
              .thenComparingInt(source -> source.age));
  private @Nullable Cursor intact;
  private Bytes key = Bytes.EMPTY;
  private Bytes value = Bytes.EMPTY;

  /** The caller must be inside the table's gate, and must close this cursor before the database. */
  SalvageCursor(RocksTable table, RocksDB db, Path directory, Consumer<Damage> findings) {
    this.table = table;
    this.db = db;
    this.directory = directory;
    this.findings = findings;
    this.intact = new RocksCursor(table, db, ScanRange.all(), null);
  }

  @Override
  public boolean next() {
    int ticket = table.enter();
    try {
      if (intact != null) {
        try {
          return intact.next() && found(intact.key(), intact.value());
        } catch (KvException e) {
          rethrowIfClosed(e);
          intact.close();
          intact = null;
          openSources();
        }
      }
      return nextCandidate();
    } catch (RocksDBException e) {
      throw RocksErrors.notApplied("cannot list the files of " + table, e);
    } finally {
      table.leave(ticket);
    }
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public Bytes value() {
    return value;
  }

  @Override
  public void close() {
    if (intact != null) {
      intact.close();
    }
    sources.clear();
    natives.close();
  }

  private boolean found(Bytes newKey, Bytes newValue) {
    key = newKey;
    value = newValue;
    return true;
  }

  private void openSources() throws RocksDBException {
    ReadOptions unflushed = natives.own(new ReadOptions()).setReadTier(ReadTier.MEMTABLE_TIER);
    natives
        .own(new Source(() -> db.newIterator(table.handle, unflushed), 0, Bytes.EMPTY, Bytes.EMPTY))
        .start();
    List<LiveFileMetaData> files = new ArrayList<>(table.files(db).all());
    files.sort(
        Comparator.comparingInt(LiveFileMetaData::level)
            .thenComparingLong(file -> -file.largestSeqno()));
    Options options = natives.own(new Options());
    ReadOptions read = natives.own(new ReadOptions());
    int age = 0;
    for (LiveFileMetaData file : files) {
      Bytes first = UnsafeBytes.wrap(file.smallestKey());
      Bytes last = UnsafeBytes.wrap(file.largestKey());
      try {
        SstFileReader reader = natives.own(new SstFileReader(options));
        reader.open(directory + file.fileName());
        natives.own(new Source(() -> reader.newIterator(read), ++age, first, last)).start();
      } catch (RocksDBException e) {
        reportGap(e, first, last);
      }
    }
  }

  private boolean nextCandidate() {
    for (Source source = sources.poll(); source != null; source = sources.poll()) {
      Bytes candidate = source.key;
      Bytes current = null;
      if (candidate.compareTo(key) > 0) {
        key = candidate;
        current = lookUp(source);
      }
      source.advance();
      if (current != null) {
        return found(candidate, current);
      }
    }
    return false;
  }

  private @Nullable Bytes lookUp(Source newest) {
    try {
      return table.engine.get(table, newest.key);
    } catch (KvException e) {
      rethrowIfClosed(e);
      findings.accept(Damage.stale(table.name(), newest.key, String.valueOf(e.getMessage())));
      return newest.readValue();
    }
  }

  private static void rethrowIfClosed(KvException e) {
    if (e.code() == ErrorCode.CLOSED) {
      throw e;
    }
  }

  private void reportGap(RocksDBException cause, Bytes from, Bytes to) {
    findings.accept(
        Damage.lost(
            table.name(), null, "%s (keys from %s to %s)".formatted(cause.getMessage(), from, to)));
  }

  /** The entries of the memtables or of one file. A lower age means newer entries. */
  private final class Source implements AutoCloseable {
    private final Supplier<AbstractRocksIterator<?>> iterators;
    private final int age;
    private final Bytes last;
    private AbstractRocksIterator<?> iterator;
    private Bytes key;

    Source(Supplier<AbstractRocksIterator<?>> iterators, int age, Bytes first, Bytes last) {
      this.iterators = iterators;
      this.iterator = iterators.get();
      this.age = age;
      this.key = first;
      this.last = last;
    }

    Bytes readKey() {
      return UnsafeBytes.wrap(
          iterator instanceof SstFileReaderIterator file
              ? file.key()
              : ((RocksIterator) iterator).key());
    }

    Bytes readValue() {
      return UnsafeBytes.wrap(
          iterator instanceof SstFileReaderIterator file
              ? file.value()
              : ((RocksIterator) iterator).value());
    }

    @Override
    public void close() {
      iterator.close();
    }

    void start() {
      iterator.seekToFirst();
      enqueue();
    }

    void advance() {
      iterator.next();
      enqueue();
    }

    private void enqueue() {
      if (!iterator.isValid()) {
        try {
          iterator.status();
          return;
        } catch (RocksDBException e) {
          boolean resumed = skipGap();
          reportGap(e, key, resumed ? readKey() : last);
          if (!resumed) {
            return;
          }
        }
      }
      key = readKey();
      sources.add(this);
    }

    /**
     * Moves to the first readable entry after a damaged block, if there is one. RocksDB does not
     * expose the index, so this is an exponential search that treats keys as numbers.
     */
    private boolean skipGap() {
      int width = key.length() + SEARCH_BYTES;
      BigInteger bad = new BigInteger(1, Arrays.copyOf(key.toByteArray(), width));
      BigInteger end = new BigInteger(1, Arrays.copyOf(last.toByteArray(), width));
      BigInteger good = bad;
      BigInteger step = BigInteger.ONE;
      do {
        if (good.compareTo(end) >= 0) {
          return false;
        }
        bad = good;
        good = bad.add(step).min(end);
        step = step.shiftLeft(1);
      } while (!seek(good, width));
      while (good.subtract(bad).compareTo(BigInteger.ONE) > 0) {
        BigInteger middle = bad.add(good).shiftRight(1);
        if (seek(middle, width)) {
          good = middle;
        } else {
          bad = middle;
        }
      }
      return seek(good, width) && iterator.isValid();
    }

    /** Seeks to a key given as a number, and returns whether that met no damage. */
    private boolean seek(BigInteger position, int width) {
      // An iterator that has met damage can fail on intact blocks too.
      close();
      iterator = iterators.get();
      // The extra bit preserves leading zeros.
      byte[] digits = position.setBit(width * Byte.SIZE).toByteArray();
      iterator.seek(Arrays.copyOfRange(digits, 1, digits.length));
      try {
        iterator.status();
        return true;
      } catch (RocksDBException e) {
        return false;
      }
    }
  }
}
