package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A client that takes a lock again and again, and writes to what the lock is for. */
final class LockHolder implements Runnable {
  /** Longer than clocks are apart and nodes are held still. */
  static final Duration LEASE = Duration.ofSeconds(12);

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** What the lock is for: it refuses who comes with a smaller token than it has seen. */
  static final class Register {
    private final List<Long> holders = new ArrayList<>();
    private long greatest;
    private int refused;

    /** Is told of everybody who has got the lock, in that order. */
    void got(long token) {
      if (!holders.isEmpty() && holders.get(holders.size() - 1) >= token) {
        throw new AssertionError(
            "a lock was given with token %s after %s".formatted(token, holders));
      }
      holders.add(token);
    }

    boolean write(long token) {
      refused += token < greatest ? 1 : 0;
      greatest = Math.max(greatest, token);
      return token == greatest;
    }

    int holders() {
      return holders.size();
    }

    int refused() {
      return refused;
    }
  }

  private final VirtualCluster cluster;
  private final Kv kv;
  private final Register register;
  private final SplittableRandom random;
  private int left;

  /**
   * Makes one that does nothing yet.
   *
   * @param times how often it takes the lock at most
   */
  LockHolder(VirtualCluster cluster, Register register, SplittableRandom random, int times) {
    this.cluster = cluster;
    this.kv = cluster.client();
    this.register = register;
    this.random = random;
    this.left = times;
  }

  void end() {
    left = 0;
  }

  @Override
  public void run() {
    while (left-- > 0) {
      use();
    }
  }

  private void use() {
    try (Lease lease = kv.lease(LEASE);
        Hold hold = lease.lock("register").lock(TIMEOUT)) {
      register.got(hold.token());
      for (int i = random.nextInt(4); i >= 0 && hold.isValid(); i--) {
        if (!register.write(hold.token())) {
          throw new AssertionError("a lock has two holders, one with token " + hold.token());
        }
        cluster.run(Duration.ofMillis(random.nextInt(1_000)));
      }
    } catch (KvException e) {
      // Nobody could be reached for as long as the lease lasts, or a disk is full.
      if (e.code() == ErrorCode.INTERNAL) {
        throw e;
      }
    }
  }
}
