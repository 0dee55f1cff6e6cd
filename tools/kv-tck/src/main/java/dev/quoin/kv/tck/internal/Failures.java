package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Inspects the failures of calls. */
public final class Failures {
  private Failures() {}

  /** Asserts that a call throws a {@link KvException}, and returns it. */
  public static KvException failureOf(ThrowingCallable call) {
    KvException failure = catchThrowableOfType(KvException.class, call);
    assertThat(failure).as("the expected KvException").isNotNull();
    return failure;
  }

  /** Returns the code of a failure, which must be a {@link KvException}. */
  public static ErrorCode codeOf(Throwable failure) {
    return ((KvException) failure).code();
  }
}
