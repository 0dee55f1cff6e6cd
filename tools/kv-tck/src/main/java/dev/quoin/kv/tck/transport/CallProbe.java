package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.tck.Awaits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A listener that records the responses or failure of one call, and any contract violation. */
final class CallProbe implements AnswerListener {
  private final AtomicBoolean inside = new AtomicBoolean();
  private final List<Response> answers = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private @Nullable KvException failure;
  private boolean ended;
  private @Nullable Thread endedBy;

  @Override
  public void answered(Response response, boolean last) {
    record(
        "response " + response.getClass().getSimpleName(),
        last,
        () -> {
          answers.add(response);
          if (response instanceof Response.Failed) {
            faults.add("a failure was delivered to answered() instead of failed(): " + response);
          }
        });
  }

  @Override
  public void failed(KvException why) {
    record("failure " + why, true, () -> failure = why);
  }

  private void record(String what, boolean last, Runnable keep) {
    boolean alone = inside.compareAndSet(false, true);
    synchronized (this) {
      if (!alone) {
        faults.add(what + " was delivered concurrently with another callback");
      }
      if (ended) {
        faults.add(what + " was delivered after the call " + describe());
      } else {
        keep.run();
        ended = last;
        endedBy = Thread.currentThread();
      }
    }
    inside.set(false);
  }

  /** Waits for the call to succeed with exactly one response, and returns it. */
  Response answer() throws Exception {
    awaitEnd();
    synchronized (this) {
      assertThat(failure).as("failure of a call that must succeed").isNull();
      assertThat(answers).as("responses").hasSize(1);
      return answers.get(0);
    }
  }

  /** Waits for the call to fail, and returns the failure. */
  KvException failure() throws Exception {
    awaitEnd();
    synchronized (this) {
      assertThat(failure)
          .as("failure of a call that must fail, after %s responses", answers.size())
          .isNotNull();
      return java.util.Objects.requireNonNull(failure);
    }
  }

  /** Waits for the call to succeed, and returns all its responses. */
  List<Response> all() throws Exception {
    awaitEnd();
    synchronized (this) {
      assertThat(failure).as("unexpected failure after %s responses", answers.size()).isNull();
      return List.copyOf(answers);
    }
  }

  void awaitEnd() throws Exception {
    Awaits.until("a call to complete", this::hasEnded);
  }

  void awaitAnswers(int count) throws Exception {
    Awaits.until(count + " responses", () -> count() >= count || hasEnded());
    assertThat(count()).as("responses; the call %s", describe()).isGreaterThanOrEqualTo(count);
  }

  synchronized int count() {
    return answers.size();
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  /** Returns the failure of the call, or null if it has not failed. */
  synchronized @Nullable KvException failureIfAny() {
    return failure;
  }

  /** Returns the thread that delivered the final callback, or null if the call has not ended. */
  synchronized @Nullable Thread endedBy() {
    return ended ? endedBy : null;
  }

  /** Returns the contract violations seen so far. */
  synchronized List<String> faults() {
    return List.copyOf(faults);
  }

  private synchronized String describe() {
    if (!ended) {
      return "is in flight";
    }
    return failure == null ? "ended with response " + answers.size() : "failed with " + failure;
  }
}
