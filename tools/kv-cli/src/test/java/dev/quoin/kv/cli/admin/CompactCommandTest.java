package dev.quoin.kv.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.internal.status.StatusFacts;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CompactCommandTest {
  private static String progress(Map<String, String> facts) {
    return CompactCommand.progress("n1", new StatusFacts(facts), Duration.ofMillis(60_900));
  }

  @Test
  void compactionIsFinishedOnlyIfTheNodeReportsNoneAndHasNotRestarted() {
    assertThat(progress(Map.of("uptime_seconds", "60"))).isNull();
    assertThat(progress(Map.of("uptime_seconds", "60", "compaction", "running")))
        .isEqualTo("compacting n1");
    assertThatThrownBy(() -> progress(Map.of("uptime_seconds", "60", "compaction", "failed: full")))
        .hasMessageContaining("the compaction of node n1 failed: full");
    assertThatThrownBy(() -> progress(Map.of("uptime_seconds", "2")))
        .hasMessageContaining("node n1 restarted during its compaction");
  }
}
