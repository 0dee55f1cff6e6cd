package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespAsk;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * {@code RANDOMKEY}: the key behind a random place between the first and the last one. Keys are
 * kept in order and not numbered, so that those behind a gap are likelier than others.
 */
final class RandomKey {
  /** How many bytes are drawn behind what the first and the last key have in common. */
  private static final int DRAWN_BYTES = 6;

  private RandomKey() {}

  static Step start(RespArguments arguments, RespSession session) {
    String keyspace = session.keyspace();
    return key(
        keyspace,
        Scan.all(),
        first ->
            first == null
                ? (Step.Reply) out -> RespWriter.nothing(out, session)
                : key(
                    keyspace,
                    Scan.all().reversed(),
                    last -> between(session, keyspace, first, last == null ? first : last)));
  }

  private static Step between(RespSession session, String keyspace, Bytes first, Bytes last) {
    SplittableRandom random = new SplittableRandom(session.clock.nanos());
    return key(
        keyspace,
        Scan.range(KeyRange.atLeast(draw(random, first, last))),
        found -> (Step.Reply) out -> RespWriter.bulk(out, found == null ? last : found));
  }

  /** What follows from a key, or from none. */
  private interface Then {
    Step found(@Nullable Bytes key);
  }

  private static Step key(String keyspace, Scan scan, Then then) {
    return new RespAsk<>(
        new Request.Scan(keyspace, scan.keysOnly().limit(1), 1),
        Response.Page.class,
        (page, out) -> {
          List<Entry> entries = page.entries();
          return then.found(entries.isEmpty() ? null : entries.get(0).key());
        });
  }

  private static Bytes draw(SplittableRandom random, Bytes first, Bytes last) {
    int common = 0;
    while (common < first.length()
        && common < last.length()
        && first.byteAt(common) == last.byteAt(common)) {
      common++;
    }
    byte[] drawn = new byte[common + DRAWN_BYTES];
    first.slice(0, common).copyTo(drawn, 0);
    int least = common < first.length() ? first.byteAt(common) & 0xFF : 0;
    int most = common < last.length() ? last.byteAt(common) & 0xFF : least;
    drawn[common] = (byte) random.nextInt(least, Math.max(least, most) + 1);
    for (int i = common + 1; i < drawn.length; i++) {
      // As keys are mostly made of digits and letters.
      drawn[i] = (byte) random.nextInt('0', 'z' + 1);
    }
    return Bytes.copyOf(drawn);
  }
}
