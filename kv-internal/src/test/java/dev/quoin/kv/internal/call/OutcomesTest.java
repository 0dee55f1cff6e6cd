package dev.quoin.kv.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutcomesTest {
  @Test
  void combinedRetryOutcomeRanksPartlyAppliedOverUnknownOverNotApplied() {
    extend(List.of());
  }

  private static void extend(List<KvException> earlier) {
    for (ErrorCode code :
        List.of(ErrorCode.UNAVAILABLE, ErrorCode.SESSION_EXPIRED, ErrorCode.NO_SPACE)) {
      for (Outcome outcome : Outcome.values()) {
        List<KvException> failures = new ArrayList<>(earlier);
        failures.add(new KvException(code, outcome, code + " " + outcome));
        check(failures);
        if (failures.size() < 4) {
          extend(failures);
        }
      }
    }
  }

  private static void check(List<KvException> failures) {
    List<Outcome> outcomes = failures.stream().map(KvException::outcome).toList();
    Outcome expected =
        Stream.of(Outcome.PARTIAL, Outcome.IN_DOUBT, Outcome.NOT_APPLIED)
            .filter(outcomes::contains)
            .findFirst()
            .orElseThrow();
    KvException reported =
        failures.stream()
            .reduce((earlier, next) -> Outcomes.after(earlier.outcome(), next))
            .orElseThrow();

    assertThat(reported.outcome()).as("%s", failures).isEqualTo(expected);
    assertThat(failures.stream().reduce(Outcomes::stronger))
        .contains(failures.get(outcomes.lastIndexOf(expected)));
    if (reported.code() == ErrorCode.SESSION_EXPIRED) {
      assertThat(outcomes.subList(0, outcomes.size() - 1))
          .as("a client resends after %s", failures)
          .allMatch(Outcome.NOT_APPLIED::equals);
    }
  }
}
