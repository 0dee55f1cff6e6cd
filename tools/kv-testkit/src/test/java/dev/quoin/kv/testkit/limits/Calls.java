package dev.quoin.kv.testkit.limits;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;

/** Builds the arguments of calls, and runs calls concurrently or expects them to fail. */
final class Calls {
  static final int KIB = 1 << 10;
  static final int MIB = 1 << 20;
  static final int MAX_KEY_BYTES = 480;
  static final int MAX_VALUE_BYTES = 16 * MIB;
  static final Expiry EXPIRY = Expiry.at(Instant.parse("2200-01-01T00:00:00Z"));

  /** Longer than the default, so that a slow machine does not fail a test of a size. */
  static final Duration TIMEOUT = Duration.ofSeconds(Awaits.patienceSeconds());

  private Calls() {}

  /** Returns a key of at least three bytes. */
  static Bytes key(int number, int length) {
    byte[] key = new byte[length];
    for (int i = 0; i < 3; i++) {
      // Consecutive three-byte keys would share few hash codes.
      key[length - 1 - i] = (byte) ((number * 6) >> (8 * i));
    }
    return Bytes.copyOf(key);
  }

  static Bytes longestKey(int number) {
    return key(number, MAX_KEY_BYTES);
  }

  /** Returns incompressible bytes that depend only on the length. */
  static Bytes value(int length) {
    byte[] value = new byte[length];
    new SplittableRandom(length).nextBytes(value);
    return Bytes.copyOf(value);
  }

  static void assertRefused(ErrorCode code, Runnable call) {
    KvException failure = assertThrows(KvException.class, call::run);
    if (failure.code() != code || failure.outcome() != Outcome.NOT_APPLIED) {
      throw new AssertionError(
          "%s, %s (expected: %s, NOT_APPLIED)".formatted(failure.code(), failure.outcome(), code),
          failure);
    }
  }

  /** Runs each caller on its own thread, and repeats a call that is rejected as an overload. */
  static void concurrently(int callers, IntConsumer call) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(callers);
    CyclicBarrier start = new CyclicBarrier(callers);
    List<Callable<Integer>> tasks = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      int caller = i;
      tasks.add(() -> {
        start.await();
        Awaits.until("the store to admit a call", () -> isAdmitted(() -> call.accept(caller)));
        return caller;
      });
    }
    try {
      for (Future<Integer> result : threads.invokeAll(tasks)) {
        result.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static boolean isAdmitted(Runnable call) {
    try {
      call.run();
      return true;
    } catch (KvException e) {
      if (e.code() != ErrorCode.OVERLOADED) {
        throw e;
      }
      return false;
    }
  }
}
