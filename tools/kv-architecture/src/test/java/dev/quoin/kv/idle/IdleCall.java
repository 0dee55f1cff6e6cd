package dev.quoin.kv.idle;

import static dev.quoin.kv.idle.Change.CACHED_ADDED;
import static dev.quoin.kv.idle.Change.CACHED_REMOVED;
import static dev.quoin.kv.idle.Change.FIELD_SET;
import static dev.quoin.kv.idle.Change.JOB_ADDED;
import static dev.quoin.kv.idle.Change.JOB_DELETED;
import static dev.quoin.kv.idle.Change.KEY_DELETED;
import static dev.quoin.kv.idle.Change.KEY_SET;
import static dev.quoin.kv.idle.Change.MAPPING_ADDED;
import static dev.quoin.kv.idle.Change.MAPPING_REMOVED;
import static dev.quoin.kv.idle.Change.NUMBER_SKIPPED;
import static dev.quoin.kv.idle.Change.ROW_ADDED;
import static dev.quoin.kv.idle.Change.ROW_DELETED;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** A call that may write, but has nothing to do after a {@link Change}, and so reveals it. */
@SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
enum IdleCall {
  TABLE_DELETE(ROW_DELETED, (l, id) -> !l.table.delete(id)),
  TABLE_UPDATE(ROW_DELETED, (l, id) -> l.table.update(id, row -> row).isEmpty()),
  TABLE_DELETE_ALL(ROW_DELETED, (l, id) -> l.table.byKey().equalTo(id).deleteAll() == 0),
  TABLE_UPDATE_THROWS(ROW_ADDED, (l, id) -> refuses(() -> l.table.update(id, _ -> refuse()))),
  QUEUE_DELETE(JOB_DELETED, (l, id) -> !l.queue.delete(id)),
  QUEUE_RETRY(JOB_DELETED, (l, id) -> !l.queue.retry(id)),
  QUEUE_ADD_IF_ABSENT(JOB_ADDED, (l, id) -> !l.queue.addIfAbsent(id, "w")),
  SKIP_PAST(
      NUMBER_SKIPPED,
      (l, id) -> {
        l.records.sequence(id).skipPast(1_000);
        return true;
      }),
  MAP_REMOVE(MAPPING_REMOVED, (l, id) -> l.map().remove(id) == null),
  MAP_REMOVE_VALUE(MAPPING_REMOVED, (l, id) -> !l.map().remove(id, "v")),
  MAP_REMOVE_ALL(MAPPING_REMOVED, (l, id) -> !l.map().keySet().removeAll(Set.of(id))),
  MAP_REMOVE_IF(MAPPING_REMOVED, (l, id) -> !l.map().keySet().removeIf(id::equals)),
  MAP_REPLACE(MAPPING_REMOVED, (l, id) -> l.map().replace(id, "w") == null),
  MAP_COMPUTE(MAPPING_REMOVED, (l, id) -> l.map().compute(id, (key, value) -> value) == null),
  MAP_COMPUTE_IF_PRESENT(
      MAPPING_REMOVED, (l, id) -> l.map().computeIfPresent(id, (key, value) -> value) == null),
  MAP_PUT_IF_ABSENT(MAPPING_ADDED, (l, id) -> l.map().putIfAbsent(id, "w") != null),
  MAP_REPLACE_VALUE(MAPPING_ADDED, (l, id) -> !l.map().replace(id, "another", "w")),
  MAP_COMPUTE_THROWS(
      MAPPING_ADDED,
      (l, id) -> refuses(() -> l.map().compute(id, (_, value) -> value == null ? null : refuse()))),
  CACHE_REMOVE(CACHED_REMOVED, (l, id) -> !l.cache.remove(id)),
  CACHE_GET_AND_REMOVE(CACHED_REMOVED, (l, id) -> l.cache.getAndRemove(id) == null),
  CACHE_REPLACE(CACHED_REMOVED, (l, id) -> !l.cache.replace(id, "w")),
  CACHE_REMOVE_ALL(
      CACHED_REMOVED,
      (l, id) -> {
        l.cache.removeAll(Set.of(id));
        return true;
      }),
  CACHE_PUT_IF_ABSENT(CACHED_ADDED, (l, id) -> !l.cache.putIfAbsent(id, "w")),
  CACHE_REMOVE_VALUE(CACHED_ADDED, (l, id) -> !l.cache.remove(id, "another")),
  CACHE_INVOKE(CACHED_ADDED, (l, id) -> l.cache.invoke(id, (entry, arguments) -> entry.exists())),
  CACHE_INVOKE_THROWS(
      CACHED_ADDED,
      (l, id) -> refuses(() -> l.cache.invoke(id, (entry, _) -> entry.exists() ? refuse() : null))),
  DEL(KEY_DELETED, "DEL %s", ":0"),
  GETDEL(KEY_DELETED, "GETDEL %s", "$-1"),
  GETEX(KEY_DELETED, "GETEX %s EX 100", "$-1"),
  EXPIRE(KEY_DELETED, "EXPIRE %s 100", ":0"),
  SET_XX(KEY_DELETED, "SET %s w XX", "$-1"),
  RENAME(KEY_DELETED, "RENAME %s target", "-ERR no such key"),
  COPY(KEY_DELETED, "COPY %s target", ":0"),
  HDEL(KEY_DELETED, "HDEL %s field", ":0"),
  SETNX(KEY_SET, "SETNX %s w", ":0"),
  SET_NX_GET(KEY_SET, "SET %s w NX GET", "$1"),
  MSETNX(KEY_SET, "MSETNX %s w", ":0"),
  PERSIST(KEY_SET, "PERSIST %s", ":0"),
  HSETNX(FIELD_SET, "HSETNX %s field w", ":0");

  final Change change;

  /** Makes the call, and returns whether its answer is the one that follows the change. */
  final BiPredicate<Layers, String> call;

  IdleCall(Change change, BiPredicate<Layers, String> call) {
    this.change = change;
    this.call = call;
  }

  IdleCall(Change change, String command, String reply) {
    this(change, (l, id) -> l.redis(command.formatted(id)).equals(reply));
  }

  private static String refuse() {
    throw new IllegalStateException("already paid");
  }

  private static boolean refuses(Supplier<?> call) {
    Throwable thrown = catchThrowable(call::get);
    return thrown != null && thrown.toString().contains("already paid");
  }
}
