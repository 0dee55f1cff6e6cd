package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Route;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TelemetryTest {
  private static final Instant NOW = Instant.parse("2027-01-10T12:00:00Z");
  private static final LocalDate TODAY = LocalDate.of(2027, 1, 10);

  @Test
  void oneOfTwoInstancesDropsTheDaysThatTheSettingsNoLongerKeep(@TestKv Kv kv)
      throws InterruptedException {
    Duration often = Duration.ofMillis(10);
    try (Telemetry one = new Telemetry(kv, () -> NOW, often);
        Telemetry other = new Telemetry(kv, () -> NOW, often)) {
      one.record("pump", TODAY, Map.of(NOW, 1L, NOW.plusSeconds(1), 2L));
      other.record("pump", TODAY, Map.of(NOW.plusSeconds(2), 3L));
      other.record("pump-2", TODAY, Map.of(NOW, 4L));
      one.record("pump", TODAY.minusDays(3), Map.of(NOW.minus(Duration.ofDays(3)), 5L));
      assertThat(one.latest("pump", TODAY, 2)).containsExactly(3L, 2L);
      assertThat(one.usage(TODAY).entries()).isEqualTo(4);
      assertThat(kv.keyspaces()).contains("readings-2027-01-07");

      kv.keyspace("settings").typed(Codec.utf8(), Codec.int64()).put("days", 2L);
      while (kv.keyspaces().contains("readings-2027-01-07")) {
        Thread.sleep(often.toMillis());
      }
      assertThat(other.latest("pump-2", TODAY, 2)).containsExactly(4L);
    }
  }

  @Test
  void retentionLeavesRestoredCopiesAndCreatesTomorrow(@TestKv Kv kv) throws Exception {
    kv.createKeyspace("readings-2026-12-01-before", Route.tuple());
    kv.createKeyspace("readings-2026-12-02", Route.tuple());

    try (Telemetry _ = new Telemetry(kv, () -> NOW, Duration.ofMillis(10))) {
      Awaits.until(() -> kv.keyspaces().contains("readings-2027-01-11"));
    }

    assertThat(kv.keyspaces())
        .contains("readings-2026-12-01-before", "readings-2027-01-10")
        .doesNotContain("readings-2026-12-02");
    assertHasTupleRoute(kv, "readings-2027-01-11");
  }

  @Test
  void lateReadingIsRefusedOrCreatesItsDayWithTheRightRoute(@TestKv Kv kv) {
    try (Telemetry service = new Telemetry(kv, () -> NOW, Duration.ofMillis(10))) {
      assertThat(service.record("pump", TODAY.minusDays(8), Map.of(NOW, 1L))).isFalse();
      assertThat(kv.keyspaces()).doesNotContain("readings-2027-01-02");

      assertThat(service.record("pump", TODAY.minusDays(7), Map.of(NOW, 1L))).isTrue();
      kv.dropKeyspace("readings-2027-01-03");
      assertThat(service.record("pump", TODAY.minusDays(7), Map.of(NOW, 2L))).isTrue();
    }

    assertHasTupleRoute(kv, "readings-2027-01-03");
  }

  private static void assertHasTupleRoute(Kv kv, String keyspace) {
    assertThat(kv.keyspaces()).contains(keyspace);
    assertThatCode(() -> kv.createKeyspace(keyspace, Route.tuple())).doesNotThrowAnyException();
  }
}
