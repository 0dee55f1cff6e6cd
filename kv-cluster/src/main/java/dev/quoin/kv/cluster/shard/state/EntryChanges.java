package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.history.ChangeBlock;
import dev.quoin.kv.core.history.EncodedChanges;
import dev.quoin.kv.core.history.EncodedChanges.Puts;
import dev.quoin.kv.core.history.PreviousValues;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.StoredEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of log entries in order, for watches. A change has the same position on
 * every replica, however the replica batches entries. Not thread-safe.
 */
final class EntryChanges {
  /** The size from which a log entry outweighs the overhead of a reference to it. */
  private static final int MIN_REFERENCED_BYTES = 512;

  private static final int NO_SLOT = -1;
  private static final LogEntry NO_ENTRY = new LogEntry(0, 0, List.of());

  private List<StoredChange> changes = new ArrayList<>();
  private final List<Puts> puts = new ArrayList<>();
  private PreviousValues previousValues = new PreviousValues();
  private LogEntry entry = NO_ENTRY;
  private int offset;
  private IntPredicate keepsPrevious = _ -> false;

  /** The offsets of the current entry's referenced puts, or null if it has none yet. */
  private int @Nullable [] offsets;

  // The search for the slots of puts, which come in order: the command that it has reached, that
  // command's first index in offsets, and its next slot.
  private int ordinal;
  private int firstSlot;
  private int nextSlot;

  // How much of each list is in the engine.
  private int writtenChanges;
  private int writtenPuts;

  void begin(LogEntry next, IntPredicate withPrevious) {
    keepsPrevious = withPrevious;
    entry = next;
    offset = 0;
    offsets = null;
    ordinal = 0;
    firstSlot = 0;
    nextSlot = 0;
  }

  boolean keepsPrevious(int keyspace) {
    return keepsPrevious.test(keyspace);
  }

  /** Skips the position of a deletion that had no effect. */
  void skip() {
    offset++;
  }

  /** Records a put, or a deletion if {@code value} is null. */
  void add(int keyspace, Bytes key, @Nullable Bytes value, ValueHeader header) {
    int slot = value == null ? NO_SLOT : slotOf(header.ordinal(), keyspace, key);
    if (slot != NO_SLOT) {
      if (offsets == null) {
        offsets =
            new int
                [entry.submissions().stream().mapToInt(each -> Puts.slots(each.command())).sum()];
        Arrays.fill(offsets, EncodedChanges.NO_PUT);
        puts.add(new Puts(entry.index(), header.timestamp(), entry.payload(), offsets));
      }
      offsets[slot] = offset++;
    } else {
      changes.add(StoredChange.of(entry.index(), offset++, keyspace, key, value, header));
    }
  }

  /** Sets the entry that the last change replaced, in a keyspace that keeps previous values. */
  void replaced(@Nullable StoredEntry previous) {
    changes.add(
        previousValues.addTo(changes.removeLast(), previous == null ? null : previous.value()));
  }

  /** Returns the index in {@link #offsets} of a put, if its change follows from the entry alone. */
  private int slotOf(int commandOrdinal, int keyspace, Bytes key) {
    if (keepsPrevious(keyspace) || entry.payload().length() < MIN_REFERENCED_BYTES) {
      return NO_SLOT;
    }
    for (; ordinal < commandOrdinal; ordinal++) {
      firstSlot += Puts.slots(entry.submissions().get(ordinal).command());
      nextSlot = 0;
    }
    Command command = entry.submissions().get(ordinal).command();
    while (nextSlot < Puts.slots(command)) {
      int slot = nextSlot++;
      if (Puts.at(command, slot) instanceof PutOperation put
          && put.keyspace() == keyspace
          && put.key().equals(key)) {
        return put.lifespan() == Lifespan.KEPT ? NO_SLOT : firstSlot + slot;
      }
    }
    return NO_SLOT;
  }

  /** Marks the last change as an expiry. */
  void expired(StoredEntry expired) {
    StoredChange expiry = changes.removeLast().expired();
    changes.add(expiry);
    if (keepsPrevious(expiry.keyspace())) {
      replaced(expired);
    }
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
    begin(NO_ENTRY, _ -> false);
    return written;
  }
}
