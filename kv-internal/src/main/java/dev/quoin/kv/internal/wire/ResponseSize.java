package dev.quoin.kv.internal.wire;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.spi.message.Response;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures the keys and values that a response carries. */
public final class ResponseSize {
  private static final ResponseSize PAYLOAD = new ResponseSize(0);
  private static final ResponseSize HEAP = new ResponseSize(128);

  /** Added for each entry, key or change. */
  private final long overheadBytes;

  private ResponseSize(long overheadBytes) {
    this.overheadBytes = overheadBytes;
  }

  public static long payloadBytes(Response response) {
    return PAYLOAD.bytes(response);
  }

  /** Also counts the objects around the keys and values. */
  public static long heapBytes(Response response) {
    return HEAP.bytes(response);
  }

  public static long heapBytes(Collection<Entry> entries) {
    return HEAP.bytes(entries);
  }

  private long bytes(Response response) {
    return switch (response) {
      case Response.Found found -> bytes(found.entry());
      case Response.Loaded loaded -> bytes(loaded.entry());
      case Response.Invalidated invalidated ->
          invalidated.keys().stream().mapToLong(key -> overheadBytes + key.length()).sum();
      case Response.Many many -> bytesOfAll(many.responses());
      case Response.Transacted transacted -> bytesOfAll(transacted.responses());
      case Response.Entries entries -> bytes(entries.entries());
      case Response.Page page -> bytes(page.entries());
      case Response.Changes changes -> bytes(changes);
      case Response.Seen seen -> bytes(seen.response());
      case Response.Done _,
          Response.Described _,
          Response.Names _,
          Response.Lifetime _,
          Response.Updated _,
          Response.Written _,
          Response.ConditionFailed _,
          Response.Counted _,
          Response.Defined _,
          Response.Removed _,
          Response.Mapped _,
          Response.Moved _,
          Response.Replicas _,
          Response.Told _,
          Response.Bounded _,
          Response.Limited _,
          Response.SnapshotOpened _,
          Response.Exported _,
          Response.Failed _ ->
          0;
    };
  }

  private long bytesOfAll(List<Response> parts) {
    long sum = 0;
    for (Response part : parts) {
      sum += bytes(part);
    }
    return sum;
  }

  private long bytes(Response.Changes changes) {
    long sum = 0;
    for (Response.Changes.Part part : changes.parts()) {
      for (Response.Changed changed : part.changes()) {
        sum +=
            overheadBytes
                + changed.key().length()
                + bytes(changed.value())
                + bytes(changed.previous());
      }
    }
    return sum;
  }

  private long bytes(@Nullable Bytes value) {
    return value == null ? 0 : value.length();
  }

  private long bytes(Collection<Entry> entries) {
    long sum = 0;
    for (Entry entry : entries) {
      sum += bytes(entry);
    }
    return sum;
  }

  private long bytes(@Nullable Entry entry) {
    return entry == null ? 0 : overheadBytes + entry.key().length() + entry.value().length();
  }
}
