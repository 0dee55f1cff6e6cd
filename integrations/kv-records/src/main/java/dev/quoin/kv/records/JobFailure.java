package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Why an attempt has failed: an exception, followed by its causes. */
record JobFailure(List<Throwable> chain) {
  /** How many causes count. It also ends a cycle of causes. */
  private static final int MAX_CAUSES = 4;

  static JobFailure of(Throwable thrown) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable next = thrown;
        next != null && chain.size() <= MAX_CAUSES;
        next = next.getCause()) {
      chain.add(next);
    }
    return new JobFailure(chain);
  }

  /** Returns the delay that the handler has asked for, or null. */
  @Nullable Duration requestedDelay() {
    return decisive() instanceof RetryLaterException later ? later.delay : null;
  }

  boolean isPermanent() {
    return decisive() instanceof PermanentFailureException;
  }

  /** Returns the outermost exception by which the handler says what follows, or null. */
  private @Nullable Throwable decisive() {
    return chain.stream()
        .filter(each ->
            each instanceof RetryLaterException || each instanceof PermanentFailureException)
        .findFirst()
        .orElse(null);
  }

  boolean isForLackOfSpace() {
    return chain.stream()
        .anyMatch(each -> each instanceof KvException e && e.code() == ErrorCode.NO_SPACE);
  }

  String text() {
    StringJoiner text = new StringJoiner("; caused by ");
    for (Throwable each : chain) {
      try {
        text.add(each.toString());
      } catch (RuntimeException brokenMessage) {
        text.add(each.getClass().getName());
      }
    }
    return text.toString();
  }
}
