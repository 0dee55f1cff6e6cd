package dev.quoin.kv.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TurnsTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void exactlyTheFirstMembersProceedWhoeverLeaves(int width) {
    Turns<String> turns = new Turns<>(width);
    List<Turns<String>.Turn> model = new ArrayList<>();
    Random random = new Random(width);

    for (int step = 0; step < 5_000; step++) {
      if (random.nextInt(12) >= model.size()) {
        model.add(turns.enter("key"));
      } else {
        Turns<String>.Turn leaving = model.remove(random.nextInt(model.size()));
        leaving.close();
        leaving.close();
      }
      for (int i = 0; i < model.size(); i++) {
        assertThat(model.get(i).ready().isDone()).isEqualTo(i < width);
      }
    }
    model.forEach(turn -> turn.close());

    assertThat(turns.isEmpty("key")).isTrue();
  }

  @Test
  void memberWaitsOnlyForThoseOfItsKey() throws Exception {
    Turns<String> turns = new Turns<>(1);

    assertThat(turns.enter("a").await(0)).isTrue();
    assertThat(turns.enter("b").await(0)).isTrue();
    assertThat(turns.enter("a").await(1)).isFalse();
  }
}
