package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EntryTracesTest {
  private final List<String> begun = new ArrayList<>();
  private final EntryTraces traces =
      new EntryTraces((kind, name, parent) -> {
        begun.add(name + " " + parent);
        return Span.NONE;
      });

  private static LogEntry entry(long timestamp) {
    return new LogEntry(3, timestamp, List.of());
  }

  @Test
  void eachTracedCommandStartsExactlyOneSpan() {
    traces.expect(new TracedEntry(7, List.of("a", "b")));
    traces.expect(new TracedEntry(7, List.of("a", "b")));
    assertThat(traces.begin(List.of(entry(6)))).isEmpty();
    assertThat(traces.begin(List.of(entry(6), entry(7)))).hasSize(2);
    assertThat(traces.begin(List.of(entry(7)))).isEmpty();
    assertThat(begun).containsExactly("apply a", "apply b");
  }

  @Test
  void oldestTraceContextsAreEvictedWhenTooManyWaitForTheirLogEntries() {
    for (int timestamp = 0; timestamp < 100; timestamp++) {
      traces.expect(new TracedEntry(timestamp, Collections.nCopies(4096, "a")));
    }
    assertThat(traces.begin(List.of(entry(95)))).isEmpty();
    assertThat(traces.begin(List.of(entry(96), entry(99)))).hasSize(2 * 4096);
  }

  @Test
  void traceContextsOfLogEntriesAreNotStoredWhenTracingIsDisabled() {
    EntryTraces unused = new EntryTraces(Tracer.NONE);
    unused.expect(new TracedEntry(7, List.of("a")));
    assertThat(unused.begin(List.of(entry(7)))).isEmpty();
  }

  @Test
  void traceContextMessageRoundTripsAndDecodingRejectsMissingOrExtraBytes() {
    TracedEntry entry = new TracedEntry(-5, List.of("00-a-b-01", "00-c-d-01 e=f"));
    Bytes encoded = entry.encode();
    assertThat(TracedEntry.decode(encoded)).isEqualTo(entry);
    assertThatThrownBy(() -> TracedEntry.decode(encoded.concat(utf8("x"))))
        .isInstanceOf(KvException.class);
    for (int length = 0; length < encoded.length(); length++) {
      Bytes part = encoded.slice(0, length);
      assertThatThrownBy(() -> TracedEntry.decode(part)).isInstanceOf(KvException.class);
    }
  }
}
