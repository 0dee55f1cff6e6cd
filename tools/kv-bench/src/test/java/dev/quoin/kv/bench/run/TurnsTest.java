package dev.quoin.kv.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TurnsTest {
  @Test
  void eachTakerGoesFirstEquallyOften() throws Exception {
    StringBuilder order = new StringBuilder();

    Turns.take(
        Stream.of("a", "b", "c").<Turns.Taker>map(name -> _ -> order.append(name)).toList(), 3, 1);

    assertThat(order).hasToString("abcbcacab");
  }
}
