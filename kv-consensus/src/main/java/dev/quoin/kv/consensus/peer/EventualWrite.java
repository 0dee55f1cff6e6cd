package dev.quoin.kv.consensus.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.CommandCodec;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;

/**
 * A write for a replica of an eventual shard. Of two writes of a key, the greater stamp wins.
 *
 * @param after the replica's stamp must be greater than this; for {@link Mode#STAMPED}, the stamp
 * @param until the greatest stamp allowed: a replica rejects a copy that arrives too late for it
 */
public record EventualWrite(Command command, Mode mode, long after, long until) {
  /** A mode's position here is its number in peer messages. */
  private static final List<Mode> MODES = List.of(Mode.FAST, Mode.STRONG, Mode.STAMPED);

  /** Who stamps the write, and when it is acknowledged. */
  public enum Mode {
    /** The replica stamps it and acknowledges it alone. */
    FAST,
    /** The replica stamps it, and a majority stores it. */
    STRONG,
    /** The sender has stamped it, so all copies are the same write. Needs feature level 6. */
    STAMPED
  }

  /** Returns a fast write whose place in the order of its key is fixed. */
  public static EventualWrite stamped(Command command, long stamp) {
    return new EventualWrite(command, Mode.STAMPED, stamp, stamp);
  }

  Bytes encode() {
    return new BinaryWriter()
        .number(MODES.indexOf(mode))
        .number(after)
        .number(until)
        .finish()
        .concat(CommandCodec.encode(Submission.of(command)));
  }

  static EventualWrite decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "write of a shard");
    Mode mode = MODES.get(in.number("mode", 0, MODES.size() - 1));
    long after = in.number();
    long until = in.number();
    Bytes command = input.slice(input.length() - in.remaining(), input.length());
    return new EventualWrite(CommandCodec.decode(command).command(), mode, after, until);
  }
}
