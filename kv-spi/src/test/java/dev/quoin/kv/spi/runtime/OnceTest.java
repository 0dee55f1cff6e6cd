package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OnceTest {
  @Test
  void lazyValueIsComputedOnFirstUseAndCached() {
    AtomicInteger made = new AtomicInteger();
    Once<Integer> once = new Once<>(made::incrementAndGet);
    assertThat(made).hasValue(0);
    assertThat(once.get()).isEqualTo(1);
    assertThat(once.get()).isEqualTo(1);
  }

  @Test
  void lazyValueIsRecomputedAfterAFailure() {
    AtomicInteger tries = new AtomicInteger();
    Once<String> once =
        new Once<>(() -> {
          if (tries.incrementAndGet() == 1) {
            throw new IllegalStateException("in use");
          }
          return "made";
        });
    assertThatThrownBy(once::get).hasMessage("in use");
    assertThat(once.get()).isEqualTo("made");
  }
}
