package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ResultCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One session on a replica: its unacknowledged results, and the records that persist them. A log
 * entry writes one record per session, however many commands it has, and reuses a record whose
 * results are all acknowledged. The number of records is thus bounded by the log entries that the
 * client had in flight at once, and no record is deleted before the session ends.
 *
 * <p>Not thread-safe, except for {@link #lastUsed}.
 */
final class ReplicaSession {
  /** A record's key is the session number followed by the record's slot. */
  private static final int KEY_BYTES = Long.BYTES + Short.BYTES;

  /** The stored size up to which a result is always kept. It exceeds that of any single write. */
  private static final int SMALL_RESULT_BYTES = 128;

  private static final Result NOT_KEPT =
      new Result.Refused(
          ErrorCode.TOO_LARGE,
          Outcome.IN_DOUBT,
          "the request was executed, but its result was too large to keep for a retry");

  /** The approximate memory of a session without records. */
  private static final int FIXED_BYTES = 176;

  /** The approximate memory of a record, here and in the index of an engine. */
  private static final int RECORD_BYTES = 80;

  private record Added(long sequence, Result result) {}

  final long number;

  /** Has the results that it {@linkplain SessionWindow#keeps keeps}, and the slots of the rest. */
  final SessionWindow<Object> window = new SessionWindow<>(result -> true);

  /** The highest sequence number in the record of each slot, or 0. */
  private final List<Long> slots = new ArrayList<>(0);

  /** The results of the log entry that is being applied, ordered by sequence number. */
  private final List<Added> added = new ArrayList<>(0);

  private volatile long lastUsed;

  /** The result of the last call of {@link #recount}. */
  private int countedBytes;

  ReplicaSession(long number) {
    this.number = number;
  }

  /** Returns the session number in a record's key. */
  static long numberOf(Bytes key) {
    if (key.length() != KEY_BYTES) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "the key of session record %s has %s bytes (expected: %s)"
              .formatted(key, key.length(), KEY_BYTES));
    }
    return key.asByteBuffer().getLong();
  }

  /** Loads a record. Records must be loaded in key order. */
  void restore(Bytes key, Bytes record) {
    int slot = key.asByteBuffer().getShort(Long.BYTES);
    if (slot != slots.size()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "session %s: record %s is missing"
              .formatted(Long.toUnsignedString(number), slots.size()));
    }
    BinaryReader in = open(key, record);
    lastUsed = Math.max(lastUsed, in.number());
    window.acknowledge(in.number());
    long last = 0;
    while (in.remaining() > 0) {
      last = in.number();
      Bytes encoded = in.bytes("result", in.remaining());
      Result result = encoded.length() > SMALL_RESULT_BYTES ? null : ResultCodec.decode(encoded);
      window.put(last, result != null && SessionWindow.keeps(result) ? result : slot);
    }
    slots.add(last);
  }

  private static BinaryReader open(Bytes key, Bytes record) {
    ByteBuffer fields = MetaRecord.open(key, record);
    return new BinaryReader(
        UnsafeBytes.wrap(fields.array(), fields.arrayOffset(), fields.remaining()), "session");
  }

  /** Returns the result of an unacknowledged command, or null if it has none. */
  @Nullable Result result(long sequence, ReplicaSessions.Records records) {
    Object known = window.get(sequence);
    if (!(known instanceof Integer slot)) {
      return (Result) known;
    }
    Bytes key = key(slot);
    Bytes record = records.readSession(key);
    if (record != null) {
      BinaryReader in = open(key, record);
      in.number(); // the time of the last use
      in.number(); // the acknowledged sequence number
      while (in.remaining() > 0) {
        boolean isWanted = in.number() == sequence;
        Bytes encoded = in.bytes("result", in.remaining());
        if (isWanted) {
          // A view would keep the other results of the record in memory.
          return ResultCodec.decode(Bytes.copyOf(encoded.asByteBuffer()));
        }
      }
    }
    throw KvException.notApplied(
        ErrorCode.DAMAGED,
        "session %s: record %s lacks the result of sequence %s"
            .formatted(Long.toUnsignedString(number), slot, sequence));
  }

  /** Returns by how much the approximate memory usage has changed since the last call. */
  int recount() {
    int before = countedBytes;
    countedBytes = FIXED_BYTES + window.bytes() + slots.size() * RECORD_BYTES;
    return countedBytes - before;
  }

  int countedBytes() {
    return countedBytes;
  }

  long lastUsed() {
    return lastUsed;
  }

  void use(long now) {
    lastUsed = now;
  }

  void remember(long sequence, Result result) {
    window.put(sequence, result);
    int at = added.size();
    while (at > 0 && added.get(at - 1).sequence() > sequence) {
      at--;
    }
    added.add(at, new Added(sequence, result));
  }

  /** Writes the record for the current log entry, and returns its size. */
  int save(ReplicaSessions.Records records, long roomBytes) {
    long acknowledged = window.acknowledged();
    int slot = 0;
    while (slot < slots.size() && slots.get(slot) > acknowledged) {
      slot++;
    }
    BinaryWriter out = new BinaryWriter().number(lastUsed).number(acknowledged);
    for (Added each : added) {
      out.number(each.sequence());
      if (each.result() instanceof Result.Written) {
        ResultCodec.encodeNested(each.result(), out);
        continue;
      }
      Bytes result = ResultCodec.encode(each.result());
      if (result.length() > Math.max(SMALL_RESULT_BYTES, roomBytes - out.length())) {
        result = ResultCodec.encode(NOT_KEPT);
      }
      if (!SessionWindow.keeps(each.result())) {
        window.put(each.sequence(), slot);
      }
      out.bytes(result);
    }
    Bytes key = key(slot);
    Bytes record = MetaRecord.seal(key, out.finish());
    records.writeSession(key, record);
    long last = added.isEmpty() ? 0 : added.getLast().sequence();
    if (slot == slots.size()) {
      slots.add(last);
    } else {
      slots.set(slot, last);
    }
    added.clear();
    return record.length();
  }

  /** Deletes all records, and returns their number. */
  int remove(ReplicaSessions.Records records) {
    for (int slot = 0; slot < slots.size(); slot++) {
      records.writeSession(key(slot), null);
    }
    return slots.size();
  }

  private Bytes key(int slot) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).putLong(number).putShort((short) slot);
    return UnsafeBytes.wrap(key.array());
  }
}
