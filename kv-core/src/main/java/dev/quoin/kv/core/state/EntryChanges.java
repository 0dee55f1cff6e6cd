package dev.quoin.kv.core.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.history.ChangeBlock;
import dev.quoin.kv.core.history.EncodedChanges;
import dev.quoin.kv.core.history.PreviousValues;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.StoredEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of log entries in order, for watches. A change has the same position on
 * every replica, however the replica batches entries. Not thread-safe.
 */
final class EntryChanges {
  /** The size from which a log entry outweighs the overhead of a reference to it. */
  private static final int MIN_REFERENCED_BYTES = 512;

  private static final LogEntry NO_ENTRY = new LogEntry(0, 0, List.of());

  private List<StoredChange> changes = new ArrayList<>();
  private final List<EncodedChanges.Puts> puts = new ArrayList<>();
  private PreviousValues previousValues = new PreviousValues();
  private LogEntry entry = NO_ENTRY;
  private int offset;
  private boolean keepsPrevious;

  /** The offsets of the current entry's referenced puts, or null if it has none yet. */
  private int @Nullable [] offsets;

  // How much of each list is in the engine.
  private int writtenChanges;
  private int writtenPuts;

  void begin(LogEntry next, boolean withPrevious) {
    keepsPrevious = withPrevious;
    entry = next;
    offset = 0;
    offsets = null;
  }

  boolean keepsPrevious() {
    return keepsPrevious;
  }

  /** Skips the position of a deletion that had no effect. */
  void skip() {
    offset++;
  }

  /** Records a put, or a deletion if {@code value} is null. */
  void add(
      int keyspace,
      Bytes key,
      @Nullable Bytes value,
      ValueHeader header,
      @Nullable StoredEntry previous) {
    if (value != null && previous == null && isDescribedByEntry(header.ordinal())) {
      if (offsets == null) {
        offsets = new int[entry.submissions().size()];
        Arrays.fill(offsets, EncodedChanges.NO_PUT);
        puts.add(
            new EncodedChanges.Puts(entry.index(), header.timestamp(), entry.payload(), offsets));
      }
      offsets[header.ordinal()] = offset++;
    } else {
      Bytes before = previous == null ? null : previousValues.keep(previous.value());
      changes.add(StoredChange.of(entry.index(), offset++, keyspace, key, value, header, before));
    }
  }

  /** Returns whether the change that a command makes follows from the log entry alone. */
  private boolean isDescribedByEntry(int ordinal) {
    return !keepsPrevious
        && entry.payload().length() >= MIN_REFERENCED_BYTES
        && entry.submissions().get(ordinal).command() instanceof PutOperation put
        && put.lifespan() != Lifespan.KEPT;
  }

  /** Marks the last change as an expiry. */
  void expired(StoredEntry expired) {
    StoredChange removal = changes.remove(changes.size() - 1);
    changes.add(removal.expired(keepsPrevious ? previousValues.keep(expired.value()) : null));
  }

  /** Records that all changes so far are in the engine. */
  void markWritten() {
    writtenChanges = changes.size();
    writtenPuts = puts.size();
  }

  /** Returns the changes that are in the engine, and forgets all changes. */
  ChangeBlock takeWritten() {
    List<StoredChange> others = List.copyOf(changes.subList(0, writtenChanges));
    ChangeBlock written = ChangeBlock.of(puts.subList(0, writtenPuts), others);
    changes = new ArrayList<>();
    previousValues = new PreviousValues();
    puts.clear();
    markWritten();
    begin(NO_ENTRY, false);
    return written;
  }
}
