package dev.quoin.kv.spi.runtime;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Briefly delays the leader of a group commit so that a larger batch can form. Threads released by
 * the previous commit often return at once with another write. Without the delay, the leader would
 * commit almost alone, and those threads would wait for two commits instead of one. There is no
 * delay if the previous batch had a single member.
 *
 * <p>Only the current leader may use an instance.
 */
public final class CommitDelay {
  /** The number of consecutive yields without progress after which the leader stops waiting. */
  private static final int MAX_IDLE_YIELDS = 4;

  /** The maximum number of yields in one wait. */
  private static final int MAX_YIELDS = 1_000;

  final Yields yields = new Yields(Platform.system().clock());
  private int lastBatchSize;

  /** Creates an instance whose first wait returns immediately. */
  public CommitDelay() {}

  /**
   * Yields the CPU until the batch is as large as the previous one or other threads stop making
   * progress, unless the CPUs are busy with other work.
   *
   * @param arrived returns the current size of the batch, including the leader
   * @param progress returns a value that changes while other threads are preparing to join
   */
  public void await(IntSupplier arrived, LongSupplier progress) {
    long before = progress.getAsLong();
    int idle = 0;
    for (int i = 0;
        i < MAX_YIELDS
            && idle < MAX_IDLE_YIELDS
            && arrived.getAsInt() < lastBatchSize
            && yields.tryYield();
        i++) {
      long now = progress.getAsLong();
      idle = now == before ? idle + 1 : 0;
      before = now;
    }
  }

  /** Records the size of the batch just committed, including the leader. */
  public void served(int members) {
    lastBatchSize = members;
  }
}
