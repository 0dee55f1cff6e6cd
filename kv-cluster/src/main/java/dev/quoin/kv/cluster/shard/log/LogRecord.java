package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A record of the physical log, belonging to one group. Replay gives the same result whether or not
 * the oldest records were dropped; {@code docs/internals/log.md} explains why.
 */
sealed interface LogRecord {
  long group();

  /**
   * An entry, either newly appended or copied by compaction. It never supersedes another entry,
   * because appends only extend the log and compaction only copies live entries.
   */
  record Entry(long group, LoggedEntry entry) implements LogRecord {}

  /** Deletes the group's entries from index {@code from} on. */
  record Truncation(long group, long from) implements LogRecord {}

  /** Replaces the group's state. */
  record State(long group, GroupState state) implements LogRecord {}

  /** Deletes all earlier records of the group. */
  record Forgotten(long group) implements LogRecord {}

  int ENTRY = 1;
  int TRUNCATION = 2;
  int STATE = 3;
  int FORGOTTEN = 4;

  /** The maximum size of a state field, which holds an endpoint or a list of endpoints. */
  int MAX_FIELD_BYTES = 64 << 10;

  /** The maximum size of an entry's record without its data: two octets and three varints. */
  int MAX_ENTRY_HEADER_BYTES = 2 + 3 * 10;

  static ByteBuffer entry(long group, LoggedEntry entry) {
    Bytes header =
        new BinaryWriter()
            .octet(ENTRY)
            .number(group)
            .number(entry.index())
            .number(entry.term())
            .octet(entry.kind())
            .finish();
    byte[] record = new byte[header.length() + entry.data().length()];
    header.copyTo(record, 0);
    entry.data().copyTo(record, header.length());
    return ByteBuffer.wrap(record);
  }

  static ByteBuffer truncation(long group, long from) {
    return buffer(new BinaryWriter().octet(TRUNCATION).number(group).number(from));
  }

  static ByteBuffer forgotten(long group) {
    return buffer(new BinaryWriter().octet(FORGOTTEN).number(group));
  }

  static ByteBuffer state(long group, GroupState state) {
    SnapshotMetadata snapshot = state.snapshot();
    BinaryWriter out =
        new BinaryWriter()
            .octet(STATE)
            .number(group)
            .number(state.term())
            .optional(state.vote())
            .optional(state.identity())
            .optional(state.members())
            .number(snapshot.index())
            .number(snapshot.term())
            .bytes(snapshot.members())
            .number(snapshot.chunks().size());
    snapshot.chunks().forEach(out::bytes);
    return buffer(out.number(state.discarded()).number(state.applied()));
  }

  private static ByteBuffer buffer(BinaryWriter out) {
    return ByteBuffer.wrap(UnsafeBytes.exactArray(out.finish()));
  }

  /**
   * Decodes a record. Byte strings in the result are views of the input. Throws INVALID_ARGUMENT if
   * it is malformed, or FORMAT_TOO_NEW if its type is unknown.
   */
  static LogRecord decode(Bytes record) {
    BinaryReader in = new BinaryReader(record, "record");
    int type = in.octet();
    if (type > FORGOTTEN) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "log record type: %s (expected: <= %s); open the log with a newer version of Quoin"
              .formatted(type, FORGOTTEN));
    }
    long group = in.number();
    if (type == ENTRY) {
      long index = index(in, 1);
      int term = term(in);
      int kind = in.octet();
      Bytes data = record.slice(record.length() - in.remaining(), record.length());
      return new Entry(group, new LoggedEntry(index, term, kind, data));
    }
    LogRecord decoded =
        switch (type) {
          case TRUNCATION -> new Truncation(group, index(in, 1));
          case STATE -> new State(group, state(in));
          case FORGOTTEN -> new Forgotten(group);
          default -> throw in.malformed("type: " + type + " (expected: 1 to " + FORGOTTEN + ")");
        };
    in.end();
    return decoded;
  }

  private static GroupState state(BinaryReader in) {
    int term = term(in);
    Bytes vote = in.optional("vote", MAX_FIELD_BYTES);
    Bytes identity = in.optional("identity", MAX_FIELD_BYTES);
    Bytes members = in.optional("members", MAX_FIELD_BYTES);
    long snapshotIndex = index(in, 0);
    int snapshotTerm = term(in);
    Bytes snapshotMembers = in.bytes("snapshot members", MAX_FIELD_BYTES);
    int count = in.number("chunks", 0, GroupSnapshot.MAX_CHUNKS);
    List<Bytes> chunks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      chunks.add(in.bytes("chunk", SnapshotMetadata.MAX_CHUNKS_BYTES));
    }
    SnapshotMetadata snapshot =
        new SnapshotMetadata(snapshotIndex, snapshotTerm, snapshotMembers, chunks);
    return new GroupState(term, vote, identity, members, snapshot, index(in, 0), index(in, 0));
  }

  private static long index(BinaryReader in, long min) {
    long index = in.number();
    if (index < min) {
      throw in.malformed("index: " + index + " (expected: >= " + min + ")");
    }
    return index;
  }

  private static int term(BinaryReader in) {
    return in.number("term", 0, Integer.MAX_VALUE);
  }
}
