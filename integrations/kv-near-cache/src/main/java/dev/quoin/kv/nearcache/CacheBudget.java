package dev.quoin.kv.nearcache;

import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the total memory of near caches. At the limit, it evicts from the cache with the greatest
 * product of size and idle time, so busy caches get equal shares, and take those of idle ones.
 * Thread-safe.
 */
final class CacheBudget {
  static final CacheBudget PROCESS =
      new CacheBudget(() -> ProcessMemory.Caches.shareOf(ProcessMemory.spareBytes()));

  /** An eviction frees 1/STEPS of the limit, since choosing and resizing a cache is costly. */
  private static final int STEPS = 32;

  static {
    ProcessMemory.Caches.onShrink(PROCESS::evictToLimit);
  }

  /** The memory of one cache. It does not keep the cache from being collected. */
  final class Account extends WeakReference<Slots> {
    private final AtomicLong bytes = new AtomicLong();
    private volatile long usedInRound = round;

    private Account(Slots slots) {
      super(slots, collected);
    }

    void recordUse() {
      long now = round;
      // Written only when it changes, so that readers do not contend.
      if (usedInRound != now) {
        usedInRound = now;
      }
    }

    /** Counts bytes without evicting, so the cache may be locked. */
    void add(long more) {
      bytes.addAndGet(more);
      totalBytes.addAndGet(more);
    }

    /** Counts a new entry, and may evict from any cache. Never call with a cache locked. */
    void charge(long more) {
      recordUse();
      add(more);
      evictToLimit();
    }

    private double score() {
      return (double) bytes.get() * (round - usedInRound + 1);
    }
  }

  private final LongSupplier limitBytes;
  private final AtomicLong totalBytes = new AtomicLong();
  private final ReferenceQueue<Slots> collected = new ReferenceQueue<>();

  /** Guarded by this. */
  private final Set<Account> accounts = new LinkedHashSet<>();

  /** The number of evictions so far, which measures idle time. */
  private volatile long round;

  CacheBudget(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  synchronized Account open(Slots slots) {
    for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
      forget((Account) gone);
    }
    Account account = new Account(slots);
    accounts.add(account);
    return account;
  }

  private void forget(Account account) {
    accounts.remove(account);
    totalBytes.addAndGet(-account.bytes.getAndSet(0));
  }

  long usedBytes() {
    return totalBytes.get();
  }

  void evictToLimit() {
    if (totalBytes.get() > limitBytes.getAsLong()) {
      evict();
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only this method writes the round.
  private synchronized void evict() {
    Set<Account> candidates = new LinkedHashSet<>(accounts);
    candidates.stream().filter(account -> account.refersTo(null)).forEach(this::forget);
    long limit = limitBytes.getAsLong();
    if (totalBytes.get() <= limit) {
      return;
    }
    long excess = totalBytes.get() - (limit - limit / STEPS);
    while (excess > 0 && !candidates.isEmpty()) {
      Account victim =
          candidates.stream().max(Comparator.comparingDouble(Account::score)).orElseThrow();
      candidates.remove(victim);
      Slots slots = victim.get();
      long before = victim.bytes.get();
      if (slots != null && before > 0) {
        slots.evict(Math.min(1, (double) excess / before));
        long freed = before - victim.bytes.get();
        if (freed > 0) {
          // Small entries weigh more than their size, so evicting them may not have been enough.
          candidates.add(victim);
          excess -= freed;
        }
      }
    }
    round++;
  }
}
