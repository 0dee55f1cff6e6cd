package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/**
 * The progress of deleting a range in steps. The caller sends one request at a time. Not
 * thread-safe.
 *
 * <p>A step does not report where it stopped, and an engine may have to skip every deleted key to
 * find the first live one. Repeating the same request would therefore take quadratic time, so the
 * deletion regularly seeks the first remaining key and continues from there. It first deletes up to
 * that key, because the scan omits expired entries and, in an eventual pool, may read a stale
 * replica.
 */
public final class RangeDeletion {
  private static final int STEPS_PER_SEEK = 8;

  private Request.DeleteRange rest;

  /** The part of the range after the key that a seek found, until {@link #rest} is deleted. */
  private @Nullable KeyRange deferred;

  private long removed;
  private long stepsUntilSeek = STEPS_PER_SEEK;
  private boolean complete;

  /** Starts a deletion for a call that has already deleted {@code removed} entries elsewhere. */
  public RangeDeletion(Request.DeleteRange whole, long removed) {
    this.rest = whole;
    this.removed = removed;
  }

  /** Returns whether the last step has succeeded. */
  public boolean isComplete() {
    return complete;
  }

  /** Returns the number of entries deleted so far. */
  public long removed() {
    return removed;
  }

  /** Returns the next request of an incomplete deletion. */
  public Request request() {
    return isSeeking()
        ? new Request.Scan(rest.keyspace(), Scan.range(rest.range()).keysOnly().limit(1), 1)
        : rest;
  }

  private boolean isSeeking() {
    return stepsUntilSeek == 0 && deferred == null;
  }

  /**
   * Records the response to {@link #request}.
   *
   * @throws KvException if the deletion has failed; {@code PARTIAL} if it has deleted entries
   */
  public void answered(Response response) {
    if (response instanceof Response.Removed step) {
      removed += step.count();
      stepsUntilSeek--;
      if (!step.more()) {
        finishPart();
      }
    } else if (isSeeking() && response instanceof Response.Page page) {
      stepsUntilSeek = STEPS_PER_SEEK;
      if (!page.entries().isEmpty()) {
        splitAt(KeyRange.after(page.entries().get(0).key()));
      }
    } else if (response instanceof Response.Failed failure) {
      failed(failure.toException());
    } else {
      String text = "the node responded to DeleteRange with " + response.getClass().getSimpleName();
      failed(new KvException(ErrorCode.INTERNAL, Outcome.IN_DOUBT, text));
    }
  }

  private void splitAt(Bytes key) {
    deferred = new KeyRange(key, rest.range().to());
    rest = new Request.DeleteRange(rest.keyspace(), new KeyRange(rest.range().from(), key));
  }

  private void finishPart() {
    if (deferred == null) {
      complete = true;
    } else {
      rest = new Request.DeleteRange(rest.keyspace(), deferred);
      deferred = null;
      stepsUntilSeek = STEPS_PER_SEEK;
    }
  }

  /** Records the failure of {@link #request}, and throws as {@link #answered} does. */
  public void failed(KvException failure) {
    if (isSeeking() && failure.code() == ErrorCode.FORBIDDEN) {
      // Deleting does not require the permission to read.
      stepsUntilSeek = Long.MAX_VALUE;
      return;
    }
    String text =
        "range deletion in keyspace %s failed after removing at least %s entries: %s"
            .formatted(rest.keyspace(), removed, failure.getMessage());
    KvException step = new KvException(failure.code(), failure.outcome(), text, failure);
    throw removed == 0 ? failure : Outcomes.after(Outcome.PARTIAL, step);
  }
}
