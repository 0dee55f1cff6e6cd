package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailureLatchTest {
  private final FailureLatch latch = new FailureLatch("the log");

  @Test
  void storageFailureLatchKeepsOnlyTheFirstFailureAndNotifiesItsListenerOnce() {
    List<KvException> reported = new ArrayList<>();
    latch.onFailure(reported::add);
    assertThatCode(() -> latch.check(Outcome.NOT_APPLIED)).doesNotThrowAnyException();

    KvException first = new KvException(ErrorCode.DAMAGED, Outcome.IN_DOUBT, "first");
    latch.set(first);
    latch.set(new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "second"));

    assertThat(reported).containsExactly(first);
    assertThat(latch.failure()).isSameAs(first);
    KvException rejected = rejection();
    assertThat(rejected)
        .hasMessageContaining("the log rejects writes")
        .hasMessageContaining("first");
    assertThat(rejected.code()).isEqualTo(ErrorCode.DAMAGED);
    assertThat(rejected.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void writesAfterAFatalDiskFullFailureAreRejectedWithAnIoError() {
    latch.set(new KvException(ErrorCode.NO_SPACE, Outcome.IN_DOUBT, "a sync met a full disk"));
    assertThat(rejection().code()).isEqualTo(ErrorCode.IO_ERROR);
  }

  private KvException rejection() {
    return catchThrowableOfType(KvException.class, () -> latch.check(Outcome.NOT_APPLIED));
  }
}
