package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Watch;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the events of a cache to its listeners. The thread that makes a change delivers its
 * event. A watch supplies the expiries and the changes of other processes, which therefore arrive
 * later even at a synchronous listener. Thread-safe.
 */
final class Listeners<K, V> implements AutoCloseable {
  private static final Duration REWATCH_DELAY = Duration.ofSeconds(1);

  /** Limited, because a writer may hold the lock of a key that the listener waits for. */
  private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(10);

  /** While the watch waits, further changes stay in the store's history. */
  private static final Duration WATCH_TIMEOUT = ChronoUnit.FOREVER.getDuration();

  private record Registration<K, V>(
      CacheEntryListenerConfiguration<K, V> configuration,
      CacheEntryListener<K, V> listener,
      @Nullable CacheEntryEventFilter<? super K, ? super V> filter) {}

  private final Cache<K, V> cache;
  private final StoredEntries<K, V> entries;
  private final Scheduler scheduler = Platform.system().scheduler();
  private final List<Registration<K, V>> registrations = new CopyOnWriteArrayList<>();

  private final Deliveries deliveries = new Deliveries(Platform.system(), this::warn);

  private @Nullable Watch watch;

  Listeners(Cache<K, V> cache, StoredEntries<K, V> entries) {
    this.cache = cache;
    this.entries = entries;
  }

  boolean isEmpty() {
    return registrations.isEmpty();
  }

  @SuppressWarnings("unchecked") // A listener of supertypes only consumes keys and values.
  synchronized void add(CacheEntryListenerConfiguration<K, V> configuration) {
    Registration<K, V> added =
        new Registration<>(
            configuration,
            (CacheEntryListener<K, V>) configuration.getCacheEntryListenerFactory().create(),
            Resources.create(configuration.getCacheEntryEventFilterFactory()));
    startWatch();
    registrations.add(added);
  }

  synchronized void remove(CacheEntryListenerConfiguration<K, V> configuration) {
    for (Registration<K, V> registration : List.copyOf(registrations)) {
      if (registration.configuration().equals(configuration)) {
        registrations.remove(registration);
        Resources.closeQuietly(registration.listener());
        Resources.closeQuietly(registration.filter());
      }
    }
    if (registrations.isEmpty() && watch != null) {
      watch.close();
      watch = null;
    }
  }

  @Override
  public void close() {
    registrations.forEach(registration -> remove(registration.configuration()));
  }

  /**
   * Reports a change, given its serialized values. Throws if a synchronous listener fails, or an
   * asynchronous one stays too far behind.
   */
  void changed(Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
    publish(type(before, after), key, before, after, WRITER_TIMEOUT);
  }

  private static EventType type(@Nullable Bytes before, @Nullable Bytes after) {
    return after == null
        ? EventType.REMOVED
        : before == null ? EventType.CREATED : EventType.UPDATED;
  }

  private void publish(
      EventType type, Bytes key, @Nullable Bytes before, @Nullable Bytes after, Duration timeout) {
    CacheEntryListenerException failure = null;
    for (Registration<K, V> registration : registrations) {
      Event<K, V> event = new Event<>(cache, type, entries, key, before, after);
      try {
        if (registration.configuration().isSynchronous()) {
          deliver(registration, event);
        } else {
          deliveries.add(() -> deliver(registration, event), bytes(key, before, after), timeout);
        }
      } catch (RuntimeException e) {
        if (failure == null) {
          failure =
              e instanceof CacheEntryListenerException known
                  ? known
                  : new CacheEntryListenerException(e);
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static long bytes(Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
    return (long) key.length()
        + (before == null ? 0 : before.length())
        + (after == null ? 0 : after.length());
  }

  private void warn(Throwable failure) {
    Resources.LOG.log(Level.WARNING, "A listener of cache " + cache.getName() + " failed", failure);
  }

  private void deliver(Registration<K, V> registration, Event<K, V> event) {
    CacheEntryListener<K, V> listener = registration.listener();
    EventType type = event.getEventType();
    Consumer<List<CacheEntryEvent<? extends K, ? extends V>>> method;
    if (type == EventType.CREATED && listener instanceof CacheEntryCreatedListener<K, V> created) {
      method = created::onCreated;
    } else if (type == EventType.UPDATED
        && listener instanceof CacheEntryUpdatedListener<K, V> updated) {
      method = updated::onUpdated;
    } else if (type == EventType.REMOVED
        && listener instanceof CacheEntryRemovedListener<K, V> removed) {
      method = removed::onRemoved;
    } else if (type == EventType.EXPIRED
        && listener instanceof CacheEntryExpiredListener<K, V> expired) {
      method = expired::onExpired;
    } else {
      return;
    }
    if (registration.filter() == null || registration.filter().evaluate(event)) {
      // Some listeners remove the events that they have handled.
      method.accept(new ArrayList<>(List.of(event)));
    }
  }

  private void startWatch() {
    if (watch == null) {
      watch = entries.watch();
      watch.subscribe(new RemoteChanges(watch));
    }
  }

  /** Replaces a watch that has failed, unless it has been closed meanwhile. */
  private synchronized void restartWatch(Watch failed) {
    if (!failed.equals(watch)) {
      return;
    }
    failed.close();
    try {
      watch = null;
      startWatch();
    } catch (CacheException e) {
      watch = failed;
      scheduler.schedule(() -> restartWatch(failed), REWATCH_DELAY);
    }
  }

  private void observed(Change change) {
    StoredEntries.Stored before = change.previous().map(StoredEntries.Stored::decode).orElse(null);
    StoredEntries.Stored after = change.value().map(StoredEntries.Stored::decode).orElse(null);
    if (change.isExpiry() && before != null && before.value() != null) {
      publish(EventType.EXPIRED, before.key(), before.value(), null, WATCH_TIMEOUT);
    } else if (after != null && !entries.isOwn(after) && !after.equals(before)) {
      Bytes old = before == null ? null : before.value();
      publish(type(old, after.value()), after.key(), old, after.value(), WATCH_TIMEOUT);
    }
  }

  private final class RemoteChanges implements Flow.Subscriber<Change> {
    private final Watch source;

    RemoteChanges(Watch source) {
      this.source = source;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Change change) {
      try {
        observed(change);
      } catch (RuntimeException e) {
        warn(e);
      }
    }

    @Override
    public void onError(Throwable failure) {
      Resources.LOG.log(
          Level.WARNING,
          "The listeners of cache " + cache.getName() + " may miss changes by other processes",
          failure);
      scheduler.schedule(() -> restartWatch(source), REWATCH_DELAY);
    }

    @Override
    public void onComplete() {
      // The last listener was removed, or the cache was closed.
    }
  }
}
