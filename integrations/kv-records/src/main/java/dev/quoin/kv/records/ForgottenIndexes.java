package dev.quoin.kv.records;

import dev.quoin.kv.KvException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the stored indexes that no process declares any more. Their notes are never resolved, and
 * each holds a copy of a row, even of a deleted one.
 *
 * <p>A deployment or a rollback looks the same for a while, so it causes only one log line. The
 * list has a time for each index that needs work, which every pass over the index keeps recent.
 */
record ForgottenIndexes(TableLayout<?, ?> layout) {
  static final Duration FORGOTTEN_AFTER = Duration.ofHours(1);

  /** Each renewal changes the list, which makes concurrent writers retry. */
  private static final Duration RENEWED_AFTER = FORGOTTEN_AFTER.dividedBy(2);

  private static final Logger LOG = System.getLogger(Table.class.getName());

  /** Logs that this process leaves notes for an index, once for all tenants of a keyspace. */
  void warnOnce(IndexId index) {
    if (layout.isFirstReportOf(index)) {
      LOG.log(
          Level.WARNING,
          "%s has %s, which this process does not declare, so each write leaves a note with a copy of its row. That is normal during a deployment. %s"
              .formatted(layout, index, advice(index)));
    }
  }

  /** Records that a process works on an index, if that is due. Returns whether it has tried. */
  boolean renew(IndexList list, IndexId index) {
    StoreContext context = layout.context;
    long now = context.wallMillis();
    if (!list.isUnattended(index, now, RENEWED_AFTER)) {
      return false;
    }
    Draft draft = Draft.reading(context, context.reads());
    draft.know(layout.listKey, list.entry());
    draft.put(layout.listKey, list.attended(index, now).encode());
    try {
      var _ = draft.commit();
      return true;
    } catch (KvException e) {
      // A full store may still admit the steps that resolve notes.
      if (!StoreContext.isFull(e)) {
        throw e;
      }
      return false;
    }
  }

  /** Describes each undeclared index whose notes no process is resolving. */
  List<String> describe() {
    RecordReads reads = layout.context.reads();
    IndexList list = layout.parseUndeclared(reads.get(layout.listKey));
    List<String> found = new ArrayList<>();
    for (IndexId index : list.items().keySet()) {
      if (layout.isUndeclared(index, list)
          && list.isUnattended(index, layout.context.wallMillis(), FORGOTTEN_AFTER)
          && reads.firstKey(Keys.under(layout.notes(index))) != null) {
        found.add(
            "%s, %s: no process resolves its notes, which keep copies of changed and deleted rows. %s"
                .formatted(layout, index, advice(index)));
      }
    }
    return found;
  }

  private static String advice(IndexId index) {
    return "If no release needs the index, call dropIndex(\"%s\", %s), or run kv table drop-index"
        .formatted(index.name(), index.version());
  }
}
