package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The stored list of a table's indexes. Every write is conditional on it, so no write misses an
 * index that another process has added. The first write creates it, so a table without one has rows
 * only if a tool has copied them.
 *
 * <p>It is stored as text: a line with the format number, then a line such as {@code reference 1
 * unique READY} for each index. The line of an index that needs work ends with a time, which
 * earlier releases ignore and leave out.
 *
 * @param entry the entry from which the list was read, or null if there is none
 * @param isNewTable whether the table was found to have neither a list nor rows
 */
record IndexList(@Nullable Entry entry, Map<IndexId, Item> items, boolean isNewTable) {
  /** The list of a table that has none, and may have rows. */
  static final IndexList ABSENT = new IndexList(null, Map.of(), false);

  static final IndexList OF_NEW_TABLE = new IndexList(null, Map.of(), true);

  private static final int FORMAT = 1;

  enum State {
    /** Rows that were written before the index was added may lack their entries. */
    BUILDING,
    /** Every row has either its entries or a note. */
    NOTED,
    /** Every row has its entries, and there are no notes. */
    READY,
    /** No process maintains the index, or adds it again. */
    DROPPED
  }

  /**
   * A listed index.
   *
   * @param attendedMillis when it began to need work, or when a pass has last renewed this time; 0
   *     if it needs none, or the time is unknown
   */
  record Item(boolean isUnique, State state, long attendedMillis) {}

  static IndexList parse(String table, Entry entry) {
    try {
      List<String> lines = entry.value().toUtf8().lines().toList();
      if (Integer.parseInt(lines.get(0)) > FORMAT) {
        throw KvException.notApplied(
            ErrorCode.FORMAT_TOO_NEW,
            table + " was written by a newer version of Quoin; upgrade kv-records");
      }
      Map<IndexId, Item> items = new LinkedHashMap<>();
      for (String line : lines.subList(1, lines.size())) {
        String[] words = line.split(" ", -1);
        items.put(
            new IndexId(words[0], Integer.parseInt(words[1])),
            new Item(
                words[2].equals("unique"),
                State.valueOf(words[3]),
                words.length > 4 ? Long.parseLong(words[4]) : 0));
      }
      return new IndexList(entry, items, false);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "%s: its list of indexes is invalid; restore key %s from a backup"
              .formatted(table, entry.key()),
          e);
    }
  }

  /** Returns whether a stored list has an index that is not dropped. Accepts an invalid list. */
  static boolean hasIndex(Bytes list) {
    String dropped = " " + State.DROPPED;
    return list.toUtf8().lines().skip(1).anyMatch(line -> !line.endsWith(dropped));
  }

  Bytes encode() {
    StringBuilder text = new StringBuilder().append(FORMAT);
    items.forEach((id, item) ->
        text.append(
            "\n%s %s %s %s%s"
                .formatted(
                    id.name(),
                    id.version(),
                    item.isUnique ? "unique" : "plain",
                    item.state,
                    item.attendedMillis == 0 ? "" : " " + item.attendedMillis)));
    return utf8(text.toString());
  }

  /**
   * Returns the state of an index. One that is not listed has the state in which it would be added.
   */
  State state(IndexId id) {
    Item item = items.get(id);
    if (item != null) {
      return item.state;
    }
    return isNewTable ? State.READY : State.BUILDING;
  }

  boolean needsWork(IndexId id) {
    return state(id) == State.BUILDING || state(id) == State.NOTED;
  }

  /** Returns the listed unique indexes that have the same name as an index, but another version. */
  List<IndexId> otherUniqueVersions(IndexId id) {
    List<IndexId> others = new ArrayList<>();
    items.forEach((other, item) -> {
      if (item.isUnique && other.name().equals(id.name()) && !other.equals(id)) {
        others.add(other);
      }
    });
    return others;
  }

  /** Returns whether a listed index needs work, and has not been {@link #attended} for a time. */
  boolean isUnattended(IndexId id, long nowMillis, Duration time) {
    Item item = items.get(id);
    return item != null && needsWork(id) && nowMillis - item.attendedMillis >= time.toMillis();
  }

  IndexList including(Index<?, ?> index, LongSupplier nowMillis) {
    if (items.containsKey(index.id)) {
      return this;
    }
    long attendedMillis = needsWork(index.id) ? nowMillis.getAsLong() : 0;
    return with(index.id, new Item(index.isUnique, state(index.id), attendedMillis));
  }

  IndexList with(IndexId id, State state) {
    Item item = requireNonNull(items.get(id));
    return with(id, new Item(item.isUnique, state, state == State.NOTED ? item.attendedMillis : 0));
  }

  /**
   * Starts the time after which an index that needs work counts as {@linkplain ForgottenIndexes
   * forgotten}.
   */
  IndexList attended(IndexId id, long nowMillis) {
    Item item = requireNonNull(items.get(id));
    return with(id, new Item(item.isUnique, item.state, nowMillis));
  }

  private IndexList with(IndexId id, Item item) {
    Map<IndexId, Item> changed = new LinkedHashMap<>(items);
    changed.put(id, item);
    return new IndexList(entry, changed, isNewTable);
  }
}
