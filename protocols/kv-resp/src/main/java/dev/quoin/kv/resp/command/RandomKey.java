package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * {@code RANDOMKEY}: returns the first key at or after a random point between the lowest and the
 * highest key. The distribution is not uniform: keys that follow a gap are more likely.
 */
final class RandomKey {
  /** The number of random bytes appended to the common prefix of the lowest and highest keys. */
  private static final int RANDOM_BYTES = 6;

  private RandomKey() {}

  static Step start(RespArguments arguments, RespSession session) {
    String keyspace = session.keyspace();
    return key(
        keyspace,
        Scan.all(),
        first ->
            first == null
                ? (Step.Reply) out -> RespWriter.nullBulk(out, session)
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

  /** Continues with the key that a scan found, or with null if it found none. */
  private interface Then {
    Step found(@Nullable Bytes key);
  }

  private static Step key(String keyspace, Scan scan, Then then) {
    return new RespCall<>(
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
    byte[] drawn = new byte[common + RANDOM_BYTES];
    first.slice(0, common).copyTo(drawn, 0);
    int low = common < first.length() ? first.byteAt(common) & 0xFF : 0;
    int high = common < last.length() ? last.byteAt(common) & 0xFF : low;
    drawn[common] = (byte) random.nextInt(low, Math.max(low, high) + 1);
    for (int i = common + 1; i < drawn.length; i++) {
      // Most keys consist of digits and letters.
      drawn[i] = (byte) random.nextInt('0', 'z' + 1);
    }
    return Bytes.copyOf(drawn);
  }
}
