package dev.quoin.kv.core.session;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A write that was carried out and may not yet be as durable as was promised. Further attempts of
 * it wait until it is settled, which whoever holds this does exactly once. For one thread.
 */
public final class Attempt {
  private final Result result;
  private final Consumer<@Nullable KvException> end;

  Attempt(Result result, Consumer<@Nullable KvException> end) {
    this.result = result;
    this.end = end;
  }

  /** Returns the attempt of a write without a session, which nobody waits for. */
  public static Attempt of(Result result) {
    return new Attempt(result, failure -> {});
  }

  /** Returns what became of the write, if it is confirmed. */
  public Result result() {
    return result;
  }

  /** Says that the write is as durable as was promised: its result answers further attempts. */
  public void confirm() {
    end.accept(null);
  }

  /** Says that nothing is certain: further attempts meet the same failure. */
  public void fail(KvException failure) {
    end.accept(failure);
  }
}
