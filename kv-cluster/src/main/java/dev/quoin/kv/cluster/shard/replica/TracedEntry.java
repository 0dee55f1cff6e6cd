package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trace contexts of an entry's commands. The leader sends them to the other replicas outside
 * the log, before it proposes the entry, so the log format stays compatible with older releases. If
 * the message is lost, the traces lack that replica's spans.
 *
 * @param timestamp the entry's hybrid timestamp, which identifies it
 * @param traces the contexts of the spans that replicate the commands
 */
public record TracedEntry(long timestamp, List<String> traces) {
  private static final int FORMAT = 1;

  /** The maximum UTF-8 length of a {@link dev.quoin.kv.core.operation.Command.Traced} context. */
  public static final int MAX_TRACE_BYTES = 4096;

  public TracedEntry {
    traces = List.copyOf(traces);
  }

  /** Returns the trace contexts of an entry, or null if none of its commands is traced. */
  public static @Nullable TracedEntry of(Bytes payload, PendingEntry pending) {
    List<String> traces = pending.traces();
    return traces.isEmpty() ? null : new TracedEntry(EntryCodec.timestamp(payload), traces);
  }

  /** Encodes a format byte, the timestamp, the number of contexts and each context as text. */
  public Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).number(timestamp);
    return out.list(traces, out::text).finish();
  }

  /** Decodes the result of {@link #encode}, or throws INVALID_ARGUMENT or FORMAT_TOO_NEW. */
  public static TracedEntry decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "traced entry");
    in.format(FORMAT);
    long timestamp = in.number();
    int count = in.number("traces", 1, EntryCodec.MAX_COMMANDS);
    List<String> traces = new ArrayList<>(Math.min(count, in.remaining()));
    for (int i = 0; i < count; i++) {
      traces.add(in.text("trace", MAX_TRACE_BYTES));
    }
    in.end();
    return new TracedEntry(timestamp, traces);
  }
}
