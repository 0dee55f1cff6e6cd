package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the first write failure of a component. The component then rejects writes until it is
 * reopened, because the state of the device is unknown. Thread-safe.
 */
public final class FailureLatch {
  private final String description;
  private final AtomicReference<@Nullable KvException> first = new AtomicReference<>();
  private volatile Consumer<KvException> listener = ignored -> {};

  /**
   * Creates a latch with no failure.
   *
   * @param description a description of the component for error messages
   */
  public FailureLatch(String description) {
    this.description = description;
  }

  /** Sets the listener that is called once, when the first failure is recorded. */
  public void onFailure(Consumer<KvException> newListener) {
    listener = newListener;
  }

  /** Records a failure, unless one has already been recorded. */
  public void set(KvException failure) {
    if (first.compareAndSet(null, failure)) {
      listener.accept(failure);
    }
  }

  /** Returns the recorded failure, or null if there is none. */
  public @Nullable KvException failure() {
    return first.get();
  }

  /**
   * Throws if a failure has been recorded. {@code NO_SPACE} is reported as {@code IO_ERROR},
   * because callers would otherwise wait for free space, which cannot clear the latch.
   *
   * @param outcome the outcome to report for the rejected call
   */
  public void check(Outcome outcome) {
    KvException failure = first.get();
    if (failure != null) {
      throw new KvException(
          failure.code() == ErrorCode.NO_SPACE ? ErrorCode.IO_ERROR : failure.code(),
          outcome,
          "%s rejects writes until it is reopened, because an earlier write failed: %s"
              .formatted(description, failure.getMessage()),
          failure);
    }
  }
}
