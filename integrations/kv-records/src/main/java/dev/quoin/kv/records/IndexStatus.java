package dev.quoin.kv.records;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;

/**
 * A stored index, as {@link Table#indexes} reports it.
 *
 * @param name the name
 * @param version the version
 * @param isUnique whether it is unique
 * @param state how complete it is
 * @param progress the part of the rows that its build has passed, from 0 to 1
 * @param notes the number of rows that wait to be indexed, or cannot be
 */
public record IndexStatus(
    String name, int version, boolean isUnique, State state, double progress, long notes) {
  /** How complete an index is. */
  public enum State {
    /** The rows that existed when it was added are being indexed. */
    BUILDING,
    /**
     * It is built, and may have notes: of rows that processes without the index have written, or
     * that cannot be indexed. It becomes ready shortly after the last note is resolved.
     */
    CATCHING_UP,
    /** Every row has its entries. */
    READY,
    /** It was dropped, and no process builds this version again. */
    DROPPED
  }

  static IndexStatus of(
      TableLayout<?, ?> layout, RecordReads reads, IndexId id, IndexList.Item item) {
    State state =
        switch (item.state()) {
          case BUILDING -> State.BUILDING;
          case NOTED -> State.CATCHING_UP;
          case READY -> State.READY;
          case DROPPED -> State.DROPPED;
        };
    boolean hasNotes = state == State.BUILDING || state == State.CATCHING_UP;
    return new IndexStatus(
        id.name(),
        id.version(),
        item.isUnique(),
        state,
        state == State.BUILDING ? progress(layout, reads, id) : 1,
        hasNotes ? reads.count(Keys.under(layout.notes(id))) : 0);
  }

  private static double progress(TableLayout<?, ?> layout, RecordReads reads, IndexId id) {
    Entry next = reads.get(layout.progressKey(id));
    if (next == null) {
      return 0;
    }
    long passed = reads.count(KeyRange.of(layout.rows, next.value()));
    long ahead = reads.count(KeyRange.of(next.value(), Keys.end(layout.rows)));
    return ahead == 0 ? 1 : (double) passed / (passed + ahead);
  }
}
