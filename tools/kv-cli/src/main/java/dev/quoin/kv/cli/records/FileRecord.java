package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.internal.text.Utf8;

/** A record that is loaded or dumped. Its expiry is a point in time or {@link Expiry#NEVER}. */
record FileRecord(Bytes key, Bytes value, Expiry expiry) {
  FileRecord(Bytes key, Bytes value) {
    this(key, value, Expiry.NEVER);
  }

  boolean expires() {
    return !expiry.equals(Expiry.NEVER);
  }

  /** Returns whether the key and the value are valid UTF-8. */
  boolean isText() {
    return Utf8.isValid(key) && Utf8.isValid(value);
  }
}
