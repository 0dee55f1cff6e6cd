package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A row as it is stored, or its absence, decoded on demand. Not thread-safe.
 *
 * <p>Index functions get the decoded row, also during a write. A codec may round or normalize a
 * field, and an entry that was computed from the caller's object would then never match its row.
 */
final class StoredRow<V> {
  final Bytes id;

  /** Null if the row does not exist. */
  final @Nullable Bytes bytes;

  private final TableLayout<?, V> layout;
  private final Codec<V> codec;
  private @Nullable V value;

  StoredRow(TableLayout<?, V> layout, Codec<V> codec, Bytes id, @Nullable Bytes bytes) {
    this.layout = layout;
    this.codec = codec;
    this.id = id;
    this.bytes = bytes;
  }

  /** Returns the row, which must exist. A failure names the index that needs it, if any. */
  V value(@Nullable IndexId index) {
    if (value == null) {
      Bytes existing = requireNonNull(bytes);
      try {
        value = requireNonNull(codec.decode(existing), "the codec returned null");
      } catch (RuntimeException e) {
        throw undecodable(index, e);
      }
    }
    return value;
  }

  /** Returns whether the row exists, and this process cannot decode it. */
  boolean isUndecodable() {
    try {
      if (bytes != null) {
        var _ = value(null);
      }
      return false;
    } catch (KvException e) {
      return true;
    }
  }

  /**
   * Applies a function to a copy of this row, which must exist. The result keeps what the codec
   * preserves of the stored bytes.
   */
  StoredRow<V> rewrite(UnaryOperator<V> function) {
    AtomicBoolean isDecoded = new AtomicBoolean();
    try {
      return layout.stored(
          id,
          codec.rewrite(
              requireNonNull(bytes),
              old -> {
                requireNonNull(old, "the codec returned null");
                isDecoded.set(true);
                return requireNonNull(function.apply(old), "row");
              }));
    } catch (RuntimeException e) {
      throw isDecoded.get() ? e : undecodable(null, e);
    }
  }

  private KvException undecodable(@Nullable IndexId index, RuntimeException cause) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        layout.describe(index, id)
            + ": the codec cannot decode the row; correct the codec or its secret, or replace or delete the row",
        cause);
  }
}
