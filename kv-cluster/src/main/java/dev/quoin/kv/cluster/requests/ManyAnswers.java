package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Collects the outcomes of the parts of a {@link Request.Many} in one array. Thread-safe. */
final class ManyAnswers {
  private final Answer[] answers;
  private final AtomicInteger missing;
  private final Receiver whole;
  private final ResponseBudget budget;

  /** Creates a collector for at least one part, which reports to {@code whole}. */
  ManyAnswers(int parts, WorkingMemory memory, Receiver whole) {
    this.budget = new ResponseBudget(memory);
    this.answers = new Answer[parts];
    this.missing = new AtomicInteger(parts);
    this.whole = whole;
  }

  /** Returns the receiver of one part. A {@link KvException} fails only that part. */
  Receiver part(int position) {
    return new Receiver() {
      @Override
      public void answer(Answer answer) {
        Response kept = budget.take(answer.response());
        answers[position] = kept instanceof Response.Failed failed ? Answer.of(failed) : answer;
        if (missing.decrementAndGet() == 0) {
          try (budget) {
            whole.answer(combine());
          }
        }
      }

      @Override
      public void fail(Throwable failure) {
        if (failure instanceof KvException known) {
          answer(Answer.of(Response.Failed.of(known)));
        } else {
          abandon(failure);
        }
      }
    };
  }

  /** Fails the whole request because of a defect. */
  void abandon(Throwable failure) {
    budget.close();
    whole.fail(
        new IllegalStateException("unexpected failure in one part of a combined request", failure));
  }

  private Answer combine() {
    List<Response> responses = new ArrayList<>(answers.length);
    for (Answer answer : answers) {
      responses.add(answer.response());
    }
    return new Answer(new Response.Many(responses), AnswerCollector.seen(Arrays.asList(answers)));
  }
}
