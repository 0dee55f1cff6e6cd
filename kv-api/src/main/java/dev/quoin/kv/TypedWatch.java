package dev.quoin.kv;

import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * A {@link Watch} that delivers typed changes, opened by {@link TypedKeyspace#watch}. Ordering,
 * threading and failures are as described for {@link Watch}.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class TypedWatch<K, V>
    implements Iterable<TypedChange<K, V>>, Flow.Publisher<TypedChange<K, V>>, AutoCloseable {
  private final Watch watch;
  private final TypedCodecs<K, V> codecs;

  TypedWatch(Watch watch, TypedCodecs<K, V> codecs) {
    this.watch = watch;
    this.codecs = codecs;
  }

  /** Waits up to {@code timeout} for the next change; see {@link Watch#next}. */
  public Optional<TypedChange<K, V>> next(Duration timeout) {
    return watch.next(timeout).map(this::typed);
  }

  /** Returns a token that resumes just after the last delivered change; see {@link Watch#token}. */
  public String token() {
    return watch.token();
  }

  /** Returns a blocking iterator over the changes; see {@link Watch#iterator}. */
  @Override
  public Iterator<TypedChange<K, V>> iterator() {
    Iterator<Change> changes = watch.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return changes.hasNext();
      }

      @Override
      public TypedChange<K, V> next() {
        return typed(changes.next());
      }
    };
  }

  /** Delivers changes to a subscriber as it requests them; see {@link Watch#subscribe}. */
  @Override
  public void subscribe(Flow.Subscriber<? super TypedChange<K, V>> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    watch.subscribe(
        new Flow.Subscriber<>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            subscriber.onSubscribe(subscription);
          }

          @Override
          public void onNext(Change change) {
            subscriber.onNext(typed(change));
          }

          @Override
          public void onError(Throwable failure) {
            subscriber.onError(failure);
          }

          @Override
          public void onComplete() {
            subscriber.onComplete();
          }
        });
  }

  private TypedChange<K, V> typed(Change change) {
    return new TypedChange<>(change, codecs);
  }

  /** Closes this watch and unblocks its consumer. Calling this again has no effect. */
  @Override
  public void close() {
    watch.close();
  }
}
