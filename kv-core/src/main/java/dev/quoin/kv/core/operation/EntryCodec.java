package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.internal.Share;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the payload of a log entry: a batch of commands and the hybrid timestamp that the leader
 * assigned to them. Big-endian:
 *
 * <pre>
 * 0        1                 9         13
 * +--------+-----------------+---------+----------+-----------------+----
 * | format | hybrid time     | count   | length   | command, as by  | …
 * | 1      | 8               | 4       | 4        | CommandCodec    |
 * +--------+-----------------+---------+----------+-----------------+----
 * </pre>
 *
 * An entry is limited to {@link #MAX_ENTRY_BYTES}, except that a single command may have up to
 * {@link #MAX_COMMAND_BYTES}.
 */
public final class EntryCodec {
  /** The maximum size of an entry with several commands, including headers. */
  public static final int MAX_ENTRY_BYTES = (int) Share.BATCH.ofHeap();

  /** The maximum size of a command: a 16 MiB value plus its key and other fields. */
  public static final int MAX_COMMAND_BYTES = (16 << 20) + (64 << 10);

  /** The maximum number of commands per entry, which also bounds the size of their results. */
  public static final int MAX_COMMANDS = 4096;

  private static final int FORMAT = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES + Integer.BYTES;
  private static final int COMMAND_HEAD_BYTES = Integer.BYTES;

  /** Room for the session of one command, so that the buffer of a typical entry does not grow. */
  private static final int SPARE_BYTES = 32;

  private EntryCodec() {}

  /** Returns whether an entry with {@code count} commands has space for another command. */
  public static boolean fits(int count, long bytes, int command) {
    return count == 0
        || (count < MAX_COMMANDS
            && HEAD_BYTES + bytes + command + (count + 1L) * COMMAND_HEAD_BYTES <= MAX_ENTRY_BYTES);
  }

  /**
   * Encodes the commands of an entry, which must satisfy {@link #fits}.
   *
   * @param bytes the approximate total size of the commands
   * @param combine whether adjacent writes of a session become one {@link CombinedWrites} command
   */
  public static Bytes encode(
      long timestamp, List<Submission> submissions, int bytes, boolean combine) {
    BinaryWriter out = new BinaryWriter().reserve(HEAD_BYTES + bytes + SPARE_BYTES);
    int[] starts = new int[submissions.size() + 1];
    int count = 0;
    skip(HEAD_BYTES, out);
    for (int next = 0; next < submissions.size(); ) {
      starts[count++] = out.length();
      skip(COMMAND_HEAD_BYTES, out);
      int run = combine ? CombinedWrites.runLength(submissions, next) : 1;
      if (run == 1) {
        CommandCodec.encode(submissions.get(next), out);
      } else {
        CombinedWrites.encode(submissions.subList(next, next + run), out);
      }
      next += run;
    }
    starts[count] = out.length();
    // The fixed-size fields are known only now. No other code has seen the array yet.
    Bytes entry = out.finish();
    ByteBuffer heads = ByteBuffer.wrap(UnsafeBytes.array(entry));
    heads.put((byte) FORMAT).putLong(timestamp).putInt(count);
    for (int i = 0; i < count; i++) {
      heads.putInt(starts[i], starts[i + 1] - starts[i] - COMMAND_HEAD_BYTES);
    }
    return entry;
  }

  private static void skip(int bytes, BinaryWriter out) {
    for (int i = 0; i < bytes; i++) {
      out.octet(0);
    }
  }

  /** Returns the hybrid timestamp of a locally encoded entry, without validating the entry. */
  public static long timestamp(Bytes payload) {
    return payload.asByteBuffer().getLong(1);
  }

  /**
   * Decodes the entry at log index {@code index}. Its byte strings are views of {@code payload}.
   * Throws DAMAGED if the payload is malformed, or FORMAT_TOO_NEW.
   */
  public static LogEntry decode(long index, Bytes payload) {
    ByteBuffer in = payload.asByteBuffer();
    if (in.remaining() < HEAD_BYTES) {
      throw damaged(
          index, "length: " + in.remaining() + " bytes (expected: >= " + HEAD_BYTES + ")");
    }
    int format = in.get() & 0xFF;
    if (format != FORMAT) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "log entry %s: format %s (expected: %s)".formatted(index, format, FORMAT));
    }
    long timestamp = in.getLong();
    int count = in.getInt();
    if (count < 0 || count > MAX_COMMANDS) {
      throw damaged(index, "command count: " + count + " (expected: 0 to " + MAX_COMMANDS + ")");
    }
    List<Submission> commands = new ArrayList<>(Math.min(count, in.remaining() / 4));
    for (int i = 0; i < count; i++) {
      int left = in.remaining() - COMMAND_HEAD_BYTES;
      int length = left < 0 ? -1 : in.getInt();
      if (length < 0 || length > left) {
        throw damaged(
            index, "command %s of %s extends past the end of the entry".formatted(i, count));
      }
      int from = in.position();
      in.position(from + length);
      try {
        Bytes command = payload.slice(from, from + length);
        if (CombinedWrites.isCombined(command)) {
          CombinedWrites.decode(command, commands);
        } else {
          commands.add(CommandCodec.decode(command));
        }
      } catch (KvException e) {
        throw new KvException(
            e.code() == ErrorCode.FORMAT_TOO_NEW ? e.code() : ErrorCode.DAMAGED,
            e.outcome(),
            "log entry %s: cannot decode command %s: %s".formatted(index, i, e.getMessage()),
            e);
      }
    }
    if (in.hasRemaining()) {
      throw damaged(index, in.remaining() + " unexpected bytes follow the last command");
    }
    return new LogEntry(index, timestamp, commands, payload);
  }

  private static KvException damaged(long index, String why) {
    return KvException.notApplied(ErrorCode.DAMAGED, "log entry " + index + " is damaged: " + why);
  }
}
