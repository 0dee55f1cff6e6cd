package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks one short scan that races with overwrites and inserts. It must be created before the scan
 * begins, and then demands every write that had returned by that time.
 */
final class RacingScan implements Contender.EntrySink {
  private final Dataset data;
  private final RacingLedger ledger;
  private final Inserts inserts;
  private final Inserts.Progress before;
  private final long first;
  private final int[] oldest;
  private final List<ScanCheck.Scanned> scanned;

  RacingScan(
      Dataset data,
      RacingLedger ledger,
      Inserts inserts,
      Inserts.Progress before,
      long first,
      int limit) {
    this.data = data;
    this.ledger = ledger;
    this.inserts = inserts;
    this.before = before;
    this.first = first;
    this.scanned = new ArrayList<>(limit);
    this.oldest = new int[limit];
    Arrays.setAll(oldest, i -> first + i < data.entries() ? ledger.oldest(first + i) : 0);
  }

  int limit() {
    return oldest.length;
  }

  @Override
  public void entry(
      byte[] key, int keyOffset, int keyLength, byte[] value, int offset, int length) {
    scanned.add(new ScanCheck.Scanned(key, keyOffset, keyLength, value, offset, length));
  }

  /** Checks the entries that the scan has returned. */
  void end() {
    require(scanned.size() <= limit());
    Set<Long> inserted = new HashSet<>();
    long next = first;
    byte[] last = {};
    for (ScanCheck.Scanned entry : scanned) {
      byte[] key =
          Arrays.copyOfRange(entry.key(), entry.keyOffset(), entry.keyOffset() + entry.keyLength());
      require(Arrays.compareUnsigned(last, key) < 0);
      last = key;
      if (data.ordinal(key, 0, key.length, next) == next) {
        data.check(
            next,
            oldest[(int) (next - first)],
            ledger.newest(next),
            entry.value(),
            entry.offset(),
            entry.length());
        next++;
      } else {
        long number = inserts.numberOf(key, next - 1);
        require(number >= 0 && next > first);
        inserts.check(number, entry.value(), entry.offset(), entry.length());
        inserted.add(number);
      }
    }
    boolean reachedEnd = scanned.size() < limit();
    require(!reachedEnd || next == data.entries());
    for (long base = first; base < next; base++) {
      for (long n = inserts.first(base); n < before.end(); n += data.entries()) {
        if (before.has(n) && !inserted.contains(n)) {
          require(!reachedEnd && Arrays.compareUnsigned(inserts.key(n), last) > 0);
          break;
        }
      }
    }
  }

  private void require(boolean condition) {
    if (!condition) {
      throw new IllegalStateException(
          "the scan skipped, repeated or invented a key after key " + data.name(first));
    }
  }
}
