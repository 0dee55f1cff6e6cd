package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Edit;

/** Attaches an entry to a lease, renews or releases it, or issues a fencing token. */
public record LeaseOperation(int keyspace, Bytes key, Edit.Lease edit) implements Operation.OnKey {
  static LeaseOperation decode(BinaryReader in) {
    int keyspace = CommandCodec.keyspace(in);
    Bytes key = CommandCodec.key(in);
    try {
      Edit.Lease.Action action = Edit.Lease.Action.of(in.number("action", 0, 3));
      return new LeaseOperation(keyspace, key, new Edit.Lease(action, in.number(), in.number()));
    } catch (IllegalArgumentException e) {
      throw in.malformed(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Type type() {
    return Type.LEASE;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    out.number(keyspace).bytes(key);
    out.number(edit.action().number()).number(edit.id()).number(edit.millis());
  }

  /** Renewals and releases must still work when the disk is full. */
  @Override
  public boolean addsData() {
    return edit.starts();
  }

  @Override
  public void addKeysTo(ReadWriteSet keys) {
    // The key of a renewal only selects the shard.
    if (edit.action() != Edit.Lease.Action.RENEW) {
      keys.write(keyspace, key);
    } else if (edit.millis() == 0) {
      keys.closeLease(keyspace);
    }
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.rewrite(LeaseIndex.MAX_EDIT_BYTES);
  }

  @Override
  public Result execute(WriteView view) {
    return LeaseIndex.execute(this, view);
  }
}
