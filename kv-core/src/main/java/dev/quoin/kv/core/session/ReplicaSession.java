package dev.quoin.kv.core.session;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ResultCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One session of a replica: the results that its client has not acknowledged, and the records that
 * keep them. A log entry writes one record however many commands the session has in it, over one
 * whose results were all acknowledged: so there are no more records than entries the client waited
 * for at once, and none is ever removed before the session ends.
 *
 * <p>For one thread but for {@link #lastUsed}.
 */
final class ReplicaSession {
  /** What a record's key has: the session's number and the record's place. */
  private static final int KEY_BYTES = Long.BYTES + Short.BYTES;

  private static final int MAX_RESULT_BYTES = 1 << 20;

  private final long number;
  final SessionWindow<Result> window = new SessionWindow<>(result -> true);

  /** The last sequence that the record at each place tells of, or 0. */
  private final List<Long> places = new ArrayList<>();

  /** What the entry that is being applied has added. */
  private final TreeMap<Long, Result> added = new TreeMap<>();

  private volatile long lastUsed;

  ReplicaSession(long number) {
    this.number = number;
  }

  /** Returns which session a record is of. */
  static long numberOf(Bytes key) {
    if (key.length() != KEY_BYTES) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "record %s of a session: its key has %s bytes (expected: %s)"
              .formatted(key, key.length(), KEY_BYTES));
    }
    return key.asByteBuffer().getLong();
  }

  /** Takes in a record, in the order of their keys. */
  void restore(Bytes key, Bytes record) {
    int place = key.asByteBuffer().getShort(Long.BYTES);
    if (place != places.size()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "session %s: record %s is missing"
              .formatted(Long.toUnsignedString(number), places.size()));
    }
    BinaryReader in = new BinaryReader(Bytes.copyOf(MetaRecord.open(key, record)), "session");
    lastUsed = Math.max(lastUsed, in.number());
    window.acknowledge(in.number());
    long last = 0;
    while (in.remaining() > 0) {
      last = in.number();
      window.put(last, ResultCodec.decode(in.bytes("result", MAX_RESULT_BYTES)));
    }
    places.add(last);
  }

  long lastUsed() {
    return lastUsed;
  }

  void use(long now) {
    lastUsed = now;
  }

  void remember(long sequence, Result result) {
    window.put(sequence, result);
    added.put(sequence, result);
  }

  /** Writes down what an entry has changed. */
  void save(ReplicaSessions.RecordWriter records) {
    long acknowledged = window.acknowledged();
    int place = 0;
    while (place < places.size() && places.get(place) > acknowledged) {
      place++;
    }
    BinaryWriter out = new BinaryWriter().number(lastUsed).number(acknowledged);
    for (Map.Entry<Long, Result> result : added.entrySet()) {
      out.number(result.getKey()).bytes(ResultCodec.encode(result.getValue()));
    }
    Bytes content = out.finish();
    Bytes key = key(place);
    ByteBuffer fields = ByteBuffer.allocate(content.length()).put(content.asByteBuffer());
    records.write(key, MetaRecord.seal(key, fields));
    long last = added.isEmpty() ? 0 : added.lastKey();
    if (place == places.size()) {
      places.add(last);
    } else {
      places.set(place, last);
    }
    added.clear();
  }

  /** Removes all records, and returns how many there were. */
  int remove(ReplicaSessions.RecordWriter records) {
    for (int place = 0; place < places.size(); place++) {
      records.write(key(place), null);
    }
    return places.size();
  }

  private Bytes key(int place) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).putLong(number).putShort((short) place);
    return UnsafeBytes.wrap(key.array());
  }
}
