package dev.quoin.kv.spi.lease;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An entry with an expiry of its own, for stores that keep no leases. It is renewed by being
 * written again, on the condition that nobody else has written it. Thread-safe.
 */
final class LeasedEntry extends Renewable {
  /** What it is for its lease. */
  enum Part {
    /** A ticket that waits: if it is gone, its owner queues again. */
    WAITING,
    /** A value of the application, which others may take over. */
    VALUE,
    /** A ticket that holds: without it the lease is lost. */
    HOLD
  }

  private final RunningLease lease;
  private final Keyspace keyspace;
  private final Bytes key;

  /** Recognizes the value while its version is unknown. */
  private final Predicate<Bytes> isOurValue;

  private volatile Part part;

  /** The version of the last write of a VALUE; null for a ticket, and while a write is in doubt. */
  private volatile @Nullable Version version;

  LeasedEntry(
      RunningLease lease,
      Keyspace keyspace,
      Bytes key,
      Predicate<Bytes> isOurValue,
      @Nullable Version version,
      long sentNanos) {
    super(lease.time(), sentNanos);
    this.lease = lease;
    this.keyspace = keyspace;
    this.key = key;
    this.isOurValue = isOurValue;
    this.version = version;
    this.part = version == null ? Part.WAITING : Part.VALUE;
  }

  /**
   * Writes a value under a lease. It reads and writes conditionally as a renewal does, so that a
   * value that could never be renewed is rejected.
   */
  static LeasedEntry put(RunningLease lease, Keyspace keyspace, Bytes key, Bytes value) {
    while (true) {
      PutOptions unchanged =
          keyspace
              .get(key)
              .map(found -> PutOptions.ifVersion(found.version()))
              .orElse(PutOptions.ifAbsent());
      long sent = lease.nanos();
      try {
        Version version = keyspace.put(key, value, unchanged.expiresAfter(lease.time()));
        return new LeasedEntry(lease, keyspace, key, value::equals, version, sent);
      } catch (KvException e) {
        if (e.code() != ErrorCode.CONDITION_FAILED) {
          throw e;
        }
      }
    }
  }

  /** Returns what identifies it among the things that a lease renews. */
  Object place() {
    return List.of(keyspace.name(), key);
  }

  @Override
  boolean isEssential() {
    return part != Part.WAITING;
  }

  @Override
  boolean isHeld() {
    return part == Part.HOLD;
  }

  /**
   * Records a write that made the ticket a holder, unless the answer took longer than the lease.
   */
  synchronized void held(long sentNanos) {
    if (lease.nanos() - sentNanos < lease.time().toNanos()) {
      written(sentNanos);
      part = Part.HOLD;
    }
  }

  private boolean isOurs(Optional<Entry> found) {
    Version known = version;
    return found.isPresent()
        && (known == null
            ? isOurValue.test(found.get().value())
            : known.equals(found.get().version()));
  }

  @Override
  CompletableFuture<Found> renew(Duration timeout) {
    return CompletableFuture.completedFuture(keyspace.withTimeout(timeout))
        .thenCompose(
            blocking -> {
              AsyncKeyspace calls = blocking.async();
              return calls.get(key).thenCompose(found -> renew(calls, found));
            });
  }

  private CompletableFuture<Found> renew(AsyncKeyspace calls, Optional<Entry> found) {
    if (!isOurs(found)) {
      return CompletableFuture.completedFuture(isHeld() ? Found.LOST : Found.GONE);
    }
    Entry entry = found.orElseThrow();
    version = null;
    return calls
        .put(key, entry.value(), PutOptions.ifVersion(entry.version()).expiresAfter(lease.time()))
        .whenComplete(
            (written, failure) -> {
              if (part == Part.VALUE && (failure == null || RunningLease.isCertain(failure))) {
                version = failure == null ? written : entry.version();
              }
            })
        .thenApply(written -> Found.RENEWED);
  }

  @Override
  String loss() {
    return "somebody has removed " + key + " from keyspace " + keyspace.name();
  }

  @Override
  void remove() {
    long left = leftNanos(lease.nanos());
    if (left <= 0) {
      return;
    }
    Keyspace calls = keyspace.withTimeout(Duration.ofNanos(left));
    for (Optional<Entry> found = calls.get(key); isOurs(found); found = calls.get(key)) {
      try {
        calls.delete(key, DeleteOptions.ifVersion(found.orElseThrow().version()));
        return;
      } catch (KvException e) {
        // The last renewal was still in flight.
        if (e.code() != ErrorCode.CONDITION_FAILED) {
          throw e;
        }
      }
    }
  }
}
