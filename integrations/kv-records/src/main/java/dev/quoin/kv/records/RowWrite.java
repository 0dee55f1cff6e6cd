package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One atomic write of rows, in a transaction or alone. An instance serves one call.
 *
 * <p>A delete leaves a note for each index that this process does not declare. If a full store
 * rejects those, the delete is repeated with an {@link EntrySearch} instead, and puts nothing.
 */
final class RowWrite<V> {
  private final TableLayout<?, V> layout;
  private final @Nullable Transaction tx;
  private final EntrySearch search;
  private @Nullable RowChanges<V> last;

  RowWrite(TableLayout<?, V> layout, @Nullable Transaction tx) {
    this(layout, tx, new EntrySearch(layout));
  }

  /** Creates one of several writes that share a search. */
  RowWrite(TableLayout<?, V> layout, @Nullable Transaction tx, EntrySearch search) {
    this.search = search;
    this.layout = layout;
    this.tx = tx;
  }

  /** Applies a change, which may run several times. A failure names the row {@code id}. */
  <T> T run(Bytes id, Function<RowChanges<V>, T> change) {
    try {
      return run(id, change, true);
    } catch (KvException e) {
      if (!StoreContext.isFull(e) || last == null || !last.hasNotedDelete()) {
        throw e;
      }
      return run(id, change, false);
    }
  }

  private <T> T run(Bytes id, Function<RowChanges<V>, T> change, boolean notesDeletes) {
    StoreContext context = layout.context;
    return context.write(
        tx,
        () -> layout.describe(null, id),
        draft -> {
          RowChanges<V> changes = new RowChanges<>(layout, draft, tx, search, notesDeletes);
          last = changes;
          T result = change.apply(changes);
          changes.finish();
          if (tx != null && !context.isEmbedded()) {
            context.shared().lists.allowPrefetch(context.keyspace().name(), layout.listKey);
          }
          return result;
        });
  }
}
