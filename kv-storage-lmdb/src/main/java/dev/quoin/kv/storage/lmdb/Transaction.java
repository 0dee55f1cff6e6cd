package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import org.lmdbjava.Txn;

/**
 * An open write transaction. Values are written directly into the page space that LMDB reserves for
 * them. Only the writer may use it, inside the gate.
 *
 * @param open the LMDB transaction
 * @param key the key buffer, reused by all write transactions
 */
record Transaction(Txn<NativeBytes> open, NativeBytes key, ReadAhead readAhead) {
  void put(LmdbTable table, Bytes at, Bytes head, Bytes body) {
    int size = head.length() + body.length();
    NativeBytes place = table.dbi().reserve(open, prepare(table, at), size);
    place.write(0, head);
    place.write(head.length(), body);
  }

  void delete(LmdbTable table, Bytes at) {
    table.dbi().delete(open, prepare(table, at));
  }

  /** Fills the key buffer, and reads ahead if consecutive writes replace adjacent values. */
  private NativeBytes prepare(LmdbTable table, Bytes at) {
    key.fill(at, at.length());
    NativeBytes old = readAhead.isOff() ? table.dbi().get(open, key) : null;
    if (old != null) {
      readAhead.willReplace(old);
    }
    return key;
  }
}
