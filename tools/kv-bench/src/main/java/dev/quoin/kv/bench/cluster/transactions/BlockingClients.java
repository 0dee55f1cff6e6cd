package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;

/** Threads that each make one call at a time, and whose calls are measured after a warm-up. */
record BlockingClients(int count, double warmupSeconds) {
  /** One operation of a load. Clients are numbered from 0. */
  interface Call {
    void run(int client) throws IOException;
  }

  /** Verifies the store's contents after a measurement, with {@link #expect}. */
  interface Check {
    void run() throws IOException;
  }

  private static final class WrongResultException extends RuntimeException {
    private static final long serialVersionUID = 1;

    WrongResultException(String message) {
      super(message);
    }
  }

  /** Fails the current measurement unless the two values are equal. */
  static void expect(String what, Object found, Object expected) {
    if (!found.equals(expected)) {
      throw new WrongResultException("%s: %s (expected: %s)".formatted(what, found, expected));
    }
  }

  Result measure(double seconds, Call call) throws IOException, InterruptedException {
    return measure(seconds, call, () -> {});
  }

  /** Measures the calls, and then runs the check, which is not timed. */
  Result measure(double seconds, Call call, Check check) throws IOException, InterruptedException {
    try {
      repeat(call, warmupSeconds);
      Phase.Totals totals = repeat(call, seconds);
      check.run();
      return Result.of(totals.latencies(), totals.seconds(), 0, null);
    } catch (KvException e) {
      return Result.failed(e.toString());
    } catch (WrongResultException e) {
      return Result.failed(String.valueOf(e.getMessage()));
    }
  }

  private Phase.Totals repeat(Call call, double seconds) throws IOException, InterruptedException {
    return new Phase(count, 1, (long) (seconds * 1e9))
        .run(Phase.FOREVER, client -> slot -> call.run(client));
  }
}
