package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespAsk;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code KEYS pattern}: all keys that match, in order. They are gathered before the reply, which
 * begins with their number, and so there may be no more than {@link #MAX_BYTES} of them.
 */
final class KeyList {
  private static final int MAX_BYTES = 16 << 20;

  private final String keyspace;
  private final Glob pattern;
  private final List<Bytes> keys = new ArrayList<>();
  private long bytes;

  private KeyList(RespSession session, Glob pattern) {
    this.keyspace = session.keyspace();
    this.pattern = pattern;
  }

  static Step start(RespArguments arguments, RespSession session) {
    Glob pattern = new Glob(arguments.bytes(1));
    return new KeyList(session, pattern).page(KeyRange.prefix(pattern.literalPrefix()));
  }

  private Step page(KeyRange range) {
    return new RespAsk<>(
        new Request.Scan(keyspace, Scan.range(range).keysOnly().limit(ScanCommand.MAX_KEYS), 1),
        Response.Page.class,
        (page, out) -> {
          List<Entry> entries = page.entries();
          for (Entry entry : entries) {
            if (pattern.matches(entry.key())) {
              keys.add(entry.key());
              bytes += entry.key().length();
            }
          }
          if (bytes > MAX_BYTES) {
            RespWriter.error(out, "ERR the keys have more than 16 MiB; use SCAN");
            return null;
          }
          if (page.more() || entries.size() >= ScanCommand.MAX_KEYS) {
            Bytes last = entries.get(entries.size() - 1).key();
            return page(new KeyRange(KeyRange.after(last), range.to()));
          }
          RespWriter.array(out, keys.size());
          keys.forEach(key -> RespWriter.bulk(out, key));
          return null;
        });
  }
}
