package dev.quoin.kv.bench.load;

import java.util.Locale;

/** The operation that a load repeats. */
public enum Operation {
  /** Reads one value. */
  GET,
  /** Writes one value. */
  SET,
  /** Sends a value to a baseline echo server, which sends it back. */
  ECHO;

  /** Returns the lower-case name used on the command line and in reports. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
