package dev.quoin.kv.records;

/** What identifies an index across processes, since functions cannot be compared. */
record IndexId(String name, int version) {
  IndexId {
    Keys.checkName("index", name);
    if (version < 1) {
      throw new IllegalArgumentException(
          "index %s, version: %s (expected: > 0)".formatted(name, version));
    }
  }

  @Override
  public String toString() {
    return "index " + name + (version == 1 ? "" : " version " + version);
  }
}
