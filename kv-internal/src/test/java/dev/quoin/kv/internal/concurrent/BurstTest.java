package dev.quoin.kv.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstTest {
  private final List<String> events = new ArrayList<>();

  @SuppressWarnings("UnnecessaryLambda") // A burst recognizes a wake-up by its identity.
  private final Runnable wake = () -> events.add("wake");

  @Test
  void wakeUpOutsideABurstRunsAtOnce() {
    Burst.atEnd(wake);

    assertThat(events).containsExactly("wake");
  }

  @Test
  void repeatedWakeUpRunsOnceAfterTheOutermostBurst() {
    Burst.run(() -> {
      Burst.atEnd(wake);
      Burst.run(() -> Burst.atEnd(wake));
      events.add("last item");
    });

    assertThat(events).containsExactly("last item", "wake");
  }

  @Test
  void wakeUpsThatDeferTheSameWakeUpShareIt() {
    Burst.run(() -> {
      for (String name : List.of("a", "b")) {
        Burst.atEnd(() -> {
          events.add(name);
          Burst.atEnd(wake);
        });
      }
    });

    assertThat(events).containsExactly("a", "b", "wake");
  }

  @Test
  void wakeUpThatThrowsDoesNotPreventTheOthersOrLeaveTheBurstOpen() {
    Runnable broken =
        () -> {
          throw new IllegalStateException("no threads");
        };

    assertThatThrownBy(() -> Burst.run(() -> List.of(broken, wake).forEach(Burst::atEnd)))
        .hasMessage("no threads");
    Burst.atEnd(wake);

    assertThat(events).containsExactly("wake", "wake");
  }
}
