package dev.quoin.kv.client.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.transport.Call;

/**
 * A call that goes through several stages, such as queued, sent, backing off and resent. Cancelling
 * it cancels the current stage and every later one. Thread-safe.
 */
public class StagedCall implements Pending {
  @GuardedBy("this")
  private Call current = Pending.ENDED;

  @GuardedBy("this")
  private int stage;

  @GuardedBy("this")
  private boolean cancelled;

  /** Ends the previous stage and returns the new stage's number for {@link #attach}. */
  public final synchronized int nextStage() {
    current = Pending.ENDED;
    return ++stage;
  }

  /** Sets the handle that cancels a stage. Does nothing if a later stage has already begun. */
  public final void attach(int stageNumber, Pending pending) {
    attachCall(stageNumber, pending);
  }

  /** Like {@link #attach}, for a transport's handle. A new call is in stage 0. */
  public final void attachCall(int stageNumber, Call pending) {
    boolean alreadyCancelled;
    synchronized (this) {
      if (stageNumber != stage) {
        return;
      }
      current = pending;
      alreadyCancelled = cancelled;
    }
    if (alreadyCancelled) {
      pending.cancel();
    }
  }

  @Override
  public final void cancel() {
    Call handle;
    synchronized (this) {
      cancelled = true;
      handle = current;
    }
    handle.cancel();
  }
}
