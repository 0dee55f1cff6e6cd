package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.function.Consumer;

/**
 * Receives the result of a call: exactly one of {@link #answered} and {@link #failed}. Methods may
 * be called on any thread and must not block.
 */
public interface Reply {
  /** Called when the request is handed to a connection. */
  default void sent() {}

  /** Called when an attempt has failed and the call will be retried. */
  default void attemptFailed(KvException failure) {}

  /**
   * Returns the requests of the calls that {@code sent} stands for: itself, or those of a batch.
   */
  default List<Request> calls(Request sent) {
    return List.of(sent);
  }

  /** Returns the thread that began the call. Another one sends it if it has waited in a queue. */
  default Thread caller() {
    return Thread.currentThread();
  }

  /** Returns when the transaction that made the call began, or else {@code nowNanos}. */
  default long beganNanos(long nowNanos) {
    return nowNanos;
  }

  /**
   * Returns whether this reply reports the call to the client's listener. A call that may wait for
   * room for its result does, because it passes {@link CallTimer} late, twice or never.
   */
  default boolean reportsItself() {
    return false;
  }

  /** Completes the call with a response. */
  void answered(Response response);

  /** Completes the call with a failure. */
  void failed(KvException failure);

  /** Returns a reply whose failure also covers earlier attempts with the given outcome. */
  default Reply after(Outcome earlier) {
    return new ForwardingReply(this) {
      @Override
      public void failed(KvException failure) {
        super.failed(Outcomes.after(earlier, failure));
      }
    };
  }

  /** Returns a reply that forwards failures to this one, and the response to {@code action}. */
  default Reply onResponse(Consumer<Response> action) {
    return new ForwardingReply(this) {
      @Override
      public void answered(Response response) {
        action.accept(response);
      }
    };
  }
}
