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
  void theFirstFailureStaysAndIsToldOnce() {
    List<KvException> told = new ArrayList<>();
    latch.onFailure(told::add);
    assertThatCode(() -> latch.check(Outcome.NOT_APPLIED)).doesNotThrowAnyException();

    KvException first = new KvException(ErrorCode.DAMAGED, Outcome.IN_DOUBT, "first");
    latch.set(first);
    latch.set(new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "second"));

    assertThat(told).containsExactly(first);
    assertThat(latch.failure()).isSameAs(first);
    KvException refused = refusal();
    assertThat(refused)
        .hasMessageContaining("the log rejects writes")
        .hasMessageContaining("first");
    assertThat(refused.code()).isEqualTo(ErrorCode.DAMAGED);
    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void nobodyIsToldToWaitForRoom() {
    latch.set(new KvException(ErrorCode.NO_SPACE, Outcome.IN_DOUBT, "a sync met a full disk"));
    assertThat(refusal().code()).isEqualTo(ErrorCode.IO_ERROR);
  }

  private KvException refusal() {
    return catchThrowableOfType(KvException.class, () -> latch.check(Outcome.NOT_APPLIED));
  }
}
