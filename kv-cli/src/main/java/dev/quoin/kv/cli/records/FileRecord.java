package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;

/**
 * A record that is loaded from or dumped to a file.
 *
 * @param expiry the time at which the entry expires, or {@link Expiry#NEVER}
 */
record FileRecord(Bytes key, Bytes value, Expiry expiry) {
  /** Creates a record that never expires. */
  FileRecord(Bytes key, Bytes value) {
    this(key, value, Expiry.NEVER);
  }

  boolean expires() {
    return !expiry.equals(Expiry.NEVER);
  }
}
