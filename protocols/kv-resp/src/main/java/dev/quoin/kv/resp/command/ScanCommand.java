package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]}: returns one page of keys in order.
 * The pattern's literal prefix narrows the scanned range, and the whole pattern filters the page.
 * The count is the number of keys to examine, capped at {@link #MAX_KEYS}.
 */
final class ScanCommand {
  static final long MAX_KEYS = 10_000;

  private final RespSession session;
  private final ScanOptions options;

  private ScanCommand(RespSession session, ScanOptions options) {
    this.session = session;
    this.options = options;
  }

  static Step start(RespArguments arguments, RespSession session) {
    ScanOptions options = ScanOptions.parse(arguments, 1, true);
    long cursor = options.cursor();
    ScanCursors.Position position = null;
    if (cursor != 0) {
      position = session.cursors.find(cursor);
      if (position == null) {
        return RespErrors.reply(ScanOptions.INVALID_CURSOR);
      }
    }
    return new ScanCommand(session, options)
        .page(position == null ? null : position.last(), Math.min(options.count(), MAX_KEYS));
  }

  private Step page(@Nullable Bytes last, long count) {
    Glob pattern = options.pattern();
    KeyRange range = pattern == null ? KeyRange.all() : KeyRange.prefix(pattern.literalPrefix());
    if (last != null && (range.from() == null || range.from().compareTo(last) <= 0)) {
      range = new KeyRange(KeyRange.after(last), range.to());
    }
    Scan scan = Scan.range(range).limit(count);
    // The type is part of the value.
    return new RespCall<>(
        new Request.Scan(session.keyspace(), options.type() == null ? scan.keysOnly() : scan, 1),
        Response.Page.class,
        (page, out) -> {
          reply(page, count, out);
          return null;
        });
  }

  private void reply(Response.Page page, long count, ByteBuf out) {
    List<Entry> entries = page.entries();
    boolean more = !entries.isEmpty() && (page.more() || entries.size() >= count);
    long next = more ? session.cursors.advance(options.cursor(), entries.getLast().key()) : 0;
    List<Bytes> keys =
        entries.stream()
            .filter(entry ->
                options.type() == null || Hash.typeOf(entry.value()).equals(options.type()))
            .map(Entry::key)
            .filter(options::matches)
            .toList();
    RespWriter.array(out, 2);
    RespWriter.bulk(out, Long.toString(next));
    RespWriter.bulks(out, keys);
  }
}
