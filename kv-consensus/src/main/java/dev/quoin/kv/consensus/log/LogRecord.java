package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What one record of the physical log says of one group. A record takes effect on what the records
 * before it made, whether or not the oldest of them were dropped; {@code docs/replication-log.md}
 * says why that is sound.
 */
sealed interface LogRecord {
  /** Returns the group it is about. */
  long group();

  /**
   * An entry: appended, or written again. It voids nothing, as an entry follows the last one when
   * it is appended, and only what is needed is written again.
   */
  record Entry(long group, LoggedEntry entry) implements LogRecord {}

  /** All entries from an index on are void. */
  record Truncation(long group, long from) implements LogRecord {}

  /** The state as it is from now on. */
  record State(long group, GroupState state) implements LogRecord {}

  /** All before this is void. */
  record Forgotten(long group) implements LogRecord {}

  int ENTRY = 1;
  int TRUNCATION = 2;
  int STATE = 3;
  int FORGOTTEN = 4;

  /** How many bytes a field of the state may have: endpoints and lists of them. */
  int MAX_FIELD_BYTES = 64 << 10;

  /** Returns the binary form of an entry. */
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
    SnapshotMetadata mark = state.trimMark();
    BinaryWriter out =
        new BinaryWriter()
            .octet(STATE)
            .number(group)
            .number(state.term())
            .optional(state.vote())
            .optional(state.identity())
            .optional(state.members())
            .number(mark.index())
            .number(mark.term())
            .bytes(mark.members())
            .number(mark.chunks().size());
    mark.chunks().forEach(out::bytes);
    return buffer(out.number(state.discarded()).number(state.applied()));
  }

  private static ByteBuffer buffer(BinaryWriter out) {
    return ByteBuffer.wrap(UnsafeBytes.exactArray(out.finish()));
  }

  /**
   * Returns what a record says; data are views of it.
   *
   * @throws KvException INVALID_ARGUMENT if it says nothing; FORMAT_TOO_NEW
   */
  static LogRecord decode(Bytes record) {
    BinaryReader in = new BinaryReader(record, "record");
    int type = in.octet();
    if (type > FORGOTTEN) {
      throw KvException.notApplied(
          ErrorCode.FORMAT_TOO_NEW,
          "record of type %s (expected: <= %s); open the log with a newer version"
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
    long markIndex = index(in, 0);
    int markTerm = term(in);
    Bytes markMembers = in.bytes("members of the mark", MAX_FIELD_BYTES);
    int count = in.number("chunks", 0, SnapshotMetadata.MAX_CHUNKS);
    List<Bytes> chunks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      chunks.add(in.bytes("chunk", SnapshotMetadata.MAX_CHUNKS_BYTES));
    }
    SnapshotMetadata mark = new SnapshotMetadata(markIndex, markTerm, markMembers, chunks);
    return new GroupState(term, vote, identity, members, mark, index(in, 0), index(in, 0));
  }

  private static long index(BinaryReader in, long least) {
    long index = in.number();
    if (index < least) {
      throw in.malformed("index: " + index + " (expected: >= " + least + ")");
    }
    return index;
  }

  private static int term(BinaryReader in) {
    return in.number("term", 0, Integer.MAX_VALUE);
  }
}
