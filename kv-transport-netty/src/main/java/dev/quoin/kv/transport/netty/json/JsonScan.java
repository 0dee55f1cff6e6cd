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
 * A scan, asked for page by page: the next one only when the client has read what came before, so
 * that a keyspace of any size is answered in bounded memory. Each page is read from one point in
 * time.
 *
 * @param keyspace the name of the keyspace
 * @param scan what is left to read
 * @param begun whether entries were written already
 */
record JsonScan(String keyspace, Scan scan, boolean begun) implements Step.Ask {
  /** How much is in memory of a scan. */
  private static final int PAGE_BYTES = 256 << 10;

  static JsonScan of(String keyspace, Scan scan) {
    return new JsonScan(keyspace, scan.pageBytes(PAGE_BYTES), false);
  }

  @Override
  public Request request() {
    return new Request.Scan(keyspace, scan, 1);
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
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
