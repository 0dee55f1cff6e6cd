package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.spi.internal.watch.PollingWatch;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Flow;

/** A {@link Watch} on a {@link WatchableStore}. It survives node and connection failures. */
public final class StoreWatch implements Watch {
  private final Watch watch;

  private StoreWatch(Watch watch) {
    this.watch = watch;
  }

  /** Opens a watch; implements {@link dev.quoin.kv.Keyspace#watch(KeyRange, WatchOptions)}. */
  public static Watch begin(
      WatchableStore store,
      Platform platform,
      String keyspace,
      KeyRange range,
      WatchOptions options) {
    return new StoreWatch(PollingWatch.begin(store, platform, keyspace, range, options));
  }

  @Override
  public Optional<Change> next(Duration timeout) {
    return watch.next(timeout);
  }

  @Override
  public String token() {
    return watch.token();
  }

  @Override
  public Iterator<Change> iterator() {
    return watch.iterator();
  }

  @Override
  public void subscribe(Flow.Subscriber<? super Change> subscriber) {
    watch.subscribe(subscriber);
  }

  @Override
  public void close() {
    watch.close();
  }
}
