package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.tck.reference.VirtualTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/** The record of a simulation run: a digest of all events in order, and a readable timeline. */
public final class Trace {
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

  /** Mixes an event and the current time into the digest. */
  public void mix(long event) {
    digest = (Long.rotateLeft(digest, 23) ^ event ^ time.nanos()) * FACTOR;
  }

  /** Adds a line to the timeline. Its text is part of the digest. */
  public void say(String what) {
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
