package dev.quoin.kv.cluster.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The trace contexts of entries that this replica has not applied yet. Each traced command gets a
 * span that covers the engine batch in which it is written. Thread-safe.
 */
final class EntryTraces {
  /** The maximum number of contexts kept, as some entries never arrive. The oldest are evicted. */
  private static final int MAX_TRACES = 1 << 14;

  private final Tracer tracer;

  @GuardedBy("this")
  private final Map<Long, List<String>> expected = new LinkedHashMap<>();

  private volatile int count;

  EntryTraces(Tracer tracer) {
    this.tracer = tracer;
  }

  @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
  synchronized void expect(TracedEntry entry) {
    if (tracer == Tracer.NONE) {
      return;
    }
    if (expected.putIfAbsent(entry.timestamp(), entry.traces()) == null) {
      count += entry.traces().size();
    }
    Iterator<List<String>> oldest = expected.values().iterator();
    while (count > MAX_TRACES) {
      count -= oldest.next().size();
      oldest.remove();
    }
  }

  /** Starts the spans for a batch that is about to be applied. Usually there are none. */
  List<Span> begin(List<LogEntry> entries) {
    return count == 0 ? List.of() : beginExpected(entries);
  }

  private synchronized List<Span> beginExpected(List<LogEntry> entries) {
    List<Span> spans = new ArrayList<>();
    for (LogEntry entry : entries) {
      List<String> traces = expected.remove(entry.timestamp());
      if (traces != null) {
        count -= traces.size();
        for (String trace : traces) {
          Span span = tracer.begin(Span.Kind.INTERNAL, "apply", trace);
          spans.add(span.set("quoin.log.index", entry.index()));
        }
      }
    }
    return spans;
  }

  static void end(List<Span> spans, @Nullable Throwable failure) {
    if (spans.isEmpty()) {
      return;
    }
    ErrorCode why = failure instanceof KvException known ? known.code() : ErrorCode.INTERNAL;
    spans.forEach(span -> span.end(failure == null ? null : why));
  }
}
