package dev.quoin.kv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntBinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the shipped alerts in promtool, on the series of a modelled task. Times are in seconds, and
 * the first occurrence is at {@link #FIRST}.
 */
@Tag("campaign")
class TaskAlertsTest {
  private static final int MINUTE = 60;
  private static final int HOUR = 60 * MINUTE;
  private static final int FIRST = 10 * MINUTE + 17;
  private static final int FOREVER = 1_000 * HOUR;

  @TempDir Path directory;

  /** The values of each series, by the number of the scrape. */
  private final Map<String, TreeMap<Integer, Object>> series = new TreeMap<>();

  private int scrapeSeconds = MINUTE;
  private int end;

  /** Whether the process is down at a time. It returns as another instance. */
  private IntPredicate isDown = time -> false;

  private IntPredicate isUnknown = time -> false;

  /**
   * Models a task with the default backoff. {@code attempt} takes the occurrence's number and its
   * failed attempts, and returns how long the next one runs, which is negative if it then fails.
   */
  private void task(String name, int interval, IntBinaryOperator attempt) {
    int occurrence = FIRST;
    int due = FIRST;
    int started = -1;
    int duration = 0;
    int failures = 0;
    int instance = 0;
    int[] counts = new int[2];
    for (int now = 0; now <= end; now++) {
      if (isDown.test(now)) {
        instance = now;
        counts = new int[2];
        started = -1;
        continue;
      }
      if (started >= 0 && now - started >= Math.abs(duration)) {
        started = -1;
        counts[duration < 0 ? 0 : 1]++;
        failures = duration < 0 ? failures + 1 : 0;
        int backoff = Math.min(HOUR, 1 << Math.min(20, failures) >> 1);
        occurrence += duration < 0 ? 0 : interval;
        due = duration < 0 ? Math.min(now + backoff, occurrence + interval) : occurrence;
      }
      if (started < 0 && now >= due) {
        if (now >= occurrence + interval) {
          occurrence = now - (now - occurrence) % interval;
          failures = 0;
        }
        started = now;
        duration = attempt.applyAsInt((occurrence - FIRST) / interval, failures);
      }
      if (now % scrapeSeconds == 0) {
        int scrape = now / scrapeSeconds;
        String labels =
            "{job=\"app\",kind=\"task\",queue=\"%s\",instance=\"%s\"".formatted(name, instance);
        Map<String, Integer> gauges =
            Map.of(
                "quoin_queue_due_age_seconds",
                0,
                "quoin_task_failed_attempts",
                failures,
                "quoin_task_running_seconds",
                started < 0 ? 0 : now - started,
                "quoin_task_next_run_timestamp_seconds",
                started < 0 ? due : occurrence + interval);
        boolean isNan = isUnknown.test(now);
        gauges.forEach((metric, value) -> add(metric + labels, scrape, isNan ? "NaN" : value));
        add(
            "quoin_queue_attempts_seconds_count" + labels + ",result=\"failed\"",
            scrape,
            counts[0]);
        add(
            "quoin_queue_attempts_seconds_count" + labels + ",result=\"completed\"",
            scrape,
            counts[1]);
      }
    }
  }

  private void add(String name, int scrape, Object value) {
    series.computeIfAbsent(name + "}", absent -> new TreeMap<>()).put(scrape, value);
  }

  /** Each expected alert is its name, and after a blank the task, if it has one. */
  private void assertFired(String... expected) throws Exception {
    Files.copy(Path.of("../deploy/prometheus/quoin-alerts.yml"), directory.resolve("rules.yml"));
    StringBuilder test = new StringBuilder("rule_files: [rules.yml]\n");
    test.append(
        "evaluation_interval: %1$ss\ntests:\n- interval: %1$ss\n  input_series:\n"
            .formatted(scrapeSeconds));
    series.forEach((name, values) ->
        test.append(
            "  - {series: '%s', values: '%s%s'}\n"
                .formatted(
                    name,
                    "_ ".repeat(values.firstKey()),
                    values.values().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ")))));
    test.append(
        """
          promql_expr_test:
          - expr: group by (alertname, queue) (last_over_time(ALERTS{alertstate="firing"}[30d]))
            eval_time: %ss
            exp_samples: %s
        """
            .formatted(
                end,
                Stream.of(expected)
                    .map(alert -> alert.replace(" ", "\",queue=\""))
                    .map(labels -> "{labels: '{alertname=\"" + labels + "\"}', value: 1}")
                    .toList()));
    Path file = Files.writeString(directory.resolve("test.yml"), test);
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", file.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(promtool.getInputStream().readAllBytes(), UTF_8)).contains("SUCCESS");
  }

  @ParameterizedTest
  @CsvSource({
    "60, false",
    "60, true",
    "86400, false",
    "86400, true",
    "604800, false",
    "604800, true"
  })
  void taskThatKeepsFailingAlertsWithinHalfAnHour(int interval, boolean restarts) throws Exception {
    end = FIRST + 30 * MINUTE;
    isDown = time -> restarts && time / MINUTE == 19;
    task("failing", interval, (occurrence, failures) -> -1);
    task("healthy", interval, (occurrence, failures) -> 5);
    assertFired("QuoinTaskFails failing");
  }

  @Test
  void frequentTaskWhoseAttemptsFailSlowlyAlerts() throws Exception {
    end = 2 * HOUR;
    task("slow", MINUTE, (occurrence, failures) -> -20 * MINUTE);
    assertFired("QuoinTaskFails slow");
  }

  /** The last column is the hours between restarts. */
  @ParameterizedTest
  @CsvSource({
    "60, 4, 99",
    "60, 6, 2",
    "86400, 26, 99",
    "86400, 27, 20",
    "86400, 48, 12",
    "604800, 48, 99",
    "604800, 48, 24"
  })
  void hangingTaskAlerts(int interval, int withinHours, int hours) throws Exception {
    scrapeSeconds = 4 * MINUTE;
    end = withinHours * HOUR;
    isDown =
        time ->
            interval > HOUR ? time % (hours * HOUR) == hours * HOUR - 1 : time == hours * HOUR - 1;
    task("hanging", interval, (occurrence, failures) -> FOREVER);
    task("healthy", interval, (occurrence, failures) -> 5);
    assertFired("QuoinTaskHangs hanging");
  }

  @ParameterizedTest
  @CsvSource({"60, 2, 6", "86400, 10, 26", "604800, 30, 50"})
  void singleFailuresLongRunsAndAFailoverDoNotAlert(int interval, int runHours, int hours)
      throws Exception {
    scrapeSeconds = hours > 6 ? 4 * MINUTE : MINUTE;
    end = hours * HOUR;
    isUnknown = time -> time == 0 || (time >= HOUR && time < HOUR + 2 * MINUTE);
    task("flaky", interval, (occurrence, failures) -> failures == 0 ? -1 : 5);
    task("long", interval, (occurrence, failures) -> runHours * HOUR);
    task(
        "both",
        interval,
        (occurrence, failures) -> occurrence + failures == 0 ? -1 : runHours * HOUR);
    assertFired();
  }

  @Test
  void gaugesThatStayUnknownAlert() throws Exception {
    end = 20 * MINUTE;
    isUnknown = time -> time > 10 * MINUTE;
    task("healthy", MINUTE, (occurrence, failures) -> 5);
    assertFired("QuoinQueueStatusUnknown");
  }
}
