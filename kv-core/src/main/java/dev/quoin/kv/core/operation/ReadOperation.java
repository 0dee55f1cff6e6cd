package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/** Reads an entry as a step of a transaction. */
public record ReadOperation(int keyspace, Bytes key) implements Operation.OnKey {
  /** The version of an entry that the same transaction has written but not yet committed. */
  private static final Version UNCOMMITTED = new Version(0, 0);

  static ReadOperation decode(BinaryReader in) {
    return new ReadOperation(CommandCodec.keyspace(in), CommandCodec.key(in));
  }

  @Override
  public Type type() {
    return Type.READ;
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
  public void addCostTo(WriteCost cost) {
    cost.result(key.length());
  }

  @Override
  public Result execute(WriteView view) {
    StoredEntry found = view.find(keyspace, key);
    if (found == null) {
      return new Result.Found(null);
    }
    boolean isStaged = view instanceof StagedView staged && staged.hasWritten(keyspace, key);
    return new Result.Found(
        new Entry(key, found.value(), isStaged ? UNCOMMITTED : found.header().version()));
  }
}
