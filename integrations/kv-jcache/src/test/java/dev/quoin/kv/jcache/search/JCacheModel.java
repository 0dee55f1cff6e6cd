package dev.quoin.kv.jcache.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.jcache.search.TwoClientStack.Client;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** What a JCache cache should contain, and the events that its listeners should receive. */
final class JCacheModel {
  private record Seen(String key, EventType type, @Nullable Integer before, Integer value) {}

  private static final class Recorder
      implements CacheEntryCreatedListener<String, Integer>,
          CacheEntryUpdatedListener<String, Integer>,
          CacheEntryRemovedListener<String, Integer> {
    final List<Seen> events = new CopyOnWriteArrayList<>();

    @Override
    public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      all.forEach(it ->
          events.add(new Seen(it.getKey(), it.getEventType(), it.getOldValue(), it.getValue())));
    }

    @Override
    public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      onCreated(all);
    }

    @Override
    public void onRemoved(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      onCreated(all);
    }
  }

  private final boolean hasListeners;
  private final Map<String, States<Integer>> states = new HashMap<>();
  private final List<Seen> expected = new ArrayList<>();
  private final Map<String, Recorder> recorders = new TreeMap<>();

  JCacheModel(boolean hasListeners) {
    this.hasListeners = hasListeners;
  }

  private static String name(Client client, boolean isSynchronous) {
    return (isSynchronous ? "the synchronous listener of " : "the asynchronous listener of ")
        + client;
  }

  void listenTo(Client client, Cache<String, Integer> cache) {
    for (boolean isSynchronous : hasListeners ? List.of(true, false) : List.<Boolean>of()) {
      Recorder recorder =
          recorders.computeIfAbsent(name(client, isSynchronous), first -> new Recorder());
      cache.registerCacheEntryListener(
          new MutableCacheEntryListenerConfiguration<>(() -> recorder, null, true, isSynchronous));
    }
  }

  States<Integer> of(String key) {
    return states.computeIfAbsent(key, first -> new States<>());
  }

  /** Records a write that has returned, which its client's synchronous listener must have seen. */
  void written(Client client, String key, Optional<Integer> after) {
    Integer before = of(key).current().orElse(null);
    if (before == null && after.isEmpty()) {
      return;
    }
    of(key).set(after);
    EventType type =
        after.isEmpty()
            ? EventType.REMOVED
            : before == null ? EventType.CREATED : EventType.UPDATED;
    expected.add(new Seen(key, type, before, after.orElse(before)));
    if (hasListeners) {
      assertThat(eventsOf(key, recorders.get(name(client, true)).events))
          .as(name(client, true))
          .isEqualTo(eventsOf(key, expected));
    }
  }

  /** Checks the order of each key's events so far, and returns whether all have arrived. */
  boolean checkEvents() {
    boolean isComplete = true;
    for (Map.Entry<String, Recorder> listener : recorders.entrySet()) {
      for (String key : states.keySet()) {
        List<Seen> seen = eventsOf(key, listener.getValue().events);
        List<Seen> all = eventsOf(key, expected);
        assertThat(seen)
            .as(listener.getKey())
            .isEqualTo(all.subList(0, Math.min(seen.size(), all.size())));
        isComplete &= seen.size() == all.size();
      }
    }
    return isComplete;
  }

  private static List<Seen> eventsOf(String key, List<Seen> events) {
    return events.stream().filter(event -> event.key.equals(key)).toList();
  }

  @Override
  public String toString() {
    Map<String, Integer> counts = new TreeMap<>();
    recorders.forEach((name, recorder) -> counts.put(name, recorder.events.size()));
    return counts + " of " + expected.size();
  }
}
