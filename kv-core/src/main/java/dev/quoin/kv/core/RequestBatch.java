package dev.quoin.kv.core;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.session.Attempt;
import dev.quoin.kv.core.session.Receipt;
import dev.quoin.kv.core.session.SessionTable;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests that a standalone node executes in order, and whose writes share one {@link SyncGroup}.
 * Each has a response of its own, which is {@link Response.Failed} if it has failed. If the sync
 * fails, so does each write that was executed. Not thread-safe.
 */
final class RequestBatch {
  private final StoreService service;
  private final EmbeddedStore store;
  private final SessionTable sessions;
  private final List<RequestContext> contexts;
  private final List<Request> requests;
  private final List<Response> responses;

  /** The indexes of the writes whose responses depend on the sync. */
  private final BitSet executed = new BitSet();

  RequestBatch(StoreService service, List<RequestContext> contexts, List<Request> requests) {
    this.service = service;
    this.store = service.store;
    this.sessions = service.sessions;
    this.contexts = contexts;
    this.requests = requests;
    this.responses = new ArrayList<>(requests.size());
  }

  /** Executes the requests, and blocks until their writes are durable. */
  List<Response> run() {
    try {
      return SyncGroup.run(store, this::execute);
    } catch (KvException e) {
      if (!isFailedSync(e)) {
        throw e;
      }
      return failWrites(e);
    }
  }

  /**
   * Executes the requests, and calls either {@code answer} or {@code fail}, on any thread.
   *
   * @param hold see {@link SyncGroup.Answer#holdUntil}
   */
  void submit(
      Predicate<CompletableFuture<?>> hold,
      Consumer<List<Response>> answer,
      Consumer<Throwable> fail) {
    SyncGroup.submit(
        store,
        this::execute,
        new SyncGroup.Answer<List<Response>>() {
          @Override
          public void succeeded(List<Response> result) {
            answer.accept(result);
          }

          @Override
          public void failed(Throwable failure) {
            if (isFailedSync(failure)) {
              answer.accept(failWrites((KvException) failure));
            } else {
              fail.accept(failure);
            }
          }

          @Override
          public boolean holdUntil(CompletableFuture<?> synced) {
            return hold.test(synced);
          }
        });
  }

  private boolean isFailedSync(Throwable failure) {
    return failure instanceof KvException && responses.size() == requests.size();
  }

  private List<Response> failWrites(KvException failure) {
    executed.stream().forEach(index -> responses.set(index, Response.Failed.of(failure)));
    return responses;
  }

  private List<Response> execute(SyncGroup syncs) {
    try (ResponseBudget budget = new ResponseBudget(EmbeddedStore.WORKING_MEMORY)) {
      while (responses.size() < requests.size()) {
        int next = responses.size();
        WriteGroup group = newGroup(next, syncs);
        if (group != null) {
          write(group, syncs);
        }
        if (responses.size() == next) {
          responses.add(budget.take(executeAlone(next, syncs)));
        }
      }
      return responses;
    }
  }

  /** Returns an empty group for the writes from {@code first} on, or null to run one alone. */
  private @Nullable WriteGroup newGroup(int first, SyncGroup syncs) {
    if (first + 1 == requests.size()
        || !requests.get(first).isWrite()
        || !requests.get(first + 1).isWrite()) {
      return null;
    }
    // The first write to a new keyspace runs alone, because it may create the keyspace.
    KeyspaceTable keyspace = store.directory.find(String.valueOf(requests.get(first).keyspace()));
    return keyspace == null ? null : new WriteGroup(store, sessions, keyspace, syncs);
  }

  /** Executes as many of the unanswered requests as the group accepts, which may be none. */
  private void write(WriteGroup group, SyncGroup syncs) {
    try {
      long now = store.clock.nanos();
      int end = responses.size();
      while (end < requests.size() && group.add(contexts.get(end), requests.get(end), now)) {
        end++;
      }
      if (end > responses.size()) {
        group.write();
      }
      while (responses.size() < end) {
        responses.add(finishNext(group, responses.size(), syncs));
      }
    } catch (RuntimeException | Error e) {
      group.abandon(e);
      throw e;
    }
  }

  private Response finishNext(WriteGroup group, int index, SyncGroup syncs) {
    try {
      return respond(index, group.finishNext(), syncs);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  private Response executeAlone(int index, SyncGroup syncs) {
    RequestContext context = contexts.get(index);
    Request request = requests.get(index);
    try {
      new Deadline(store.clock, context.deadlineNanos()).check(Outcome.NOT_APPLIED);
      if (!request.isWrite()) {
        return service.execute(context, request);
      }
      Attempt attempt =
          StoreService.isInSession(context, request)
              ? attempt(context, receipt -> service.apply(context, request, receipt, syncs), syncs)
              : Attempt.of(service.apply(context, request, null, syncs));
      return respond(index, attempt, syncs);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }

  private Response respond(int index, Attempt attempt, SyncGroup syncs) {
    syncs.add(attempt);
    executed.set(index);
    return attempt.result().toResponse(requests.get(index));
  }

  private Attempt attempt(
      RequestContext context, Function<Receipt, Result> write, SyncGroup syncs) {
    Receipt first = sessions.tryBegin(context, store.clock.nanos());
    if (first != null) {
      return sessions.finish(first, write);
    }
    try {
      // A retry waits for its first attempt, which may in turn be waiting for this sync.
      syncs.await();
    } catch (KvException e) {
      // Every later sync of the engine fails as well, so the group's last one reports this.
    }
    return sessions.attempt(context, write);
  }
}
