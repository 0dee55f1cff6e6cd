package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.testkit.simulation.internal.CallFailures.Kind;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reports a violation as soon as a client's call outlasts its timeout. */
public record CallDeadlines(World world) {
  /** The client promises to end a call at most this long after its deadline. */
  private static final Duration MAX_DELAY = Duration.ofMillis(200);

  /** Checks a blocking call. */
  public <T> T call(String what, Duration timeout, Supplier<T> call) {
    Scheduler.Cancellable alarm = alarm(what, timeout);
    try {
      return call.get();
    } finally {
      alarm.cancel();
    }
  }

  /** Checks a blocking call that has no result. */
  public void run(String what, Duration timeout, Runnable call) {
    Scheduler.Cancellable alarm = alarm(what, timeout);
    try {
      call.run();
    } finally {
      alarm.cancel();
    }
  }

  /** Checks a request that a client has just begun, until the returned task runs. */
  Runnable follow(RequestContext context, Request request) {
    Duration timeout = Duration.ofNanos(Math.max(0, context.remainingNanos(world.time().nanos())));
    return alarm(request.type().label(), timeout)::cancel;
  }

  /** Checks a call that has just begun, and returns it. */
  public <T> CompletableFuture<T> track(String what, Duration timeout, CompletableFuture<T> call) {
    Scheduler.Cancellable alarm = alarm(what, timeout);
    var _ = call.whenComplete((result, failure) -> alarm.cancel());
    return call;
  }

  /** Returns a view that checks every call, and reports its failure to the world. */
  public AsyncKeyspace checked(AsyncKeyspace keyspace) {
    return checked(keyspace, false);
  }

  /** Like {@link #checked(AsyncKeyspace)}, for a keyspace of an eventual pool. */
  public AsyncKeyspace checkedEventual(AsyncKeyspace keyspace) {
    return checked(keyspace, true);
  }

  private AsyncKeyspace checked(AsyncKeyspace keyspace, boolean isEventual) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result;
          try {
            result = method.invoke(keyspace, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
          if (result instanceof CompletableFuture<?> call) {
            var _ = track(method.getName(), keyspace.timeout(), call);
            boolean isUnrepeatable = isEventual && isUnrepeatable(method, arguments);
            reportFailure(
                "a call of %s on %s".formatted(method.getName(), keyspace.name()),
                isUnrepeatable ? Kind.UNREPEATABLE_WRITE : Kind.OTHER,
                call);
          }
          return result instanceof AsyncKeyspace view ? checked(view, isEventual) : result;
        };
    Class<?>[] types = {AsyncKeyspace.class};
    return (AsyncKeyspace) Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
  }

  private static boolean isUnrepeatable(Method method, Object[] arguments) {
    Object last = arguments[arguments.length - 1];
    return method.getName().equals("deleteRange")
        || (last instanceof PutOptions put && put.acknowledgement() == Acknowledgement.STRONG)
        || (last instanceof DeleteOptions delete
            && delete.acknowledgement() == Acknowledgement.STRONG);
  }

  private void reportFailure(String what, Kind kind, CompletableFuture<?> call) {
    long began = world.time().nanos();
    var _ =
        call.whenComplete((result, failure) -> {
          if (failure != null && Futures.unwrap(failure) instanceof KvException cause) {
            world.callFailed(new CallFailures.Failure(what, kind, began, cause));
          }
        });
  }

  private Scheduler.Cancellable alarm(String what, Duration timeout) {
    long slowestTimerNanos = (long) (Arguments.nanos(timeout) / (1 - SimulatedProcess.DRIFT));
    return world
        .time()
        .schedule(
            () ->
                world
                    .invariants()
                    .broken("%s has not ended within %s".formatted(what, timeout), null),
            MAX_DELAY.plusNanos(slowestTimerNanos));
  }
}
