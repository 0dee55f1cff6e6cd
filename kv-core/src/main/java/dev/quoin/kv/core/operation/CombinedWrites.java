package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;

/**
 * The log command that holds several puts and deletes of one session, or of no session. It decodes
 * to the same submissions that were encoded, so each write keeps its own sequence number, result
 * and version.
 *
 * <pre>
 * command: format | 0 | 24 | session | base | write | write | … to the end
 * write:   sequence - base | acknowledged - base | type | fields
 * </pre>
 *
 * The base is the lowest acknowledged number. It and the two differences are omitted without a
 * session.
 */
public final class CombinedWrites {
  /** The typical size of a write without its key and value, rounded up. */
  private static final int WRITE_BYTES = 20;

  private static final Bytes PREFIX =
      new BinaryWriter()
          .octet(CommandCodec.FORMAT)
          .number(Submission.NO_SESSION)
          .octet(CommandCodec.COMBINED_WRITES)
          .finish();

  private CombinedWrites() {}

  /** Returns whether a command is a put or delete whose fields are all within their limits. */
  public static boolean accepts(Command command) {
    if (command instanceof PutOperation put) {
      return hasValidKey(put) && put.value().length() <= CommandCodec.MAX_VALUE_BYTES;
    }
    return command instanceof DeleteOperation delete && hasValidKey(delete);
  }

  private static boolean hasValidKey(Operation.OnKey write) {
    int length = write.key().length();
    return write.keyspace() > 0 && length > 0 && length <= CommandCodec.MAX_KEY_BYTES;
  }

  /** Returns whether a command consists only of writes that this class {@link #accepts}. */
  public static boolean hasOnlyWrites(Command command) {
    return accepts(command) || command instanceof WriteAllOperation;
  }

  /** Returns the approximate encoded size of a command that {@link #hasOnlyWrites}. */
  public static int bytes(Command write) {
    if (write instanceof WriteAllOperation all) {
      return WRITE_BYTES + all.bytes();
    }
    int value = write instanceof PutOperation put ? put.value().length() : 0;
    return WRITE_BYTES + ((Operation.OnKey) write).key().length() + value;
  }

  /** Returns how many submissions, starting at {@code from}, can share a command; at least one. */
  static int runLength(List<Submission> submissions, int from) {
    long session = submissions.get(from).session();
    int end = from;
    while (end < submissions.size()
        && submissions.get(end).session() == session
        && accepts(submissions.get(end).command())) {
      end++;
    }
    return Math.max(1, end - from);
  }

  static void encode(List<Submission> writes, BinaryWriter out) {
    long session = writes.get(0).session();
    out.octet(CommandCodec.FORMAT)
        .number(Submission.NO_SESSION)
        .octet(CommandCodec.COMBINED_WRITES);
    out.number(session);
    long base = Long.MAX_VALUE;
    if (session != Submission.NO_SESSION) {
      for (Submission write : writes) {
        base = Math.min(base, write.acknowledged());
      }
      out.number(base);
    }
    for (Submission write : writes) {
      if (session != Submission.NO_SESSION) {
        out.number(write.sequence() - base).number(write.acknowledged() - base);
      }
      write.command().encode(out);
    }
  }

  /** Returns whether an encoded command is of this type. */
  static boolean isCombined(Bytes command) {
    return command.startsWith(PREFIX);
  }

  /** Adds the writes of a command to a list. Fails like {@link CommandCodec#decode}. */
  static void decode(Bytes command, List<Submission> writes) {
    BinaryReader in =
        new BinaryReader(command.slice(PREFIX.length(), command.length()), "combined writes");
    long session = in.number();
    boolean hasSession = session != Submission.NO_SESSION;
    long base = hasSession ? in.number() : 0;
    do {
      long sequence = hasSession ? base + in.number() : 0;
      long acknowledged = hasSession ? base + in.number() : 0;
      if (hasSession) {
        CommandCodec.checkSequence(sequence, acknowledged, in);
      }
      Operation write = Operation.Type.decodePutOrDelete(in.octet(), in);

      writes.add(new Submission(session, sequence, acknowledged, write));
    } while (in.remaining() > 0);
  }
}
