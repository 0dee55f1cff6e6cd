package dev.quoin.kv.spi.internal.lease;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.internal.call.BackgroundCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An entry with its own expiry, for stores without server-side leases. A renewal rewrites the entry
 * on the condition that no other client has written it. Thread-safe.
 */
final class LeasedEntry extends Renewable {
  /** The role of the entry, which determines what happens if it disappears. */
  enum Role {
    /** A waiting ticket. If it disappears, its owner queues again. */
    WAITING,
    /** An application value. Other clients may overwrite it without ending the lease. */
    VALUE,
    /** The ticket of a holder. If it disappears, the lease is lost. */
    HOLD
  }

  private final RunningLease lease;
  private final Keyspace keyspace;
  private final Bytes key;

  /** Identifies this lease's entry by its value while the version is unknown. */
  private final Predicate<Bytes> isOurValue;

  private volatile Role role;

  /** The last written version of a VALUE. Null for tickets and while a write is in doubt. */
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
    this.role = version == null ? Role.WAITING : Role.VALUE;
  }

  /**
   * Writes a value under a lease. Like a renewal, this reads and then writes conditionally, so it
   * fails right away in a keyspace where renewals could never succeed.
   */
  static LeasedEntry put(RunningLease lease, Keyspace keyspace, Bytes key, Bytes value) {
    WaitDeadline deadline = lease.newDeadline(Duration.ZERO, keyspace.timeout());
    while (true) {
      PutOptions unchanged =
          deadline
              .limit(keyspace)
              .get(key)
              .map(found -> PutOptions.ifVersion(found.version()))
              .orElse(PutOptions.ifAbsent());
      long sent = lease.nanos();
      try {
        Version version =
            deadline.limit(keyspace).put(key, value, unchanged.expiresAfter(lease.time()));
        return new LeasedEntry(lease, keyspace, key, value::equals, version, sent);
      } catch (KvException e) {
        if (e.code() != ErrorCode.CONDITION_FAILED) {
          throw e;
        }
      }
    }
  }

  /** Returns the key of this entry in the lease's map of renewables. */
  Object renewalKey() {
    return List.of(keyspace.name(), key);
  }

  @Override
  boolean isEssential() {
    return role != Role.WAITING;
  }

  @Override
  boolean isHeld() {
    return role == Role.HOLD;
  }

  /** Records that the ticket became a holder, unless the write took longer than the lease time. */
  synchronized void markHeld(long sentNanos) {
    if (lease.nanos() - sentNanos < lease.time().toNanos()) {
      markRenewed(sentNanos);
      role = Role.HOLD;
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
  CompletableFuture<RenewalResult> renew(Duration timeout) {
    return CompletableFuture.completedFuture(keyspace.withTimeout(timeout))
        .thenCompose(
            blocking -> {
              AsyncKeyspace calls = BackgroundCalls.of(blocking);
              return calls.get(key).thenCompose(found -> renew(calls, found));
            });
  }

  private CompletableFuture<RenewalResult> renew(AsyncKeyspace calls, Optional<Entry> found) {
    if (!isOurs(found)) {
      return CompletableFuture.completedFuture(isHeld() ? RenewalResult.LOST : RenewalResult.GONE);
    }
    Entry entry = found.orElseThrow();
    version = null;
    return calls
        .put(key, entry.value(), PutOptions.ifVersion(entry.version()).expiresAfter(lease.time()))
        .whenComplete(
            (written, failure) -> {
              if (role == Role.VALUE && (failure == null || RunningLease.isNotApplied(failure))) {
                version = failure == null ? written : entry.version();
              }
            })
        .thenApply(written -> RenewalResult.RENEWED);
  }

  @Override
  String lossReason() {
    return "another client deleted " + key + " from keyspace " + keyspace.name();
  }

  @Override
  Duration timeout() {
    return keyspace.timeout();
  }

  @Override
  void remove(long beganNanos, Duration wait) {
    lease
        .cleanups()
        .run(removalTimeout(beganNanos, wait, lease.nanos()), this::delete, this::deleteAsync);
  }

  private boolean delete(Duration timeout) {
    WaitDeadline deadline = lease.newDeadline(Duration.ZERO, timeout);
    while (true) {
      Optional<Entry> found = deadline.limit(keyspace).get(key);
      try {
        if (isOurs(found)) {
          deadline.limit(keyspace).delete(key, ifUnchanged(found));
        }
        return true;
      } catch (KvException e) {
        // CONDITION_FAILED means that a renewal was still in flight, so read again and retry.
        if (e.code() != ErrorCode.CONDITION_FAILED) {
          throw e;
        }
      }
    }
  }

  private CompletableFuture<Boolean> deleteAsync(Duration timeout) {
    // If the entry has expired, another client may have written the same value since. It would look
    // like this lease's entry, so nothing is deleted.
    if (leftNanos(lease.nanos()) <= 0) {
      return CompletableFuture.completedFuture(true);
    }
    AsyncKeyspace calls = BackgroundCalls.of(keyspace.withTimeout(timeout));
    return calls
        .get(key)
        .thenCompose(
            found ->
                isOurs(found)
                    ? calls.delete(key, ifUnchanged(found))
                    : CompletableFuture.completedFuture(true));
  }

  private static DeleteOptions ifUnchanged(Optional<Entry> found) {
    return DeleteOptions.ifVersion(found.orElseThrow().version());
  }
}
