package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code LCS key1 key2 [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN]}: finds the longest common
 * subsequence of two values. Time and memory grow with the product of their lengths, which is
 * capped because the computation runs on an event loop.
 *
 * @param lengthOnly whether to return only the length (LEN)
 * @param withIndexes whether to return the positions of the matches (IDX)
 * @param minMatchLength the minimum length of a reported match
 * @param withLengths whether to report the length of each match
 */
record Lcs(boolean lengthOnly, boolean withIndexes, long minMatchLength, boolean withLengths) {
  private static final long MAX_CELLS = 4 << 20;

  static Step start(RespArguments arguments, RespSession session) {
    boolean lengthOnly = false;
    boolean withIndexes = false;
    boolean withLengths = false;
    long minLength = 0;
    for (int i = 3; i < arguments.count(); i++) {
      if (arguments.is(i, "LEN")) {
        lengthOnly = true;
      } else if (arguments.is(i, "IDX")) {
        withIndexes = true;
      } else if (arguments.is(i, "WITHMATCHLEN")) {
        withLengths = true;
      } else if (arguments.is(i, "MINMATCHLEN") && i + 1 < arguments.count()) {
        minLength = Math.max(0, arguments.integer(++i));
      } else {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
    }
    if (lengthOnly && withIndexes) {
      return RespErrors.reply("ERR If you want both the length and indexes, please just use IDX.");
    }
    Lcs lcs = new Lcs(lengthOnly, withIndexes, minLength, withLengths);
    List<Bytes> keys = arguments.bytes(1, 3);
    return new AtomicRead(session.keyspace(), keys, new Values(lcs, session));
  }

  /** Collects the two values, and replies. */
  private static final class Values implements ChunkedRead.Reader {
    private final Lcs lcs;
    private final RespSession session;
    private final List<Bytes> values = new ArrayList<>();

    Values(Lcs lcs, RespSession session) {
      this.lcs = lcs;
      this.session = session;
    }

    @Override
    public void read(List<Bytes> next, Map<Bytes, Entry> found, ByteBuf out) {
      for (Bytes key : next) {
        Entry entry = found.get(key);
        values.add(entry == null ? Bytes.EMPTY : entry.value());
      }
    }

    @Override
    public void end(ByteBuf out) {
      lcs.reply(values.get(0), values.get(1), session, out);
    }

    @Override
    public void fail(int from, String error, ByteBuf out) {
      RespWriter.error(out, error);
    }
  }

  /** A run of equal bytes, given by its start in each value and its length. */
  private record Match(int from, int otherFrom, int length) {}

  private void reply(Bytes one, Bytes other, RespSession session, ByteBuf out) {
    if (Hash.isHash(one) || Hash.isHash(other)) {
      RespWriter.error(out, "ERR The specified keys must contain string values");
      return;
    }
    if ((long) (one.length() + 1) * (other.length() + 1) > MAX_CELLS) {
      RespWriter.error(
          out, "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
      return;
    }
    int[][] lengths = lengths(one, other);
    int length = lengths[one.length()][other.length()];
    if (lengthOnly) {
      RespWriter.integer(out, length);
      return;
    }
    byte[] common = new byte[length];
    List<Match> matches = new ArrayList<>();
    walk(one, other, lengths, common, matches);
    if (!withIndexes) {
      RespWriter.bulk(out, Bytes.copyOf(common));
      return;
    }
    matches.removeIf(match -> match.length() < minMatchLength);
    RespWriter.map(out, session, 2);
    RespWriter.bulk(out, "matches");
    RespWriter.array(out, matches.size());
    matches.forEach(match -> write(match, out));
    RespWriter.entry(out, "len", length);
  }

  private void write(Match match, ByteBuf out) {
    RespWriter.array(out, withLengths ? 3 : 2);
    for (int from : new int[] {match.from(), match.otherFrom()}) {
      RespWriter.array(out, 2);
      RespWriter.integer(out, from);
      RespWriter.integer(out, from + match.length() - 1L);
    }
    if (withLengths) {
      RespWriter.integer(out, match.length());
    }
  }

  /** Returns the table whose cell [i][j] is the LCS length of the first i and the first j bytes. */
  private static int[][] lengths(Bytes one, Bytes other) {
    int[][] lengths = new int[one.length() + 1][other.length() + 1];
    for (int i = 1; i <= one.length(); i++) {
      for (int j = 1; j <= other.length(); j++) {
        lengths[i][j] =
            one.byteAt(i - 1) == other.byteAt(j - 1)
                ? lengths[i - 1][j - 1] + 1
                : Math.max(lengths[i - 1][j], lengths[i][j - 1]);
      }
    }
    return lengths;
  }

  /** Backtracks through the table to find the subsequence and its matches, last match first. */
  private static void walk(
      Bytes one, Bytes other, int[][] lengths, byte[] common, List<Match> matches) {
    int i = one.length();
    int j = other.length();
    int left = common.length;
    int run = 0;
    while (left > 0) {
      if (one.byteAt(i - 1) == other.byteAt(j - 1)) {
        i--;
        j--;
        left--;
        run++;
        common[left] = one.byteAt(i);
        continue;
      }
      if (run > 0) {
        matches.add(new Match(i, j, run));
        run = 0;
      }
      if (lengths[i - 1][j] > lengths[i][j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    if (run > 0) {
      matches.add(new Match(i, j, run));
    }
  }
}
