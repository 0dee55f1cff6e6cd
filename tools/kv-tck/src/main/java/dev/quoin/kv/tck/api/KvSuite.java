package dev.quoin.kv.tck.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** The base class of the suites of {@link KvTck}. Each test gets a new store and a keyspace. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class KvSuite {
  final KvTck subject;

  Kv kv;
  Keyspace users;

  @SuppressWarnings("NullAway.Init") // initialized in openStore
  KvSuite(KvTck subject) {
    this.subject = subject;
  }

  @BeforeEach
  void openStore() {
    kv = subject.open();
    users = kv.keyspace("users");
  }

  @AfterEach
  void closeStore() {
    kv.close();
  }

  /** Skips the test if the store supports neither expiry nor read-modify-write operations. */
  final void assumeUpdates() {
    assumeSupported(() -> users.expire(Bytes.utf8("none"), Expiry.NEVER));
  }

  /** Skips the test if the call fails with UNSUPPORTED, and the store may lack features. */
  final void assumeSupported(Runnable call) {
    try {
      call.run();
    } catch (KvException e) {
      assumeTrue(
          subject.requiresEveryFeature() || e.code() != ErrorCode.UNSUPPORTED,
          String.valueOf(e.getMessage()));
      throw e;
    }
  }

  static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "k%05d", number));
  }

  /** Writes the entries numbered 0 to {@code count} (exclusive). */
  final void fill(int count) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < count; i++) {
      batch.put(key(i), Bytes.utf8("v" + i));
    }
    users.batch(batch.build());
  }

  /** Asserts that the call fails with this code, a message and the outcome NOT_APPLIED. */
  static KvException refused(ErrorCode code, ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).as("expected failure with %s", code).isInstanceOf(KvException.class);
    KvException refusal = (KvException) thrown;
    assertThat(refusal.code()).as("code of: %s", refusal).isEqualTo(code);
    assertThat(refusal.outcome()).as("outcome of: %s", refusal).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(refusal.getMessage()).as("message").isNotBlank();
    return refusal;
  }
}
