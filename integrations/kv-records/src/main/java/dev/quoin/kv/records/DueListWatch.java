package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.records.QueueLayout.Slot;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reports new entries of a queue's due list, so that idle workers need not wait for their next
 * poll. It only saves time: if the watch fails, the polls find the jobs. One thread calls its
 * methods.
 */
final class DueListWatch {
  private static final Logger LOG = System.getLogger(Workers.class.getName());

  private final QueueLayout layout;
  private final Duration pollInterval;
  private final Runnable onReport;
  private final AtomicReference<@Nullable Bytes> earliest = new AtomicReference<>();
  private @Nullable Watch watch;
  private long nextOpenNanos;
  private volatile boolean hasFailed;

  DueListWatch(QueueLayout layout, Duration pollInterval, Runnable onReport) {
    this.layout = layout;
    this.pollInterval = pollInterval;
    this.onReport = onReport;
    this.nextOpenNanos = layout.context.nanos();
  }

  /**
   * Starts watching if necessary, at most once for each poll. Returns whether a new watch began.
   */
  boolean open() {
    long now = layout.context.nanos();
    if ((watch != null && !hasFailed) || now - nextOpenNanos < 0) {
      return false;
    }
    close();
    nextOpenNanos = now + pollInterval.toNanos();
    hasFailed = false;
    try {
      watch = layout.context.keyspace().watch(Keys.under(layout.dueList));
      watch.subscribe(new Changes());
      return true;
    } catch (KvException e) {
      failed(e);
      return false;
    }
  }

  boolean hasReport() {
    return earliest.get() != null;
  }

  /** Returns the earliest entry that was added since the last call, or null. */
  @Nullable Slot takeEarliest() {
    Bytes key = earliest.getAndSet(null);
    return key == null ? null : layout.slot(key);
  }

  void close() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }

  private void failed(Throwable cause) {
    hasFailed = true;
    LOG.log(
        Level.DEBUG,
        () -> "The watch of " + layout + " failed. Its workers poll until it restarts.",
        cause);
  }

  private final class Changes implements Flow.Subscriber<Change> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Change change) {
      Bytes key = change.key();
      if (change.value().isPresent()
          && earliest.getAndUpdate(old -> old == null || key.compareTo(old) < 0 ? key : old)
              == null) {
        onReport.run();
      }
    }

    @Override
    public void onError(Throwable cause) {
      failed(cause);
    }

    @Override
    public void onComplete() {}
  }
}
