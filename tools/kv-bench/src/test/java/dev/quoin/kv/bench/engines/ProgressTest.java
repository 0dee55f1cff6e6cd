package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.workload.Mix;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.bench.workload.ValueSizes;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTest {
  @Test
  void timeLeftFollowsWhatEarlierJobsNeededBesideTheirDuration() {
    Job job =
        new Job(
            Contenders.defaults(),
            "mmap",
            new Job.Source(null, 100, 16, ValueSizes.of(24)),
            new RunPlan(Durability.BUFFERED, List.of("a"), 0, 1, 1, 1),
            Job.Stage.MIX,
            new Mix(Row.A, Mix.percentsOf(Row.A), Mix.Distribution.UNIFORM, 1, 590, 0));
    FakeClock clock = new FakeClock();
    List<String> lines = new ArrayList<>();
    Progress progress =
        new Progress(
            Terminal.ofProcess(), lines::add, clock, List.of(job), 3, Double.POSITIVE_INFINITY);

    progress.begin("first");
    clock.advance(Duration.ofSeconds(10));
    progress.step("loading");
    clock.advance(Duration.ofSeconds(890));
    progress.tick();
    progress.finish(List.of(job), List.of());
    progress.begin("second");

    assertThat(lines)
        .containsExactly(
            "first; about 30 min left", "loading; about 15 min left", "second; about 30 min left");
  }
}
