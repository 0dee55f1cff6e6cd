package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;

/**
 * The format of a replica's table {@code transaction}. The key "1, transaction id" holds the time
 * of the prepare, its command and, if there is one, the first expiry that it relies on. The key "2,
 * transaction id" holds the commit time (0 if aborted) and the groups that must learn the outcome.
 * If the first is too large for the engine, it continues under "3, transaction id".
 */
final class TransactionRecords {
  private static final byte PREPARED = 1;
  private static final byte DECIDED = 2;
  private static final byte CONTINUED = 3;
  private static final int KEY_BYTES = 1 + 2 * Long.BYTES;

  private TransactionRecords() {}

  static Bytes preparedKey(TransactionId id) {
    return key(PREPARED, id);
  }

  static Bytes decisionKey(TransactionId id) {
    return key(DECIDED, id);
  }

  static Bytes continuationKey(TransactionId id) {
    return key(CONTINUED, id);
  }

  static boolean isContinuation(Bytes key) {
    return key.byteAt(0) == CONTINUED;
  }

  private static Bytes key(byte kind, TransactionId id) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES);
    key.put(kind).putLong(id.notAfter()).putLong(id.number());
    return Bytes.copyOf(key.flip());
  }

  static boolean isDecision(Bytes key) {
    if (key.length() != KEY_BYTES) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "the key of transaction record %s has %s bytes (expected: %s)"
              .formatted(key, key.length(), KEY_BYTES));
    }
    return key.byteAt(0) == DECIDED;
  }

  static TransactionId id(Bytes key) {
    ByteBuffer fields = key.asByteBuffer();
    return new TransactionId(fields.getLong(1), fields.getLong(1 + Long.BYTES));
  }

  /** Returns the record of a prepared transaction, given its encoded prepare. */
  static Bytes encode(Held held, Bytes command) {
    BinaryWriter out = new BinaryWriter().number(held.since()).bytes(command);
    if (held.untilMillis() != Result.Prepared.FOREVER) {
      out.number(held.untilMillis());
    }
    return MetaRecord.seal(preparedKey(held.prepared().id()), out.finish());
  }

  static Held held(Bytes key, Bytes record) {
    BinaryReader in = open(key, record);
    long since = in.number();
    Bytes command = in.bytes("command", in.remaining());
    return Held.of(command, since, in.remaining() > 0 ? in.number() : Result.Prepared.FOREVER, 0);
  }

  static Bytes encode(TransactionId id, Decision decision) {
    BinaryWriter out = new BinaryWriter().number(decision.time());
    out.list(decision.others(), out::number);
    return MetaRecord.seal(decisionKey(id), out.finish());
  }

  static Decision decision(Bytes key, Bytes record) {
    BinaryReader in = open(key, record);
    return new Decision(in.number(), in.list("groups", BinaryReader::number));
  }

  private static BinaryReader open(Bytes key, Bytes record) {
    return new BinaryReader(Bytes.copyOf(MetaRecord.open(key, record)), "transaction");
  }
}
