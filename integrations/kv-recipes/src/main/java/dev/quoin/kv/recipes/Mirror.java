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
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.Watch;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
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
 * the writes of a batch or a transaction one by one.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class Mirror<K, V> implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Mirror.class.getName());
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final long MAX_SILENCE_NANOS = Duration.ofSeconds(3).toNanos();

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
  private volatile long heardNanos;
  private volatile @Nullable Throwable lastFailure;
  private volatile @Nullable Watch watch;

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
     * a removal. That includes the entries of the first listing, and the differences that a later
     * one reveals. It is called on the mirror's thread once the map has changed, so the mirror
     * waits for it. Its exceptions are logged.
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
   * Returns whether the mirror is complete, and has heard from the store through its watch within
   * the last three seconds.
   */
  public boolean isCurrent() {
    return isFollowing
        && !pauses.isClosed()
        && platform.clock().nanos() - heardNanos < MAX_SILENCE_NANOS;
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
    try (Watch opened = keyspace.watch(range)) {
      watch = opened;
      long began = platform.clock().nanos();
      NavigableMap<Bytes, MirroredEntry<K, V>> listing = new ConcurrentSkipListMap<>();

      for (ScanIterator all = new ScanIterator(keyspace, scan);
          !pauses.isClosed() && all.hasNext(); ) {
        if (wasEmpty) {
          // The watch may be older than the keyspace, and would then miss a drop. So start again.
          return;
        }
        MirroredEntry<K, V> item = MirroredEntry.of(typed, all.next());
        listing.put(item.raw().key(), item);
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
  private void catchUp(Watch opened, Map<Bytes, MirroredEntry<K, V>> listing, long nanos) {
    long end = platform.clock().nanos() + nanos;
    Optional<Change> change;
    do {
      change = opened.next(Duration.ZERO);
      change.ifPresent(it -> apply(it, listing, (item, isPresent) -> {}));
    } while (change.isPresent() && platform.clock().nanos() - end < 0);
  }

  private void publish(NavigableMap<Bytes, MirroredEntry<K, V>> listing) {
    Map<Bytes, MirroredEntry<K, V>> old = entries.items;
    entries.items = listing;
    heard();
    isComplete = true;
    settled.complete(true);
    old.forEach((key, item) -> {
      if (!listing.containsKey(key)) {
        report(item, false);
      }
    });
    listing.forEach((key, item) -> {
      MirroredEntry<K, V> before = old.get(key);
      if (before == null || !before.raw().equals(item.raw())) {
        report(item, true);
      }
    });
  }

  private void follow(Watch opened) {
    while (!pauses.isClosed()) {
      try {
        Optional<Change> change = opened.next(POLL);
        heard();
        if (failures > 0 && !pauses.isClosed()) {
          LOG.log(Level.INFO, "{0} follows the store again", this);
          failures = 0;
        }
        change.ifPresent(it -> apply(it, entries.items, this::report));
      } catch (KvException e) {
        if (!e.code().isRetryable()) {
          throw e;
        }
        failed(e);
      }
    }
  }

  private void heard() {
    heardNanos = platform.clock().nanos();
    isFollowing = true;
  }

  private void apply(
      Change change,
      Map<Bytes, MirroredEntry<K, V>> items,
      BiConsumer<MirroredEntry<K, V>, Boolean> changed) {
    MirroredEntry<K, V> held = items.get(change.key());
    Bytes value = change.value().orElse(null);
    if (value == null) {
      if (held != null) {
        items.remove(change.key());
        changed.accept(held, false);
      }
    } else if (held == null || held.raw().version().compareTo(change.version()) < 0) {
      MirroredEntry<K, V> item =
          MirroredEntry.of(typed, new Entry(change.key(), value, change.version()));
      items.put(item.raw().key(), item);
      changed.accept(item, true);
    }
  }

  private void report(MirroredEntry<K, V> item, boolean isPresent) {
    TypedEntry<K, V> entry = item.decoded();
    if (pauses.isClosed()) {
      return;
    } else if (entry == null) {
      if (isPresent) {
        LOG.log(Level.WARNING, this + " cannot decode an entry", item.failure());
      }
      return;
    }
    try {
      listener.accept(entry.key(), isPresent ? Optional.of(entry.value()) : Optional.empty());
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "the listener of " + this + " failed", e);
    }
    // An interrupt that the listener has left behind would end the mirror.
    var _ = Thread.interrupted();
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
    Watch open = watch;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public String toString() {
    return "the mirror of keyspace " + keyspace.name();
  }
}
