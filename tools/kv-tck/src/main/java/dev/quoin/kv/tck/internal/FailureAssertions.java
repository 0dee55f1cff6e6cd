package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions for calls that must fail with a {@link KvException}. */
public final class FailureAssertions {
  private FailureAssertions() {}

  /** Returns the exception of a future that must already have failed. */
  public static KvException failure(CompletableFuture<?> call) {
    assertThat(call).isCompletedExceptionally();
    Throwable thrown = catchThrowable(call::join);
    assertThat(thrown).hasCauseInstanceOf(KvException.class);
    return (KvException) Objects.requireNonNull(thrown.getCause());
  }

  public static void assertFailed(CompletableFuture<?> call, ErrorCode code) {
    assertThat(failure(call)).returns(code, KvException::code);
  }

  public static void assertFailed(CompletableFuture<?> call, ErrorCode code, Outcome outcome) {
    assertThat(failure(call))
        .returns(code, KvException::code)
        .returns(outcome, KvException::outcome);
  }

  /** Asserts that a call throws this code, with a message that contains {@code text}. */
  public static void assertThrown(ErrorCode code, ThrowingCallable call, String text) {
    assertThatThrownBy(call)
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
