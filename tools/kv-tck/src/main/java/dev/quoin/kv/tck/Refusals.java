package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions for calls that must be rejected. */
final class Refusals {
  private Refusals() {}

  /** Asserts that the call fails with this code, a message and the outcome NOT_APPLIED. */
  static void assertRefused(ErrorCode code, ThrowingCallable call) {
    assertRefused(List.of(code), call);
  }

  /** Like the single-code variant, for cases where the contract allows several codes. */
  static void assertRefused(List<ErrorCode> codes, ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).as("expected failure with %s", codes).isInstanceOf(KvException.class);
    KvException refusal = (KvException) thrown;
    assertThat(refusal.code()).as("code of: %s", refusal).isIn(codes);
    assertThat(refusal.outcome()).as("outcome of: %s", refusal).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(refusal.getMessage()).as("message").isNotBlank();
  }

  /** Asserts that the call either succeeds or fails with this code. */
  static void assertRefusedOrDone(ErrorCode code, ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);
    if (thrown != null) {
      assertThat(thrown).as("allowed failure with %s", code).isInstanceOf(KvException.class);
      assertThat(((KvException) thrown).code()).as("code of: %s", thrown).isEqualTo(code);
    }
  }
}
