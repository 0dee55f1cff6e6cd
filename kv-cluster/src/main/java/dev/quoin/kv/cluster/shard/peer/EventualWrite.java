package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;

/**
 * A write to a replica of an eventual shard. For each key, the highest timestamp wins.
 *
 * @param after the exclusive lower bound of the timestamp that the replica assigns; for {@link
 *     Mode#STAMPED}, the timestamp itself
 * @param until the highest allowed timestamp; a replica rejects a copy that arrives after it
 */
public record EventualWrite(Command command, Mode mode, long after, long until) {
  /** A mode's position in this list is its number in peer messages. */
  private static final List<Mode> MODES = List.of(Mode.FAST, Mode.STRONG, Mode.STAMPED);

  /** Determines which node assigns the timestamp, and when the write is acknowledged. */
  public enum Mode {
    /** The replica assigns the timestamp and acknowledges without waiting for other replicas. */
    FAST,
    /** The replica assigns the timestamp and acknowledges once a majority has stored the write. */
    STRONG,
    /** The sender assigns the timestamp, so all copies are identical. */
    STAMPED
  }

  /** Returns a fast write with a fixed timestamp. */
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
    BinaryReader in = new BinaryReader(input, "eventual write");
    Mode mode = MODES.get(in.number("mode", 0, MODES.size() - 1));
    long after = in.number();
    long until = in.number();
    Bytes command = input.slice(input.length() - in.remaining(), input.length());
    return new EventualWrite(CommandCodec.decode(command).command(), mode, after, until);
  }
}
