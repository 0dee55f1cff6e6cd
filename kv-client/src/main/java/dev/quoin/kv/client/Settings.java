package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;

/** Range checks for options. A failed check throws {@code INVALID_ARGUMENT}. */
final class Settings {
  private Settings() {}

  static void positive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw invalid(name, value, "> 0");
    }
  }

  static void atLeast(String name, long value, long min) {
    if (value < min) {
      throw invalid(name, value, ">= " + min);
    }
  }

  static void atMost(String name, Duration value, String otherName, Duration other) {
    if (value.compareTo(other) > 0) {
      throw invalid(name, value, "<= " + otherName + " " + other);
    }
  }

  static KvException invalid(String name, Object value, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, name + ": " + value + " (expected: " + expected + ")");
  }
}
