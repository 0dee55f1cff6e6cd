package dev.quoin.kv.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RoundsTest {
  private static final Map<Label, String> GET = Map.of(Label.LOAD, "get");

  @Test
  void medianOmitsTheBurnInAddsUpErrorsAndKeepsTheProblemOfAFailedRound() throws Exception {
    double[] rates = {1000, 2, 8, 4, 100};
    Rounds rounds = new Rounds(step -> {});
    rounds.run(
        0,
        6,
        round ->
            rounds.add(
                (round < 5 ? Result.EMPTY.with(Metric.RATE, rates[round]) : Result.failed("full"))
                    .with(GET)));

    assertThat(rounds.medians())
        .containsExactly(
            Result.failed("full").with(GET).with(Metric.RATE, 6).with(Metric.ERRORS, 2));
    assertThat(rounds.all()).map(Result::round).containsExactly(1, 2, 3, 4, 5, 6);
    assertThat(rounds.isComplete()).isFalse();
    assertThat(rounds.median(Map.of(Label.LOAD, "put")).ran()).isFalse();
  }

  @Test
  void resultRoundTripsThroughOneLineOfJson() throws Exception {
    Result result =
        new Result(
            Map.of(Label.CONTENDER, "lmdb", Label.THREADS, 64),
            2,
            Map.of(Metric.RATE, 12.5, Metric.DISK, 1e9, Metric.ERRORS, 1.0),
            "a \"quote\"\nand a line");
    String line = ResultJson.object(json -> ResultJson.fields(json, result));

    assertThat(line).doesNotContain("\n").contains("\"errors\":1,");
    assertThat(ResultJson.parse(line)).isEqualTo(result);
  }
}
