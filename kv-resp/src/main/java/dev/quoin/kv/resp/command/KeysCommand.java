package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code KEYS pattern}: returns all matching keys in order. The reply starts with the count, so the
 * keys are collected in memory first, up to {@link #MAX_BYTES}.
 */
final class KeysCommand {
  private static final int MAX_BYTES = 16 << 20;

  private final String keyspace;
  private final Glob pattern;
  private final List<Bytes> keys = new ArrayList<>();
  private long bytes;

  private KeysCommand(RespSession session, Glob pattern) {
    this.keyspace = session.keyspace();
    this.pattern = pattern;
  }

  static Step start(RespArguments arguments, RespSession session) {
    Glob pattern = new Glob(arguments.bytes(1));
    return new KeysCommand(session, pattern).page(KeyRange.prefix(pattern.literalPrefix()));
  }

  private Step page(KeyRange range) {
    return new RespCall<>(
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
            RespWriter.error(out, "ERR the matching keys exceed 16 MiB; use SCAN");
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
