package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.command.CommandCodec;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.state.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary form of what one log entry carries: commands that were combined, and the hybrid time
 * at which their leader stamped them. Big-endian:
 *
 * <pre>
 *  0        1                 9         13
 *  +--------+-----------------+---------+----------+-----------------+----
 *  | format | hybrid time     | count   | length   | command, as by  | …
 *  | 1      | 8               | 4       | 4        | CommandCodec    |
 *  +--------+-----------------+---------+----------+-----------------+----
 * </pre>
 *
 * An entry has at most {@link #MAX_ENTRY_BYTES}, unless it is of one command, which may have {@link
 * #MAX_COMMAND_BYTES}.
 */
public final class EntryCodec {
  /** What commands that were combined may have together, with their lengths. */
  static final int MAX_ENTRY_BYTES = 4 << 20;

  /** The longest command: a value of 16 MiB and room for all that stands beside it. */
  static final int MAX_COMMAND_BYTES = (16 << 20) + (64 << 10);

  /** The most commands of one entry, so that what they are answered stays small as well. */
  static final int MAX_COMMANDS = 4096;

  private static final int FORMAT = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES + Integer.BYTES;
  private static final int COMMAND_HEAD_BYTES = Integer.BYTES;

  private EntryCodec() {}

  /** Returns whether a command of so many bytes may join {@code count} others of {@code bytes}. */
  static boolean fits(int count, long bytes, int command) {
    return count == 0
        || (count < MAX_COMMANDS
            && HEAD_BYTES + bytes + command + (count + 1L) * COMMAND_HEAD_BYTES <= MAX_ENTRY_BYTES);
  }

  /** Returns the entry of commands in their binary form, as many as {@link #fits} lets in. */
  static Bytes encode(long timestamp, List<Bytes> commands) {
    int bytes = HEAD_BYTES;
    for (Bytes command : commands) {
      bytes += COMMAND_HEAD_BYTES + command.length();
    }
    byte[] entry = new byte[bytes];
    ByteBuffer out = ByteBuffer.wrap(entry);
    out.put((byte) FORMAT).putLong(timestamp).putInt(commands.size());
    for (Bytes command : commands) {
      out.putInt(command.length());
      command.copyTo(entry, out.position());
      out.position(out.position() + command.length());
    }
    return UnsafeBytes.wrap(entry);
  }

  /** Returns the hybrid time of an entry that was made here. */
  static long timestamp(Bytes payload) {
    return payload.asByteBuffer().getLong(1);
  }

  /**
   * Returns the entry of a binary form; its byte strings are views of {@code payload}.
   *
   * @param index the entry's position in the log
   * @throws KvException DAMAGED with the place if it is not one, FORMAT_TOO_NEW
   */
  public static LogEntry decode(long index, Bytes payload) {
    ByteBuffer in = payload.asByteBuffer();
    if (in.remaining() < HEAD_BYTES) {
      throw damaged(index, "it has " + in.remaining() + " bytes (expected: >= " + HEAD_BYTES + ")");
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
      throw damaged(index, count + " commands (expected: 0 to " + MAX_COMMANDS + ")");
    }
    List<Submission> commands = new ArrayList<>(Math.min(count, in.remaining() / 4));
    for (int i = 0; i < count; i++) {
      int left = in.remaining() - COMMAND_HEAD_BYTES;
      int length = left < 0 ? -1 : in.getInt();
      if (length < 0 || length > left) {
        throw damaged(index, "command %s of %s does not fit into it".formatted(i, count));
      }
      int from = in.position();
      in.position(from + length);
      try {
        commands.add(CommandCodec.decode(payload.slice(from, from + length)));
      } catch (KvException e) {
        throw new KvException(
            e.code() == ErrorCode.FORMAT_TOO_NEW ? e.code() : ErrorCode.DAMAGED,
            e.outcome(),
            "log entry %s, command %s: %s".formatted(index, i, e.getMessage()),
            e);
      }
    }
    if (in.hasRemaining()) {
      throw damaged(index, in.remaining() + " bytes follow its end");
    }
    return new LogEntry(index, timestamp, commands);
  }

  private static KvException damaged(long index, String why) {
    return KvException.notApplied(ErrorCode.DAMAGED, "log entry " + index + ": " + why);
  }
}
