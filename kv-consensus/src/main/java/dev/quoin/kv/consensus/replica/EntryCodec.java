package dev.quoin.kv.consensus.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.state.LogEntry;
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
  static final int MAX_ENTRY_BYTES = 4 << 20;

  /** The maximum size of a command: a 16 MiB value plus its key and other fields. */
  static final int MAX_COMMAND_BYTES = (16 << 20) + (64 << 10);

  /** The maximum number of commands per entry, which also bounds the size of their results. */
  static final int MAX_COMMANDS = 4096;

  private static final int FORMAT = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES + Integer.BYTES;
  private static final int COMMAND_HEAD_BYTES = Integer.BYTES;

  private EntryCodec() {}

  /** Returns whether an entry with {@code count} commands has space for another command. */
  static boolean fits(int count, long bytes, int command) {
    return count == 0
        || (count < MAX_COMMANDS
            && HEAD_BYTES + bytes + command + (count + 1L) * COMMAND_HEAD_BYTES <= MAX_ENTRY_BYTES);
  }

  /** Builds an entry from encoded commands, which must satisfy {@link #fits}. */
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

  /** Returns the hybrid timestamp of a locally encoded entry, without validating the entry. */
  static long timestamp(Bytes payload) {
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
        commands.add(CommandCodec.decode(payload.slice(from, from + length)));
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
    return new LogEntry(index, timestamp, commands);
  }

  private static KvException damaged(long index, String why) {
    return KvException.notApplied(ErrorCode.DAMAGED, "log entry " + index + " is damaged: " + why);
  }
}
