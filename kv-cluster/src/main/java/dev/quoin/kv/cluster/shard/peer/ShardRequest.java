package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A request to a shard, encoded as a format byte followed by these fields. It carries the remaining
 * time instead of a deadline, because the clocks of two nodes are unrelated.
 *
 * @param remainingMicros the time until the deadline, or 0 if the request has none
 * @param seen the minimum index that a SEQUENTIAL read must observe
 * @param body the encoded submission, query or snapshot location; may be empty
 */
public record ShardRequest(
    long group, long remainingMicros, Consistency consistency, long seen, Bytes body) {
  private static final int FORMAT = 1;

  /** A level's position in this list is its number in peer messages. */
  private static final List<Consistency> LEVELS =
      List.of(
          Consistency.LINEARIZABLE,
          Consistency.SEQUENTIAL,
          Consistency.EVENTUAL,
          Consistency.LOCAL,
          Consistency.QUORUM);

  /** Creates a request other than a read. */
  static ShardRequest of(long group, long remainingNanos, Bytes body) {
    return read(group, remainingNanos, Consistency.LINEARIZABLE, 0, body);
  }

  static ShardRequest read(
      long group, long remainingNanos, Consistency consistency, long seen, Bytes body) {
    long micros = TimeUnit.NANOSECONDS.toMicros(Math.max(0, remainingNanos));
    return new ShardRequest(group, micros, consistency, seen, body);
  }

  /** Returns the deadline on the serving node's clock. */
  long deadline(long nowNanos) {
    return nowNanos + TimeUnit.MICROSECONDS.toNanos(remainingMicros);
  }

  Bytes encode() {
    int level = LEVELS.indexOf(consistency);
    BinaryWriter head = new BinaryWriter().octet(FORMAT).number(group).number(remainingMicros);
    return head.octet(level).number(seen).finish().concat(body);
  }

  /** Decodes a request. Its body is a view of the input. */
  public static ShardRequest decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "shard request");
    in.format(FORMAT);
    long group = in.number();
    long micros = in.number();
    int level = in.number("consistency", 0, LEVELS.size() - 1);
    long seen = in.number();
    Bytes body = input.slice(input.length() - in.remaining(), input.length());
    return new ShardRequest(group, micros, LEVELS.get(level), seen, body);
  }
}
