package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of the jobs of a {@link WorkQueue}. The application adds them, and each ends by
 * being deleted or as a dead letter. Thread-safe.
 */
final class OneTimeJobs implements JobLifecycle {
  private final QueueLayout layout;

  OneTimeJobs(QueueLayout layout) {
    this.layout = layout;
  }

  @Override
  public boolean declare() {
    return false;
  }

  @Override
  public boolean skipMissed(Draft draft, Consumer<Runnable> afterCommit) {
    return false;
  }

  @Override
  public boolean replacesPayload() {
    return false;
  }

  @Override
  public void complete(Draft draft, String id, long token) {
    layout.deleteJob(draft, id);
  }

  @Override
  public void giveUp(
      Draft draft, String id, long token, int attempts, Supplier<String> error, boolean isFrugal) {
    layout.makeDeadLetter(draft, id, attempts, error.get(), isFrugal);
  }

  @Override
  public Slot retrySlot(
      String id, long token, @Nullable Bytes payload, long dueMillis, boolean lacksSpace) {
    Slot slot = layout.next(id, token, dueMillis);
    return lacksSpace ? slot.markedAsLackingSpace() : slot;
  }
}
