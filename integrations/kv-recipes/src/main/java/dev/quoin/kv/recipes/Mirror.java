package dev.quoin.kv.recipes;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.internal.watch.ResumableChanges;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a key range in memory, which follows the store. Thread-safe.
 *
 * <pre>{@code
 * Mirror<String, String> settings = Mirror.of(config, KeyRange.all()).start();
 * settings.awaitComplete(Duration.ofSeconds(30));
 * String interval = settings.asMap().get("interval");
 * }</pre>
 *
 * <p>A background thread watches the range, lists it, and then applies each change. It lists again
 * if the watch cannot continue, as after a restart of a standalone node or a drop of the keyspace.
 * Meanwhile, and while the store is unreachable, the map keeps what it has. A new listing replaces
 * the old one at once, so the mirror needs memory for both.
 *
 * <p>The map is eventually consistent: it shows a write a moment after the write has returned, and
 * the writes of a batch or a transaction one by one. It hides an entry when it expires by the
 * store's clock, even while the store is unreachable. A slow listener delays expiries as it does
 * other changes. An entry that a lease owns stays until the store removes it.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class Mirror<K, V> implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Mirror.class.getName());
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final long MAX_LAG_NANOS = Duration.ofSeconds(3).toNanos();

  private final TypedKeyspace<K, V> typed;
  private final Keyspace keyspace;
  private final KeyRange range;
  private final BiConsumer<? super K, Optional<V>> listener;
  private final Platform platform;
  private final Pauses pauses;
  private final MirroredEntries<K, V> entries;

  /** Completes at the first listing, or at the first failure that waiting does not end. */
  private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

  private volatile boolean isComplete;
  private volatile boolean isFollowing;

  private volatile @Nullable Throwable lastFailure;
  private volatile @Nullable RangeFeed feed;

  /** The number of consecutive failures. Only the mirror's thread uses it. */
  private int failures;

  private Mirror(Builder<K, V> builder) {
    this.typed = builder.keyspace;
    this.keyspace = typed.keyspace();
    this.range = builder.range;
    this.listener = builder.listener;
    this.platform = builder.platform;
    this.pauses = new Pauses(platform);
    this.entries = new MirroredEntries<>(builder.keyspace);
  }

  /** Returns a builder for a mirror of raw keys and values. */
  public static Builder<Bytes, Bytes> of(Keyspace keyspace, KeyRange range) {
    return of(keyspace.typed(Codec.bytes(), Codec.bytes()), range);
  }

  /** Returns a builder for a mirror that decodes each entry once. */
  public static <K, V> Builder<K, V> of(TypedKeyspace<K, V> keyspace, KeyRange range) {
    return new Builder<>(keyspace, range);
  }

  /**
   * Configures a mirror.
   *
   * @param <K> the type of keys
   * @param <V> the type of values
   */
  public static final class Builder<K, V> {
    private final TypedKeyspace<K, V> keyspace;
    private final KeyRange range;
    private BiConsumer<? super K, Optional<V>> listener = (key, value) -> {};
    private Platform platform = Platform.system();

    private Builder(TypedKeyspace<K, V> keyspace, KeyRange range) {
      this.keyspace = Objects.requireNonNull(keyspace, "keyspace");
      this.range = Objects.requireNonNull(range, "range");
    }

    /**
     * Sets the listener, which gets the key and the new value of each change, or an empty value for
     * a removal, an expiry, or a value that can no longer be decoded. That includes the entries of
     * the first listing, and the differences that a later one reveals. It is called on the mirror's
     * thread once the map has changed, so the mirror waits for it. Its exceptions are logged.
     */
    public Builder<K, V> onChange(BiConsumer<? super K, Optional<V>> onChange) {
      this.listener = Objects.requireNonNull(onChange, "onChange");
      return this;
    }

    /** Sets the source of time and threads, such as that of a simulated cluster. */
    public Builder<K, V> platform(Platform other) {
      this.platform = Objects.requireNonNull(other, "platform");
      return this;
    }

    /** Starts a mirror, without waiting for the store. The caller must close it. */
    public Mirror<K, V> start() {
      Mirror<K, V> mirror = new Mirror<>(this);
      platform.scheduler().executeBlocking(mirror::run);
      return mirror;
    }
  }

  /**
   * Returns a read-only view in the order of the encoded keys. It is empty until the mirror is
   * {@linkplain #awaitComplete complete}, and all callers share its values. Reading an entry that
   * the codecs cannot decode throws their failure; the listener does not get such a value.
   */
  public Map<K, V> asMap() {
    return Collections.unmodifiableMap(entries);
  }

  /**
   * Waits until the map holds the first listing, which the listener may still be receiving.
   *
   * @throws KvException with {@link ErrorCode#DEADLINE_EXCEEDED} after the timeout, or at once with
   *     a failure such as {@link ErrorCode#FORBIDDEN}. In both cases the mirror keeps trying.
   */
  public void awaitComplete(Duration timeout) {
    if (!settled.isDone()) {
      try {
        Pauses.await(platform, settled.copy(), timeout);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw KvException.notApplied(ErrorCode.CANCELLED, "interrupted while waiting for " + this);
      }
    }
    if (isComplete) {
      return;
    } else if (pauses.isClosed()) {
      throw KvException.notApplied(ErrorCode.CLOSED, this + " is closed");
    }
    Throwable cause = lastFailure;
    throw cause == null
        ? KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED, this + " is not complete after " + timeout)
        : KvException.notApplied(
            cause instanceof KvException known && !known.code().isRetryable()
                ? known.code()
                : ErrorCode.DEADLINE_EXCEEDED,
            this + " is not complete: " + cause.getMessage(),
            cause);
  }

  /**
   * Returns whether the mirror is complete and at most three seconds behind. That requires a recent
   * response of every shard of the range, so an outage makes this false, and so does a slow
   * listener.
   */
  public boolean isCurrent() {
    RangeFeed open = feed;
    return isFollowing && !pauses.isClosed() && open != null && open.lagNanos() < MAX_LAG_NANOS;
  }

  private void run() {
    while (!pauses.isClosed()) {
      try {
        listAndFollow();
      } catch (RuntimeException | OutOfMemoryError e) {
        failed(e);
      }
    }
  }

  private void listAndFollow() {
    Scan scan = Scan.range(range).with(ReadOptions.of(Consistency.LINEARIZABLE));
    boolean wasEmpty = keyspace.scan(scan.limit(1).keysOnly()).entries().isEmpty();
    try (RangeFeed opened = new RangeFeed(keyspace, range, platform.clock())) {
      feed = opened;
      long began = platform.clock().nanos();
      RangeCopy<K, V> listing = new RangeCopy<>(opened::storeMillis);
      for (Scan rest = scan; rest != null && !pauses.isClosed(); ) {
        rest =
            opened.readPage(
                rest, (entry, expiry) -> listing.put(MirroredEntry.of(typed, entry, expiry)));
        if (wasEmpty && !listing.all().isEmpty()) {
          // The watch may be older than the keyspace, and would then miss a drop. So start again.
          return;
        }
      }
      catchUp(opened, listing, platform.clock().nanos() - began);
      if (!pauses.isClosed()) {
        publish(listing);
        follow(opened);
      }
    } finally {
      isFollowing = false;
    }
  }

  /**
   * Applies the changes that were made during the listing, which may undo and redo what it shows.
   * Stops after as long as the listing took, because the writers may never pause.
   */
  private void catchUp(RangeFeed opened, RangeCopy<K, V> listing, long nanos) {
    long end = platform.clock().nanos() + nanos;
    Optional<Change> change;
    do {
      change = opened.next(Duration.ZERO);
      change.ifPresent(it -> apply(it, listing));
    } while (change.isPresent() && platform.clock().nanos() - end < 0);
  }

  private void publish(RangeCopy<K, V> listing) {
    RangeCopy<K, V> old = entries.copy;
    entries.copy = listing;
    isFollowing = true;
    isComplete = true;
    settled.complete(true);
    for (MirroredEntry<K, V> item : old.all()) {
      if (listing.get(item.raw().key()) == null) {
        report(item, null);
      }
    }
    listing.all().forEach(item -> report(old.get(item.raw().key()), item));
  }

  private void follow(RangeFeed opened) {
    RangeCopy<K, V> copy = entries.copy;
    while (!pauses.isClosed()) {
      try {
        if (opened.isSuperseded()) {
          return;
        }
        Change change = opened.next(POLL).orElse(null);
        isFollowing = true;
        if (failures > 0 && !pauses.isClosed()) {
          LOG.log(Level.INFO, "{0} follows the store again", this);
          failures = 0;
        }
        if (change != null) {
          MirroredEntry<K, V> before = copy.get(change.key());
          apply(change, copy);
          report(before, copy.get(change.key()));
        }
        // A fetched change may extend the life of an entry.
        if (!opened.hasBacklog()) {
          removeExpired();
        }
      } catch (KvException e) {
        if (!e.code().isRetryable()) {
          throw e;
        }
        failed(e);
      }
    }
  }

  private void apply(Change change, RangeCopy<K, V> copy) {
    MirroredEntry<K, V> held = copy.get(change.key());
    Bytes value = change.value().orElse(null);
    // The listing may be newer than the change. The writes of one batch share their version.
    if (value == null) {
      copy.remove(change.key());
    } else if (held == null || held.raw().version().compareTo(change.version()) <= 0) {
      Entry entry = new Entry(change.key(), value, change.version());
      copy.put(MirroredEntry.of(typed, entry, ResumableChanges.expiresAtMillis(change)));
    }
  }

  private void removeExpired() {
    RangeCopy<K, V> copy = entries.copy;
    for (var item = copy.pollExpired(); item != null; item = copy.pollExpired()) {
      report(item, null);
    }
  }

  /**
   * Calls the listener for a key whose entry may have changed. It knows only entries that decode.
   */
  private void report(@Nullable MirroredEntry<K, V> before, @Nullable MirroredEntry<K, V> after) {
    if (pauses.isClosed()
        || (before != null && after != null && before.raw().equals(after.raw()))) {
      return;
    }
    if (after != null && after.failure() != null) {
      LOG.log(Level.WARNING, this + " cannot decode an entry", after.failure());
    }
    TypedEntry<K, V> known = before == null ? null : before.decoded();
    TypedEntry<K, V> entry = after == null ? null : after.decoded();
    try {
      if (entry != null) {
        call(entry.key(), Optional.of(entry.value()));
      } else if (known != null) {
        call(known.key(), Optional.empty());
      }
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "the listener of " + this + " failed", e);
    }
    // An interrupt that the listener has left behind would end the mirror.
    var _ = Thread.interrupted();
  }

  private void call(K key, Optional<V> value) {
    Objects.requireNonNull(feed).pauseFor(() -> listener.accept(key, value));
  }

  private void failed(Throwable failure) {
    isFollowing = false;
    lastFailure = failure;
    ErrorCode code = failure instanceof KvException known ? known.code() : ErrorCode.INTERNAL;
    if (code == ErrorCode.CLOSED) {
      close();
      return;
    }
    boolean needsListing = code == ErrorCode.HISTORY_GONE || code == ErrorCode.NOT_FOUND;
    if (!needsListing && !code.isRetryable()) {
      settled.complete(false);
    }
    if (failures++ == 0 && !pauses.isClosed()) {
      LOG.log(
          needsListing ? Level.INFO : Level.WARNING,
          "{0} is out of date, and keeps trying: {1}",
          this,
          failure);
    }
    removeExpired();
    pauses.afterFailures(failures);
  }

  /**
   * Stops following the store, without waiting for a call of the listener that has begun. The map
   * stays readable. Closing the store also closes the mirror.
   */
  @Override
  public void close() {
    pauses.close();
    settled.complete(false);
    RangeFeed open = feed;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public String toString() {
    return "the mirror of keyspace " + keyspace.name();
  }
}
