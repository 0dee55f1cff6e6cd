package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.overview.RequestTotals;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrafficTotalsTest {
  @ParameterizedTest
  @CsvSource({
    "GET, 1, 0",
    "READ_SNAPSHOT, 1, 0",
    "LOAD, 1, 0",
    "PUT, 0, 1",
    "TRANSACT, 0, 1",
    "WATCH, 0, 0",
    "CREATE_KEYSPACE, 0, 0"
  })
  void requestCountsAsAReadOrAWriteIfItAccessesEntries(RequestKind kind, long reads, long writes) {
    RequestHistograms histograms = new RequestHistograms();
    histograms.ended(kind, null, 1, 1);
    RequestTotals totals = histograms.totals(new NodeMetrics(new SimpleMeterRegistry()));
    assertThat(totals.reads()).isEqualTo(reads);
    assertThat(totals.writes()).isEqualTo(writes);
  }

  @ParameterizedTest
  @CsvSource({"SESSION_EXPIRED, 0", "UNAVAILABLE, 1"})
  void writeThatTheClientSendsAgainAtOnceDoesNotCount(ErrorCode failure, long count) {
    RequestHistograms histograms = new RequestHistograms();
    histograms.ended(RequestKind.PUT, failure, 1, 1);
    RequestTotals totals = histograms.totals(new NodeMetrics(new SimpleMeterRegistry()));
    assertThat(totals.failures()).isEqualTo(count);
    assertThat(totals.writes()).isEqualTo(count);
  }
}
