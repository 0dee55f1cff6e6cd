package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.ExpiryRead;

/** Reads an entry's expiry as a step of a transaction; see {@link ExpiryRead}. */
public record ReadExpiryOperation(int keyspace, Bytes key) implements Operation.OnKey {
  static ReadExpiryOperation decode(BinaryReader in) {
    return new ReadExpiryOperation(CommandCodec.keyspace(in), CommandCodec.key(in));
  }

  @Override
  public Type type() {
    return Type.READ_EXPIRY;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    out.number(keyspace).bytes(key);
  }

  @Override
  public void addKeysTo(ReadWriteSet keys) {
    keys.read(keyspace, key);
  }

  @Override
  public void addCostTo(WriteCost cost) {}

  @Override
  public Result execute(WriteView view) {
    StoredEntry found = view.find(keyspace, key);
    if (found != null && found.header().lease() != 0) {
      // The lease is a record of its own, which this step has not locked.
      return new Result.Refused(
          ErrorCode.UNSUPPORTED,
          Outcome.NOT_APPLIED,
          "a transaction cannot read the expiry of an entry that a lease owns");
    }
    return new Result.Updated(
        null, found == null ? ExpiryRead.ABSENT : found.header().expiresAtMillis());
  }
}
