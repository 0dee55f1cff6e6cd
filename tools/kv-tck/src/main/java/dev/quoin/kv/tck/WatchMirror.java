package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;

/** A copy of a keyspace that a watch keeps up to date. Thread-safe. */
final class WatchMirror implements Flow.Subscriber<Change> {
  private final Map<Bytes, Bytes> entries = new ConcurrentHashMap<>();
  private volatile boolean ended;

  /** Mirrors a keyspace, which must not change during this call, until its store closes. */
  static WatchMirror of(Keyspace keyspace) {
    WatchMirror mirror = new WatchMirror();
    mirror.entries.putAll(BatchLedger.contents(keyspace, Scan.all()));
    keyspace.watch(KeyRange.all()).subscribe(mirror);
    return mirror;
  }

  Map<Bytes, Bytes> entries() {
    return entries;
  }

  /** Returns whether the watch has told its subscriber that no more changes will come. */
  boolean hasEnded() {
    return ended;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(Change change) {
    try {
      change
          .value()
          .ifPresentOrElse(
              value -> entries.put(change.key(), value), () -> entries.remove(change.key()));
    } catch (OutOfMemoryError e) {
      ended = true; // The mirror lost this change, not the store.
    }
  }

  @Override
  public void onError(Throwable failure) {
    ended = true;
  }

  @Override
  public void onComplete() {
    ended = true;
  }
}
