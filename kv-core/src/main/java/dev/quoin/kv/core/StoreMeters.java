package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.internal.wiring.EngineEvents;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The meters that observe one embedded store. Without any, a call does not even read the clock.
 * Thread-safe.
 */
final class StoreMeters {
  /** Keeps Micrometer, which is optional, out of the store. */
  interface Observer {
    /** Returns the listener for the events of the store's engine. */
    StorageListener engine();

    void called(RequestType verb, @Nullable ErrorCode failure, long nanos);

    /** Called when it no longer observes the store. */
    void removed();
  }

  private static final long UNTIMED = Long.MIN_VALUE;

  private final Clock clock;
  private final EngineEvents events;
  private volatile List<Observer> observers = List.of();

  StoreMeters(Clock clock, EngineEvents events) {
    this.clock = clock;
    this.events = events;
  }

  synchronized void add(Observer observer) {
    observers = Stream.concat(observers.stream(), Stream.of(observer)).toList();
    events.add(observer.engine());
  }

  synchronized void remove(Observer observer) {
    if (observers.contains(observer)) {
      observers = observers.stream().filter(each -> !each.equals(observer)).toList();
      events.remove(observer.engine());
      observer.removed();
    }
  }

  void close() {
    observers.forEach(this::remove);
  }

  /** Returns the time that {@link #end} or {@link #fail} takes. */
  long begin() {
    return observers.isEmpty() ? UNTIMED : clock.nanos();
  }

  /** Records a call that has succeeded, and returns its result. */
  <T extends @Nullable Object> T end(RequestType verb, long began, T result) {
    if (began != UNTIMED) {
      record(verb, null, began);
    }
    return result;
  }

  /** Records a write that has returned a result, which may be a failed condition. */
  void written(RequestType verb, long began, Result result) {
    if (began != UNTIMED) {
      record(verb, failureOf(result), began);
    }
  }

  private static @Nullable ErrorCode failureOf(Result result) {
    return result instanceof Result.ConditionFailed ? ErrorCode.CONDITION_FAILED : null;
  }

  /** Begins an asynchronous write. Returns null if the store is not observed. */
  @Nullable UnsyncedCall beginUnsynced() {
    long began = begin();
    return began == UNTIMED ? null : new UnsyncedCall(began);
  }

  /** A write that ends only after a sync, for which it waits without its thread. */
  final class UnsyncedCall {
    private final long began;
    private volatile @Nullable RequestType verb;
    private volatile @Nullable ErrorCode failure;

    private UnsyncedCall(long began) {
      this.began = began;
    }

    Result execute(RequestType type, Supplier<Result> write) {
      verb = type;
      Result result = write.get();
      failure = failureOf(result);
      return result;
    }

    /** Records the call if it was executed, with the failure of its write or its sync, if any. */
    void end(@Nullable Throwable thrown) {
      RequestType executed = verb;
      if (executed != null) {
        record(executed, thrown instanceof KvException known ? known.code() : failure, began);
      }
    }
  }

  /** Records a call that has failed, and returns its failure. */
  KvException fail(RequestType verb, long began, KvException failure) {
    if (began != UNTIMED) {
      record(verb, failure.code(), began);
    }
    return failure;
  }

  private void record(RequestType verb, @Nullable ErrorCode failure, long began) {
    long nanos = clock.nanos() - began;
    for (Observer observer : observers) {
      observer.called(verb, failure, nanos);
    }
  }
}
