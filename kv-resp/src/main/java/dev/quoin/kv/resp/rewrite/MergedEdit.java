package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Edit;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Several edits of one entry made one: numbers that are added, or bytes that are appended. The
 * number that answers the last of them tells those of the others.
 */
final class MergedEdit {
  private MergedEdit() {}

  /** Returns one edit for all, or null if they cannot be one. */
  static @Nullable Edit of(List<? extends @Nullable Edit> edits) {
    if (edits.stream().allMatch(Edit.Increment.class::isInstance)) {
      return sum(edits);
    }
    if (!edits.stream().allMatch(Edit.Append.class::isInstance)) {
      return null;
    }
    if (edits.size() == 1) {
      return edits.get(0);
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    edits.forEach(edit -> all.writeBytes(((Edit.Append) edit).suffix().toByteArray()));
    return new Edit.Append(Bytes.copyOf(all.toByteArray()));
  }

  /** Only what goes one way: else one of them might be too much and the sum not. */
  private static @Nullable Edit sum(List<? extends @Nullable Edit> edits) {
    long sum = 0;
    for (Edit edit : edits) {
      long delta = share(edit);
      long next = sum + delta;
      if ((sum < 0 && delta > 0)
          || (sum > 0 && (delta < 0 || next < 0))
          || (sum < 0 && next >= 0)) {
        return null;
      }
      sum = next;
    }
    return new Edit.Increment(sum);
  }

  /** Returns by how much the number that answers an edit is more than that of the one before. */
  static long share(@Nullable Edit edit) {
    return edit instanceof Edit.Increment increment
        ? increment.delta()
        : edit instanceof Edit.Append append ? append.suffix().length() : 0;
  }
}
