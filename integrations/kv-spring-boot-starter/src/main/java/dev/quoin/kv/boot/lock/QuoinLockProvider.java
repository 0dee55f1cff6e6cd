package dev.quoin.kv.boot.lock;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Stores each of ShedLock's locks as an entry that expires at {@code lockAtMostFor}. A holder
 * changes only the version that it wrote, so it cannot release the lock of its successor. Times are
 * measured by the store's clock. Thread-safe.
 */
public final class QuoinLockProvider implements ExtensibleLockProvider {
  private final Keyspace keyspace;

  /** Creates a provider that stores its locks in the given keyspace. */
  public QuoinLockProvider(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    return keyspace
        .putIfAbsent(key(lock), value(), until(lock.getLockAtMostUntil()))
        .map(version -> new HeldLock(lock, version));
  }

  private static Bytes key(LockConfiguration lock) {
    return ObjectKeys.of(lock.getName());
  }

  /** The time of the write, for an operator who looks at the keyspace. */
  private static Bytes value() {
    return Bytes.utf8(ClockProvider.now().toString());
  }

  private static Expiry until(Instant end) {
    Duration left = Duration.between(ClockProvider.now(), end);
    return left.compareTo(Duration.ZERO) > 0 ? Expiry.after(left) : Expiry.at(Instant.EPOCH);
  }

  private final class HeldLock extends AbstractSimpleLock {
    private final Version version;

    HeldLock(LockConfiguration lock, Version version) {
      super(lock);
      this.version = version;
    }

    /** Lets the entry expire at {@code lockAtLeastFor}, or at once if that has passed. */
    @Override
    protected void doUnlock() {
      // Unlike a blocking call, join() is not cancelled when the task is interrupted.
      var _ =
          Futures.join(
              keyspace
                  .async()
                  .compareAndSet(
                      key(lockConfiguration),
                      version,
                      value(),
                      until(lockConfiguration.getLockAtLeastUntil())));
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
      return keyspace
          .compareAndSet(key(longer), version, value(), until(longer.getLockAtMostUntil()))
          .map(next -> new HeldLock(longer, next));
    }
  }
}
