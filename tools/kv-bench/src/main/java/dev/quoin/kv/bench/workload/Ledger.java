package dev.quoin.kv.bench.workload;

import java.util.stream.IntStream;

/**
 * The version that each key of a store must have at least. A thread records a write after it has
 * returned, so another thread that races with it at worst expects too little.
 */
final class Ledger {
  /** The version of a key that was never written. */
  static final int NONE = 0;

  static final int DELETED = -1;

  private final byte[] versions;

  Ledger(Dataset data) {
    versions = new byte[Math.toIntExact(data.entries())];
  }

  int version(long ordinal) {
    return versions[(int) ordinal];
  }

  long deleted() {
    return IntStream.range(0, versions.length).filter(i -> versions[i] == DELETED).count();
  }

  void record(long ordinal, int version) {
    versions[(int) ordinal] = (byte) version;
  }
}
