package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions about calls that throw {@link KvException}. */
public final class KvAssertions {
  private KvAssertions() {}

  /** Asserts that the call fails with this code, and that the message contains all the texts. */
  public static void assertFails(ErrorCode code, ThrowingCallable call, String... texts) {
    var failure = assertThatThrownBy(call);
    failure.isInstanceOfSatisfying(KvException.class, e -> assertThat(e.code()).isEqualTo(code));
    for (String text : texts) {
      failure.hasMessageContaining(text);
    }
  }
}
