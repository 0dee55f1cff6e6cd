package dev.quoin.kv.opener;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fails the calls to a cache's keyspace at once while its store is down, instead of letting each
 * wait for its timeout. Thread-safe.
 *
 * <p>An outage begins when a call finds the store unavailable and no other call has succeeded for
 * half a timeout, so a lost shard does not fail the calls to busy, healthy ones. It ends when the
 * store answers a background read. No caller ever waits for such a trial.
 */
public final class OutageGuard {
  private static final Logger LOG = System.getLogger(OutageGuard.class.getName());
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  /** Several keys, so that some are in a healthy shard if there is one. */
  private static final int PROBE_KEYS = 8;

  /** Keeps concurrent calls from all writing {@link #answeredNanos}. */
  private static final long RESOLUTION_NANOS = 1_000_000;

  private final Platform platform = Platform.system();
  private final Keyspace keyspace;

  /** The failure that began the current outage, or null if there is none. */
  private final AtomicReference<@Nullable KvException> outage = new AtomicReference<>();

  private volatile long answeredNanos = platform.clock().nanos();

  /** Creates a guard for calls that have the timeout of {@code keyspace}. */
  public OutageGuard(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Returns whether calls fail at once. */
  public boolean isDown() {
    return outage.get() != null;
  }

  /** Makes a call, or throws {@code UNAVAILABLE} during an outage. */
  public <T> T call(Supplier<T> call) {
    KvException cause = outage.get();
    if (cause != null) {
      throw rejection(cause);
    }
    try {
      T result = call.get();
      answered();
      return result;
    } catch (KvException e) {
      failed(e);
      throw e;
    }
  }

  /** Starts a call, or returns a future that has failed with {@code UNAVAILABLE}. */
  public <T> CompletableFuture<T> callAsync(Supplier<CompletableFuture<T>> call) {
    KvException cause = outage.get();
    if (cause != null) {
      return CompletableFuture.failedFuture(rejection(cause));
    }
    return call.get()
        .whenComplete(
            (result, failure) -> {
              if (failure == null) {
                answered();
              } else if (Futures.unwrap(failure) instanceof KvException known) {
                failed(known);
              }
            });
  }

  private KvException rejection(KvException cause) {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "keyspace %s: cache calls fail at once until the store responds again; it failed with: %s"
            .formatted(keyspace.name(), cause.getMessage()));
  }

  private void answered() {
    long now = platform.clock().nanos();
    if (now - answeredNanos > RESOLUTION_NANOS) {
      answeredNanos = now;
    }
  }

  private static boolean isUnanswered(@Nullable Throwable failure) {
    return failure != null
        && Futures.unwrap(failure) instanceof KvException known
        && (known.code() == ErrorCode.UNAVAILABLE || known.code() == ErrorCode.DEADLINE_EXCEEDED);
  }

  private void failed(KvException failure) {
    Duration silence = Duration.ofNanos(platform.clock().nanos() - answeredNanos);
    if (isUnanswered(failure)
        && silence.compareTo(keyspace.timeout().dividedBy(2)) >= 0
        && outage.compareAndSet(null, failure)) {
      LOG.log(
          Level.WARNING,
          "The caches in keyspace {0} are unavailable until the store responds again: {1}",
          keyspace.name(),
          failure.getMessage());
      probe(failure);
    }
  }

  /** Any other failure ends the outage too, so closing the store stops the probes. */
  private void probe(KvException cause) {
    CompletableFuture<?>[] reads = new CompletableFuture<?>[PROBE_KEYS];
    for (int i = 0; i < reads.length; i++) {
      reads[i] =
          keyspace
              .async()
              .get(Bytes.utf8("probe" + platform.random().nextLong()))
              .whenComplete(
                  (entry, failure) -> {
                    if (!isUnanswered(failure)) {
                      answered();
                      if (outage.compareAndSet(cause, null) && failure == null) {
                        LOG.log(
                            Level.INFO,
                            "The caches in keyspace {0} are available again",
                            keyspace.name());
                      }
                    }
                  });
    }
    var unused =
        CompletableFuture.allOf(reads)
            .whenComplete(
                (none, failure) -> {
                  if (cause.equals(outage.get())) {
                    platform.scheduler().schedule(() -> probe(cause), PROBE_PAUSE);
                  }
                });
  }
}
