package dev.quoin.kv.transport.netty.json;

import dev.quoin.kv.Entry;
import dev.quoin.kv.Scan;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A paged scan. The next page is requested only while the client keeps up with the reply, so memory
 * use is bounded for a keyspace of any size. Each page is read at a single point in time.
 *
 * @param keyspace the name of the keyspace
 * @param scan the remainder of the scan
 * @param begun whether part of the reply has been written
 */
record JsonScan(String keyspace, Scan scan, boolean begun) implements Step.Call {
  /** The page size, which bounds the memory that a scan uses. */
  private static final int PAGE_BYTES = 256 << 10;

  static JsonScan of(String keyspace, Scan scan) {
    return new JsonScan(keyspace, scan.pageBytes(PAGE_BYTES), false);
  }

  @Override
  public Request request() {
    return new Request.Scan(keyspace, scan, 1);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (response instanceof Response.Page page) {
      return written(page, out);
    }
    if (begun) {
      JsonReplies.endEntries(out, response);
    } else if (response instanceof Response.Failed failed) {
      JsonReplies.error(out, failed);
    } else {
      JsonReplies.error(out, JsonReplies.unexpected(response));
    }
    return null;
  }

  private @Nullable Step written(Response.Page page, ByteBuf out) {
    if (!begun) {
      JsonReplies.beginEntries(out);
    }
    List<Entry> entries = page.entries();
    JsonReplies.entries(out, entries, begun);
    Scan rest =
        page.more() && !entries.isEmpty()
            ? scan.after(entries.get(entries.size() - 1).key(), entries.size())
            : null;
    if (rest == null) {
      JsonReplies.endEntries(out);
      return null;
    }
    return new JsonScan(keyspace, rest, true);
  }
}
