package dev.quoin.kv.simulation.check;

import dev.quoin.kv.Hold;
import dev.quoin.kv.testkit.simulation.internal.Invariants;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks after every event that a lock, election or semaphore has no more valid holders than
 * permits, and that the tokens of exclusive holders increase.
 */
public final class Holders {
  private final Invariants invariants;
  private final String name;
  private final int permits;

  /** Includes expired holds, so that one which becomes valid again is found. */
  private final List<Hold> open = new ArrayList<>();

  private long lastToken;
  private int grants;

  public Holders(World world, String name, int permits) {
    this.invariants = world.invariants();
    this.name = name;
    this.permits = permits;
    invariants.afterEveryEvent(this::check);
  }

  public void add(Hold hold) {
    long token = hold.token();
    if (permits == 1 && token <= lastToken) {
      invariants.broken(
          "the token of %s: %s (expected: > %s)".formatted(name, token, lastToken), null);
    }
    lastToken = token;
    grants++;
    open.add(hold);
    check();
  }

  /** Forgets a hold that was released. */
  public void remove(Hold hold) {
    if (hold.isValid()) {
      invariants.broken(name + " is still held after its release", null);
    }
    open.remove(hold);
  }

  public int grants() {
    return grants;
  }

  private void check() {
    if (open.size() > permits) {
      List<Long> tokens = open.stream().filter(Hold::isValid).map(Hold::token).toList();
      if (tokens.size() > permits) {
        invariants.broken(
            "%s has valid holders with the tokens %s (expected: at most %s)"
                .formatted(name, tokens, permits),
            null);
      }
    }
  }
}
