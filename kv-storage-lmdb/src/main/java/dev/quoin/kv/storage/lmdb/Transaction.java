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
record Transaction(Txn<NativeBytes> open, NativeBytes key) {
  void put(LmdbTable table, Bytes at, Bytes head, Bytes body) {
    int size = head.length() + body.length();
    NativeBytes place = table.dbi().reserve(open, key.fill(at, at.length()), size);
    place.write(0, head);
    place.write(head.length(), body);
  }

  void delete(LmdbTable table, Bytes at) {
    table.dbi().delete(open, key.fill(at, at.length()));
  }
}
