package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a store should contain, and the changes that led there. A {@link ModelDraft} modifies it.
 */
public final class Model {
  /** A store may report an expiry late by 1/32 of the time to live, and programs use short ones. */
  private static final long EXPIRY_DELAY_MILLIS = 1_000;

  /** The entries that have not expired. */
  public final NavigableMap<Id, Stored> entries = new TreeMap<>();

  public final Map<Id, List<Event>> history = new TreeMap<>();
  final Map<String, Capacity> capacities = new TreeMap<>();

  /** The keyspaces that must exist. */
  public final Set<String> keyspaces = new TreeSet<>();

  /** See {@link Stack#clockToleranceMillis}. */
  final long toleranceMillis;

  private final Map<Id, NavigableSet<Version>> versions = new HashMap<>();
  private long nowMillis;
  private long commits;

  Model(long toleranceMillis) {
    this.toleranceMillis = toleranceMillis;
  }

  long nowMillis() {
    return nowMillis;
  }

  ModelDraft begin() {
    return beginAt(nowMillis);
  }

  /** Gives the next draft the number of the last one, so that their entries are equally old. */
  void continueCommit() {
    commits--;
  }

  ModelDraft beginAt(long millis) {
    return new ModelDraft(this, ++commits, millis);
  }

  /** Returns the versions that the store has revealed for a key. */
  NavigableSet<Version> versions(Id id) {
    return versions.computeIfAbsent(id, first -> new TreeSet<>());
  }

  /** Forgets what a backup does not contain. */
  void restore() {
    removeAsExpired(stored -> stored.end().lease() != null);
    // A restored store does not know the versions of deleted entries, and may issue lower ones.
    versions.keySet().retainAll(entries.keySet());
  }

  /** Sets the time, and removes the entries that have expired by then. */
  void advanceTo(long millis) {
    nowMillis = millis;
    removeAsExpired(stored -> stored.end().millis() <= millis);
  }

  private void removeAsExpired(Predicate<Stored> hasExpired) {
    for (Stored stored : entries.values().stream().filter(hasExpired).toList()) {
      entries.remove(stored.id());
      Event expiry = new Event(commits, null, true, List.of(stored.value()));
      expiry.hasPrevious = true;
      expiry.dueMillis = nowMillis + EXPIRY_DELAY_MILLIS;
      events(stored.id()).add(expiry);
    }
  }

  /** Applies the writes of a draft. */
  void commit(ModelDraft draft) {
    commitBy(nowMillis, draft);
  }

  /**
   * Applies a draft at a later time. The store may have applied it earlier with the same outcome,
   * and then reports the entries that have expired in between as replaced.
   */
  void commitBy(long millis, ModelDraft draft) {
    Map<Id, Stored> replaced = new HashMap<>(entries);
    advanceTo(millis);
    draft.writes().forEach((id, writes) -> apply(draft, id, replaced.get(id), writes));
    advanceTo(nowMillis);
  }

  /** Applies one commit's writes of a key, of which the store must report only the last. */
  private void apply(
      ModelDraft draft, Id id, @Nullable Stored replaced, List<Optional<Stored>> writes) {
    List<Event> events = events(id);
    Stored before = entries.remove(id);
    List<Bytes> previous =
        new ArrayList<>(replaced == null ? List.of() : List.of(replaced.value()));
    if (!events.isEmpty() && events.getLast().isExpiry) {
      Event expiry = events.getLast();
      expiry.isOptional |= writes.stream().anyMatch(Optional::isPresent);
      expiry.mayBeDelete |= writes.contains(Optional.empty());
    }
    for (int i = 0; i < writes.size(); i++) {
      Stored written = writes.get(i).orElse(null);
      boolean isLast = i == writes.size() - 1;
      if (written != null || !previous.isEmpty()) {
        Event event = new Event(draft.commit, written, false, previous);
        event.hasPrevious =
            before != null
                && writes.subList(0, i).stream()
                    .allMatch(it -> it.isPresent() && it.get().end().millis() > nowMillis);
        event.isOptional = !isLast || (written == null && before == null);
        events.add(event);
      }
      if (written != null) {
        previous.add(written.value());
        if (isLast) {
          entries.put(id, written);
          keyspaces.add(id.keyspace());
        }
      }
    }
  }

  List<Event> events(Id id) {
    return history.computeIfAbsent(id, first -> new ArrayList<>());
  }
}
