package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class TaskStatusTest {
  @Test
  void taskIsRunningWhileItsClaimIsExtendedAndOverdueOnceThatHasEnded() {
    try (Testbed cluster = Application.startCluster(1, RouteRule.tag());
        Application operator = new Application(cluster)) {
      operator.process.setSkew(0);
      AtomicBoolean hasBegun = new AtomicBoolean();
      try (Application worker = new Application(cluster)) {
        worker.process.setSkew(0);
        worker
            .store
            .task("report", Schedule.every(Duration.ofSeconds(1)))
            .start(job -> {
              hasBegun.set(true);
              cluster.run(Duration.ofHours(1));
            });
        cluster.until("a run", hasBegun::get);
        cluster.run(Duration.ofSeconds(70));

        TaskStatus running = TaskStatus.read(operator.store, "report");
        assertThat(running.runningFor()).isBetween(Duration.ofSeconds(69), Duration.ofSeconds(72));
        assertThat(running.failedAttempts()).isZero();
      }
      Instant killed = Instant.ofEpochMilli(operator.process.wallMillis());
      cluster.run(Duration.ofSeconds(40));

      TaskStatus overdue = TaskStatus.read(operator.store, "report");
      assertThat(overdue.runningFor()).isNull();
      assertThat(overdue.nextRun()).isBetween(killed, killed.plusSeconds(31));
      assertThat(overdue.failedAttempts()).isOne();
    }
  }
}
