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
    if (response instanceof Response.Found found) {
      Entry entry = found.entry();
      return entry == null ? 0 : bytes(entry);
    } else if (response instanceof Response.Loaded loaded) {
      Entry entry = loaded.entry();
      return entry == null ? 0 : bytes(entry);
    } else if (response instanceof Response.Invalidated invalidated) {
      return invalidated.keys().stream().mapToLong(key -> overheadBytes + key.length()).sum();
    } else if (response instanceof Response.Many many) {
      return bytesOfAll(many.responses());
    } else if (response instanceof Response.Transacted transacted) {
      return bytesOfAll(transacted.responses());
    } else if (response instanceof Response.Entries entries) {
      return bytes(entries.entries());
    } else if (response instanceof Response.Page page) {
      return bytes(page.entries());
    } else if (response instanceof Response.Changes changes) {
      return bytes(changes);
    }
    return response instanceof Response.Seen seen ? bytes(seen.response()) : 0;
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

  private long bytes(Entry entry) {
    return overheadBytes + entry.key().length() + entry.value().length();
  }
}
