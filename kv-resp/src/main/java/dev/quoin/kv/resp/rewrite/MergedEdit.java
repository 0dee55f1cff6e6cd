package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Edit;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges several increments, or several appends, to one key into a single edit. The result of each
 * original edit can be derived from the result of the merged one.
 */
final class MergedEdit {
  private MergedEdit() {}

  /** Returns the merged edit, or null if the edits cannot be merged. */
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

  /**
   * Sums increments of the same sign. With mixed signs, an intermediate value could overflow even
   * though the total does not.
   */
  private static @Nullable Edit sum(List<? extends @Nullable Edit> edits) {
    long sum = 0;
    for (Edit edit : edits) {
      long delta = contribution(edit);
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

  /** Returns how much an edit adds to the numeric result: its delta or its suffix length. */
  static long contribution(@Nullable Edit edit) {
    return edit instanceof Edit.Increment increment
        ? increment.delta()
        : edit instanceof Edit.Append append ? append.suffix().length() : 0;
  }
}
