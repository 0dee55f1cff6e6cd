package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.text.PercentEncoding;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoint that lists entries in key order. Each page links to the next. */
final class EntryPage {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX = 10_000;
  private static final int PAGE_BYTES = 256 << 10;

  private EntryPage() {}

  static NextAction get(HttpCall call) {
    int limit = call.number("limit", DEFAULT_LIMIT, MAX);
    Scan all = Scan.range(range(call)).with(call.readOptions()).pageBytes(PAGE_BYTES);
    Scan scan = call.flag("reverse") ? all.reversed() : all;
    // Read one extra entry to find out whether there is another page.
    return NextAction.send(
        new Request.Scan(call.keyspace(), scan.limit(limit + 1L), 1),
        Response.Page.class,
        page -> reply(call, scan, limit, page));
  }

  /** Returns the key range given by the {@code prefix}, {@code from} and {@code to} parameters. */
  static KeyRange range(HttpCall call) {
    Bytes prefix = call.target().parameter("prefix");
    KeyRange range = KeyRange.prefix(prefix == null ? Bytes.EMPTY : prefix);
    Bytes from = call.target().parameter("from");
    Bytes to = call.target().parameter("to");
    Bytes first = range.from();
    Bytes end = range.to();
    return new KeyRange(
        from != null && (first == null || from.compareTo(first) > 0) ? from : first,
        to != null && (end == null || to.compareTo(end) < 0) ? to : end);
  }

  private static HttpReply reply(HttpCall call, Scan scan, int limit, Response.Page page) {
    List<Entry> read = page.entries();
    List<Entry> shown = read.subList(0, Math.min(limit, read.size()));
    boolean hasMore = !shown.isEmpty() && (page.more() || read.size() > limit);
    Scan rest = hasMore ? scan.after(shown.getLast().key(), shown.size()) : null;
    return HttpReply.json(
        HttpResponseStatus.OK,
        HttpReply.JSON,
        json -> {
          json.writeArrayPropertyStart("entries");
          for (Entry entry : shown) {
            JsonText.write(json, entry);
          }
          json.writeEndArray();
          if (rest != null) {
            json.writeStringProperty("next", link(call, rest, limit));
          }
        });
  }

  private static String link(HttpCall call, Scan rest, int limit) {
    StringBuilder link = new StringBuilder("/v1/keyspaces/");
    link.append(PercentEncoding.encode(Bytes.utf8(call.keyspace())))
        .append("/entries?limit=")
        .append(limit);
    add(link, "from", rest.range().from());
    add(link, "to", rest.range().to());
    add(link, "consistency", call.target().parameter("consistency"));
    add(link, "timeout", call.target().parameter("timeout"));
    return rest.isReverse() ? link.append("&reverse=true").toString() : link.toString();
  }

  private static void add(StringBuilder link, String name, @Nullable Bytes value) {
    if (value != null) {
      link.append('&').append(name).append('=').append(PercentEncoding.encode(value));
    }
  }
}
