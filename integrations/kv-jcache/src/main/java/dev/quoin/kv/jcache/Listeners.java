package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of a cache. Its {@link CacheWatch} reports the changes of all processes, and {@link
 * OrderedEvents} delivers their events. Thread-safe.
 */
final class Listeners<K, V> implements AutoCloseable {
  private record Registration<K, V>(
      CacheEntryListenerConfiguration<K, V> configuration,
      CacheEntryListener<K, V> listener,
      @Nullable CacheEntryEventFilter<? super K, ? super V> filter,
      AtomicBoolean isClosed) {}

  private final Cache<K, V> cache;
  private final StoredEntries<K, V> entries;
  private final List<Registration<K, V>> registrations = new CopyOnWriteArrayList<>();
  private final CacheWatch watch;
  private final OrderedEvents events;

  Listeners(Cache<K, V> cache, StoredEntries<K, V> entries) {
    this.cache = cache;
    this.entries = entries;
    Platform platform = Platform.system();
    this.watch = new CacheWatch(cache.getName(), entries::watch, platform, new Changes());
    this.events = new OrderedEvents(platform, watch, this::warn);
  }

  boolean isEmpty() {
    return registrations.isEmpty();
  }

  boolean hasSynchronous() {
    return registrations.stream().anyMatch(each -> each.configuration().isSynchronous());
  }

  @SuppressWarnings("unchecked") // A listener of supertypes only consumes keys and values.
  synchronized void add(CacheEntryListenerConfiguration<K, V> configuration) {
    Registration<K, V> added =
        new Registration<>(
            configuration,
            (CacheEntryListener<K, V>) configuration.getCacheEntryListenerFactory().create(),
            Resources.create(configuration.getCacheEntryEventFilterFactory()),
            new AtomicBoolean());
    watch.start();
    registrations.add(added);
  }

  synchronized void remove(CacheEntryListenerConfiguration<K, V> configuration) {
    for (Registration<K, V> registration : List.copyOf(registrations)) {
      if (registration.configuration().equals(configuration)) {
        registrations.remove(registration);
        if (registrations.isEmpty()) {
          watch.stop();
        }
        if (!configuration.isSynchronous()) {
          events.drain();
        }
        registration.isClosed().set(true);
        Resources.closeQuietly(registration.listener());
        Resources.closeQuietly(registration.filter());
      }
    }
  }

  @Override
  public void close() {
    registrations.forEach(registration -> remove(registration.configuration()));
  }

  /**
   * Announces a write that is about to be made, and returns null if it has no listener.
   *
   * @param before the serialized value that it replaces
   */
  OrderedEvents.@Nullable OwnWrite announce(
      Bytes id, @Nullable Bytes before, StoredEntries.Stored after) {
    Notification event = written(id, before, after);
    return event.isEmpty() ? null : events.announce(after.sequence(), event);
  }

  /** Announces the writes of one transaction, or returns null if their events do not fit now. */
  @Nullable List<OrderedEvents.OwnWrite> tryAnnounceAll(List<StoredEntries.Write> writes) {
    Map<Long, Notification> all = new LinkedHashMap<>();
    for (StoredEntries.Write write : writes) {
      Bytes before = Objects.requireNonNull(write.expected()).value();
      Notification event = written(write.id(), before, write.next());
      if (!event.isEmpty()) {
        all.put(write.next().sequence(), event);
      }
    }
    return events.tryAnnounceAll(all);
  }

  private Notification written(Bytes id, @Nullable Bytes before, StoredEntries.Stored after) {
    EventType type =
        after.value() == null
            ? EventType.REMOVED
            : before == null ? EventType.CREATED : EventType.UPDATED;
    return notification(id, type, after.key(), before, after.value());
  }

  private Notification notification(
      Bytes id, EventType type, Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
    List<ListenerCall> synchronous = new ArrayList<>();
    List<Runnable> asynchronous = new ArrayList<>();
    for (Registration<K, V> registration : registrations) {
      Consumer<List<CacheEntryEvent<? extends K, ? extends V>>> method =
          method(registration.listener(), type);
      if (method == null) {
        continue;
      }
      Runnable call =
          () -> {
            Event<K, V> event = new Event<>(cache, type, entries, key, before, after);
            if (registration.filter() == null || registration.filter().evaluate(event)) {
              // Some listeners remove the events that they have handled.
              method.accept(new ArrayList<>(List.of(event)));
            }
          };
      if (registration.configuration().isSynchronous()) {
        synchronous.add(
            new ListenerCall(() -> {
              if (!registration.isClosed().get()) {
                call.run();
              }
            }));
      } else {
        asynchronous.add(call);
      }
    }
    return new Notification(id, bytes(key, before, after), synchronous, asynchronous);
  }

  private static long bytes(Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
    return (long) key.length()
        + (before == null ? 0 : before.length())
        + (after == null ? 0 : after.length());
  }

  private void warn(Throwable failure) {
    Resources.LOG.log(
        Level.WARNING, "A listener of cache " + Escapes.of(cache.getName()) + " failed", failure);
  }

  /** Returns the listener's method for a type of event, or null if it has none. */
  private @Nullable Consumer<List<CacheEntryEvent<? extends K, ? extends V>>> method(
      CacheEntryListener<K, V> listener, EventType type) {
    return switch (type) {
      case CREATED -> listener instanceof CacheEntryCreatedListener<K, V> it ? it::onCreated : null;
      case UPDATED -> listener instanceof CacheEntryUpdatedListener<K, V> it ? it::onUpdated : null;
      case REMOVED -> listener instanceof CacheEntryRemovedListener<K, V> it ? it::onRemoved : null;
      case EXPIRED -> listener instanceof CacheEntryExpiredListener<K, V> it ? it::onExpired : null;
    };
  }

  private void observed(Change change) {
    StoredEntries.Stored after = change.value().map(StoredEntries.Stored::decode).orElse(null);
    if (after != null && entries.isOwn(after) && events.addOwn(after.sequence())) {
      return;
    }
    StoredEntries.Stored before = change.previous().map(StoredEntries.Stored::decode).orElse(null);
    if (change.isExpiry() && before != null && before.value() != null) {
      events.addRemote(
          notification(change.key(), EventType.EXPIRED, before.key(), before.value(), null));
    } else if (after != null && !after.equals(before)) {
      events.addRemote(written(change.key(), before == null ? null : before.value(), after));
    } else if (after == null && before != null) {
      events.addOwnDelete(before.write());
    }
  }

  private final class Changes implements CacheWatch.Receiver {
    @Override
    public void began() {
      events.watchBegan();
    }

    @Override
    public void changed(Change change) {
      try {
        observed(change);
      } catch (RuntimeException e) {
        warn(e);
      }
    }

    @Override
    public void ended() {
      events.watchEnded();
    }
  }
}
