package dev.quoin.kv.storage.mmap.log;

/** The position below which the log is durable. Every appended frame stores its current value. */
final class Watermark {
  private volatile long position;

  Watermark(long position) {
    this.position = position;
  }

  long position() {
    return position;
  }

  void advance(long reached) {
    position = reached;
  }
}
