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

  private record Added(long sequence, Result result) {}

  final long number;
  final SessionWindow<Result> window = new SessionWindow<>(result -> true);

  /** The highest sequence number in the record of each slot, or 0. */
  private final List<Long> slots = new ArrayList<>();

  /** The results of the log entry that is being applied, ordered by sequence number. */
  private final List<Added> added = new ArrayList<>(0);

  private volatile long lastUsed;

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
    BinaryReader in = new BinaryReader(Bytes.copyOf(MetaRecord.open(key, record)), "session");
    lastUsed = Math.max(lastUsed, in.number());
    window.acknowledge(in.number());
    long last = 0;
    while (in.remaining() > 0) {
      last = in.number();
      window.put(last, ResultCodec.decode(in.bytes("result", in.remaining())));
    }
    slots.add(last);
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
  int save(ReplicaSessions.RecordWriter records, long roomBytes) {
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
        window.put(each.sequence(), NOT_KEPT);
        result = ResultCodec.encode(NOT_KEPT);
      }
      out.bytes(result);
    }
    Bytes key = key(slot);
    Bytes record = MetaRecord.seal(key, out.finish());
    records.write(key, record);
    long last = added.isEmpty() ? 0 : added.get(added.size() - 1).sequence();
    if (slot == slots.size()) {
      slots.add(last);
    } else {
      slots.set(slot, last);
    }
    added.clear();
    return record.length();
  }

  /** Deletes all records, and returns their number. */
  int remove(ReplicaSessions.RecordWriter records) {
    for (int slot = 0; slot < slots.size(); slot++) {
      records.write(key(slot), null);
    }
    return slots.size();
  }

  private Bytes key(int slot) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).putLong(number).putShort((short) slot);
    return UnsafeBytes.wrap(key.array());
  }
}
