package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.Glob;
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
 * {@code SCAN cursor [MATCH pattern] [COUNT count]}: returns one page of keys in order. The
 * pattern's literal prefix narrows the scanned range, and the whole pattern filters the page. The
 * count is the number of keys to examine, capped at {@link #MAX_KEYS}.
 */
final class ScanCommand {
  static final long MAX_KEYS = 10_000;

  private static final long DEFAULT_KEYS = 10;

  private final RespSession session;
  private final long cursor;
  private final @Nullable Glob pattern;

  private ScanCommand(RespSession session, long cursor, @Nullable Glob pattern) {
    this.session = session;
    this.cursor = cursor;
    this.pattern = pattern;
  }

  static Step start(RespArguments arguments, RespSession session) {
    Long cursor = arguments.number(1);
    if (cursor == null || cursor < 0) {
      return RespErrors.reply("ERR invalid cursor");
    }
    Glob pattern = null;
    long count = DEFAULT_KEYS;
    for (int i = 2; i < arguments.count(); i += 2) {
      boolean whole = i + 1 < arguments.count();
      if (whole && arguments.is(i, "MATCH")) {
        pattern = new Glob(arguments.bytes(i + 1));
      } else if (whole && arguments.is(i, "COUNT")) {
        count = arguments.integer(i + 1);
      } else {
        count = 0;
      }
      if (count < 1) {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
    }
    ScanCursors.Position position = null;
    if (cursor != 0) {
      position = session.cursors.find(cursor);
      if (position == null) {
        return RespErrors.reply("ERR invalid cursor");
      }
    }
    return new ScanCommand(session, cursor, pattern)
        .page(position == null ? null : position.last(), Math.min(count, MAX_KEYS));
  }

  private Step page(@Nullable Bytes last, long count) {
    KeyRange range = pattern == null ? KeyRange.all() : KeyRange.prefix(pattern.literalPrefix());
    if (last != null && (range.from() == null || range.from().compareTo(last) <= 0)) {
      range = new KeyRange(KeyRange.after(last), range.to());
    }
    return new RespCall<>(
        new Request.Scan(session.keyspace(), Scan.range(range).keysOnly().limit(count), 1),
        Response.Page.class,
        (page, out) -> {
          reply(page, count, out);
          return null;
        });
  }

  private void reply(Response.Page page, long count, ByteBuf out) {
    List<Entry> entries = page.entries();
    boolean more = !entries.isEmpty() && (page.more() || entries.size() >= count);
    long next = more ? session.cursors.advance(cursor, entries.get(entries.size() - 1).key()) : 0;
    List<Bytes> keys =
        entries.stream()
            .map(Entry::key)
            .filter(key -> pattern == null || pattern.matches(key))
            .toList();
    RespWriter.array(out, 2);
    RespWriter.bulk(out, Long.toString(next));
    RespWriter.array(out, keys.size());
    keys.forEach(key -> RespWriter.bulk(out, key));
  }
}
