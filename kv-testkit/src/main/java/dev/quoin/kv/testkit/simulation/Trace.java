package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.tck.reference.VirtualTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/**
 * What happened in a simulation: a number that depends on all of it, in its order, and what people
 * want to read of it.
 */
final class Trace {
  private static final int MAX_LINES = 10_000;
  private static final long FACTOR = 0x9E37_79B9_7F4A_7C15L;

  private final VirtualTime time;
  private final long beganNanos;
  private final Deque<String> lines = new ArrayDeque<>();
  private long digest;

  Trace(VirtualTime time) {
    this.time = time;
    this.beganNanos = time.nanos();
  }

  /** Takes an event into the digest, with the moment at which it happened. */
  void mix(long event) {
    digest = (Long.rotateLeft(digest, 23) ^ event ^ time.nanos()) * FACTOR;
  }

  /** Takes note of something that people want to read. */
  void say(String what) {
    mix(what.hashCode());
    lines.add(String.format(Locale.ROOT, "%9.3f ms  %s", (time.nanos() - beganNanos) / 1e6, what));
    if (lines.size() > MAX_LINES) {
      lines.remove();
    }
  }

  long digest() {
    return digest;
  }

  String timeline() {
    return String.join("\n", lines);
  }
}
