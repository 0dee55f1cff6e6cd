package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;

/** A record that is loaded or dumped. Its expiry is a point in time or {@link Expiry#NEVER}. */
record FileRecord(Bytes key, Bytes value, Expiry expiry) {
  FileRecord(Bytes key, Bytes value) {
    this(key, value, Expiry.NEVER);
  }

  boolean expires() {
    return !expiry.equals(Expiry.NEVER);
  }
}
