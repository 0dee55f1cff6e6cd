package dev.quoin.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.internal.text.EditDistance;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpellingTest {
  @Test
  void editDistanceCountsInsertionsDeletionsSubstitutionsAndSwaps() {
    assertThat(EditDistance.of("", "abc")).isEqualTo(3);
    assertThat(EditDistance.of("queue", "queue")).isZero();
    assertThat(EditDistance.of("queue", "quee")).isEqualTo(1);
    assertThat(EditDistance.of("modle", "model")).as("swapped").isEqualTo(1);
    assertThat(EditDistance.of("kitten", "sitting")).isEqualTo(3);
  }

  @Test
  void spellingSuggestionIsTheNearestNameWithinASmallEditDistance() {
    List<String> known = List.of("threads", "queue", "queue-delay");
    assertThat(Spelling.nearest("quue", known)).contains("queue");
    assertThat(Spelling.nearest("queue_delay", known)).contains("queue-delay");
    assertThat(Spelling.nearest("Threads", known)).contains("threads");
    assertThat(Spelling.nearest("colour", known)).isEmpty();
  }
}
