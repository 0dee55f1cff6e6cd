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

/** A client that repeatedly acquires a lock and writes to a resource with the fencing token. */
final class LockHolder implements Runnable {
  /** Longer than the usual clock skew between nodes and the longest node pause. */
  static final Duration LEASE = Duration.ofSeconds(12);

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** The resource that the lock protects. It rejects writes with a stale fencing token. */
  static final class Register {
    private final List<Long> holders = new ArrayList<>();
    private long greatest;
    private int refused;

    /** Records an acquisition of the lock, and checks that tokens increase. */
    void got(long token) {
      if (!holders.isEmpty() && holders.get(holders.size() - 1) >= token) {
        throw new AssertionError(
            "lock token %s does not exceed the earlier ones %s".formatted(token, holders));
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
   * Creates a client without starting it.
   *
   * @param times the maximum number of attempts to acquire the lock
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
          throw new AssertionError("the lock has two holders, one with token " + hold.token());
        }
        cluster.run(Duration.ofMillis(random.nextInt(1_000)));
      }
    } catch (KvException e) {
      // Expected if the cluster was unreachable for the whole lease, or a disk is full.
      if (e.code() == ErrorCode.INTERNAL) {
        throw e;
      }
    }
  }
}
