package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The changes of one or more consecutive writes. Immutable. */
public sealed interface ChangeBlock permits ChangeBlock.Recent, EncodedChanges {
  /** Changes above this size are not packed: they are a few large values or a huge batch. */
  int MAX_PACKED_BYTES = 1 << 20;

  /** Returns a block of the referenced puts and the other changes of consecutive log entries. */
  static ChangeBlock of(List<EncodedChanges.Puts> puts, List<StoredChange> others) {
    Recent recent = Recent.of(others);
    if (puts.isEmpty()) {
      return recent;
    } else if (recent.bytes() <= MAX_PACKED_BYTES) {
      return new EncodedChanges(puts, others);
    }
    List<StoredChange> all = new ArrayList<>(new EncodedChanges(puts, List.of()).changes());
    all.addAll(others);
    all.sort(Comparator.comparingLong(change -> change.changed().position()));
    return Recent.of(all);
  }

  List<StoredChange> changes();

  /** Returns the approximate memory use. */
  long bytes();

  /** Returns one of this block's changes in a form that does not keep the block in memory. */
  default Response.Changed detach(Response.Changed changed) {
    return changed;
  }

  /** Changes held as objects, which all up-to-date watches share. */
  record Recent(List<StoredChange> changes, long bytes) implements ChangeBlock {
    /**
     * Keys and values are often views of a whole request, of which little may have had an effect.
     * The block either counts those arrays or copies its part of them.
     */
    public static Recent of(List<StoredChange> changes) {
      long bytes = 0;
      for (StoredChange change : changes) {
        bytes += change.bytes();
      }
      long viewed = viewedBytes(changes);
      return viewed <= 2 * bytes
          ? new Recent(changes, Math.max(bytes, viewed))
          : new Recent(changes.stream().map(StoredChange::detached).toList(), bytes);
    }

    /** Returns the size of the arrays behind the changes. Those of one request are adjacent. */
    @SuppressWarnings("ReferenceEquality") // An array that is shared counts once.
    private static long viewedBytes(List<StoredChange> changes) {
      long bytes = 0;
      byte[] lastKey = null;
      byte[] lastValue = null;
      for (StoredChange change : changes) {
        byte[] key = UnsafeBytes.array(change.changed().key());
        Bytes put = change.changed().value();
        byte[] value = put == null ? key : UnsafeBytes.array(put);
        bytes += key == lastKey ? 0 : key.length;
        bytes += value == key || value == lastValue ? 0 : value.length;
        lastKey = key;
        lastValue = value;
      }
      return bytes;
    }
  }
}
