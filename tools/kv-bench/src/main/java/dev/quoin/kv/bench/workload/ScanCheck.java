package dev.quoin.kv.bench.workload;

import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a scan returns each expected entry once, and in key order if the store is ordered. It
 * checks many entries at a time, so that the caller can subtract that time.
 */
final class ScanCheck implements Contender.EntrySink {
  private static final int MAX_PENDING_BYTES = 256 << 10;

  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Scanned(byte[] key, int keyOffset, int keyLength, byte[] value, int offset, int length) {}

  private final Dataset data;
  private final Ledger ledger;
  private final int step;
  private final long count;

  /** The ordinals seen so far, if they may come in any order. */
  private final @Nullable BitSet unordered;

  private final List<Scanned> pending = new ArrayList<>();
  private long pendingBytes;
  private long next;
  private long seen;
  private long checkNanos;

  private ScanCheck(
      Dataset data, Ledger ledger, long first, int step, long count, boolean isOrdered) {
    this.data = data;
    this.ledger = ledger;
    this.next = first;
    this.step = step;
    this.count = count;
    this.unordered = isOrdered ? null : new BitSet();
  }

  static ScanCheck all(Dataset data, Ledger ledger, boolean isOrdered, boolean reverse) {
    return new ScanCheck(
        data,
        ledger,
        reverse ? data.entries() - 1 : 0,
        reverse ? -1 : 1,
        data.entries() - ledger.deleted(),
        isOrdered);
  }

  static ScanCheck range(Dataset data, Ledger ledger, long first, long count) {
    return new ScanCheck(data, ledger, first, 1, count, true);
  }

  @Override
  public void entry(
      byte[] key, int keyOffset, int keyLength, byte[] value, int offset, int length) {
    pending.add(new Scanned(key, keyOffset, keyLength, value, offset, length));
    pendingBytes += keyLength + length;
    if (pendingBytes > MAX_PENDING_BYTES && count > Phase.CHUNK) {
      checkPending();
    }
  }

  private void checkPending() {
    long start = System.nanoTime();
    pending.forEach(this::check);
    pending.clear();
    pendingBytes = 0;
    checkNanos += System.nanoTime() - start;
  }

  private void check(Scanned entry) {
    while (next >= 0 && next < data.entries() && ledger.version(next) == Ledger.DELETED) {
      next += step;
    }
    long expected = next;
    next += step;
    long ordinal = data.ordinal(entry.key, entry.keyOffset, entry.keyLength, expected);
    if (ordinal < 0 || (unordered == null ? ordinal != expected : unordered.get((int) ordinal))) {
      throw new IllegalStateException(
          "the scan skipped, repeated or invented a key: it returned %s after %s entries"
              .formatted(UnsafeBytes.wrap(entry.key, entry.keyOffset, entry.keyLength), seen));
    }
    if (unordered != null) {
      unordered.set((int) ordinal);
    }
    int version = ledger.version(ordinal);
    if (version == Ledger.DELETED) {
      throw new IllegalStateException("the scan returned a deleted key");
    }
    data.check(ordinal, version, version, entry.value, entry.offset, entry.length);
    seen++;
  }

  /** Checks the remaining entries and their number. */
  void end() {
    checkPending();
    if (seen != count) {
      throw new IllegalStateException(
          "the scan returned %s entries instead of %s".formatted(seen, count));
    }
  }

  /** Returns the time that the checks have taken. */
  long checkNanos() {
    return checkNanos;
  }
}
