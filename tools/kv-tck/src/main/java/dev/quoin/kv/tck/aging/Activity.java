package dev.quoin.kv.tck.aging;

import java.util.Locale;

/** A pattern of writes whose live data stays the same size, however long it runs. */
public enum Activity {
  /** Creates a key and deletes the oldest one. */
  QUEUE,
  /** Like {@link #QUEUE}, with a 30-minute expiry that no entry reaches. */
  EXPIRING_QUEUE,
  /** Creates keys that expire after a second. */
  EXPIRIES,
  /** Postpones the expiries of a fixed set of keys. */
  RENEWALS,
  /** Overwrites a fixed set of keys. */
  OVERWRITES,
  /** Creates a lease with an entry and a lock of a new name, and releases them. */
  LOCKS,
  /** Fills a new keyspace and drops the previous one. */
  KEYSPACES;

  /** Returns the name on the command line, such as {@code expiring-queue}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the activity that has this {@link #label}. */
  public static Activity of(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
