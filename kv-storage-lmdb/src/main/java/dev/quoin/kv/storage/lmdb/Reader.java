package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Txn;

/** A read transaction and its key buffer. Not thread-safe; use only inside the gate. */
final class Reader {
  private final Txn<NativeBytes> transaction;
  private final NativeBytes key = new NativeBytes(Limits.KEY_BYTES);

  /** Takes ownership of a newly started transaction. */
  Reader(Txn<NativeBytes> transaction) {
    this.transaction = transaction;
  }

  Txn<NativeBytes> transaction() {
    return transaction;
  }

  void begin() {
    transaction.renew();
  }

  void end() {
    transaction.reset();
  }

  @Nullable Bytes get(LmdbTable table, Bytes wanted) {
    NativeBytes found = table.dbi().get(transaction, key.fill(wanted, wanted.length()));
    return found == null ? null : found.copy();
  }

  /** Copies a range bound into the key buffer, truncating it to the maximum key size. */
  NativeBytes bound(Bytes bound) {
    return key.fill(bound, Math.min(bound.length(), Limits.KEY_BYTES));
  }

  /** Frees a reader whose transaction is active. */
  void close() {
    transaction.close();
  }

  /** Frees a reset reader, renewing it first because lmdbjava frees only active transactions. */
  void closeReset() {
    transaction.renew();
    transaction.close();
  }
}
