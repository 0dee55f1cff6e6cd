package dev.quoin.kv.idle;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** A write that is never undone, to an item with an ID of its own. */
@SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
enum Change {
  ROW_DELETED(
      (l, id) -> l.table.put(id, "v"),
      (l, id) -> l.table.delete(id),
      (l, id) -> l.table.get(id).isEmpty()),
  ROW_ADDED(
      (l, id) -> l.table.put("other", "v"),
      (l, id) -> l.table.put(id, "v"),
      (l, id) -> l.table.get(id).isPresent()),
  JOB_DELETED(
      (l, id) -> l.queue.addIfAbsent(id, "v", Duration.ofDays(1)),
      (l, id) -> l.queue.delete(id),
      (l, id) -> l.queue.get(id).isEmpty()),
  JOB_ADDED(
      (l, id) -> l.queue.addIfAbsent("other", "v"),
      (l, id) -> l.queue.addIfAbsent(id, "v"),
      (l, id) -> l.queue.get(id).isPresent()),
  /** Its check advances the sequence, so it holds at most once for an unchanged one. */
  NUMBER_SKIPPED(
      (l, id) -> l.records.sequence(id).next(),
      (l, id) -> l.records.sequence(id).skipPast(1_000),
      (l, id) -> l.records.sequence(id).next() > 1_000),
  MAPPING_REMOVED(
      (l, id) -> l.map().put(id, "v"),
      (l, id) -> l.map().remove(id),
      (l, id) -> !l.map().containsKey(id)),
  MAPPING_ADDED(
      (l, id) -> l.map().put("other", "v"),
      (l, id) -> l.map().put(id, "v"),
      (l, id) -> l.map().containsKey(id)),
  CACHED_REMOVED(
      (l, id) -> l.cache.put(id, "v"),
      (l, id) -> l.cache.remove(id),
      (l, id) -> !l.cache.containsKey(id)),
  CACHED_ADDED(
      (l, id) -> l.cache.put("other", "v"),
      (l, id) -> l.cache.put(id, "v"),
      (l, id) -> l.cache.containsKey(id)),
  KEY_DELETED(
      (l, id) -> l.redis("SET " + id + " v"),
      (l, id) -> l.redis("DEL " + id),
      (l, id) -> l.redis("EXISTS " + id).equals(":0")),
  KEY_SET(
      (l, id) -> l.redis("SET other v"),
      (l, id) -> l.redis("SET " + id + " v"),
      (l, id) -> l.redis("EXISTS " + id).equals(":1")),
  FIELD_SET(
      (l, id) -> l.redis("HSET " + id + " other v"),
      (l, id) -> l.redis("HSET " + id + " field v"),
      (l, id) -> l.redis("HEXISTS " + id + " field").equals(":1"));

  /** Creates the state before the change, and whatever else a first write would create. */
  final BiConsumer<Layers, String> prepare;

  final BiConsumer<Layers, String> make;
  final BiPredicate<Layers, String> isMade;

  Change(
      BiConsumer<Layers, String> prepare,
      BiConsumer<Layers, String> make,
      BiPredicate<Layers, String> isMade) {
    this.prepare = prepare;
    this.make = make;
    this.isMade = isMade;
  }
}
