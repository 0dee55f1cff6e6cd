package dev.quoin.kv.cluster.requests;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.internal.call.BusyKeys;
import dev.quoin.kv.internal.call.Chunks;
import dev.quoin.kv.internal.call.Chunks.Access;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * Executes a Redis client's pipelined commands so that they take effect in order. The parts have
 * distinct keys in one keyspace. Never blocks.
 *
 * <p>One log entry after another would make an import a hundred times slower, so consecutive parts
 * form {@link Chunks} that take effect at one instant: reads as an {@linkplain AtomicReads atomic
 * read}, and writes as a transaction.
 */
record OrderedParts(
    Shards shards,
    Starter starter,
    RoutingContext routing,
    List<Request> parts,
    ManyAnswers answers,
    Chunks chunks) {
  /** The size of the largest transaction, which every node admits. */
  private static final long MAX_BYTES = 2 << 20;

  /** The response to a put in a transaction, which returns no version. */
  private static final Response WRITTEN = new Response.Written(new Version(0, 0));

  /** Executes a request, and reports its outcome to the receiver. */
  @FunctionalInterface
  interface Starter {
    void start(RoutingContext routing, Request request, Receiver receiver);
  }

  static OrderedParts of(
      Shards shards,
      Starter starter,
      RoutingContext routing,
      List<Request> parts,
      ManyAnswers answers,
      BusyKeys busyKeys) {
    List<Chunks.Command> commands = parts.stream().map(OrderedParts::command).toList();
    String keyspace = String.valueOf(parts.getFirst().keyspace());
    Chunks chunks = new Chunks(commands, keyspace, shards.map(), busyKeys);
    return new OrderedParts(shards, starter, routing, parts, answers, chunks);
  }

  private static Chunks.Command command(Request part) {
    Access write = isConditional(part) ? Access.REWRITE : Access.WRITE;
    return new Chunks.Command(key(part), part.isWrite() ? write : Access.READ);
  }

  /** Returns false for an eventual pool, and if the parts leave an absent keyspace absent. */
  static boolean haveOrder(Shards shards, RoutingContext routing, List<Request> parts) {
    KeyspaceRoute keyspace = routing.map().keyspaces().get(parts.get(0).keyspace());
    return keyspace == null
        ? parts.stream().anyMatch(Request::makesKeyspace)
        : !shards.isEventual(keyspace.pool());
  }

  /** Executes the remaining chunks. Those that end at once do not grow the stack. */
  void start() {
    while (chunks.hasNext()) {
      CompletableFuture<Void> done = run(chunks.start(), chunks.next()).thenAccept(chunks::finish);
      if (done.state() != Future.State.SUCCESS) {
        var _ =
            done.thenRun(this::start)
                .exceptionally(failure -> {
                  answers.abandon(Futures.unwrap(failure));
                  return null;
                });
        return;
      }
    }
  }

  /** Executes a chunk, and returns how many of its first parts have their outcome. */
  private CompletableFuture<Integer> run(int from, int end) {
    int to = from + countFitting(parts.subList(from, end));
    if (to - from == 1) {
      return send(parts.get(from))
          .handle((answer, failure) -> {
            if (failure != null) {
              return fail(from, to, failure);
            }
            answers.part(from).answer(answer);
            return 1;
          });
    }
    return CompletableFuture.completedFuture(parts.subList(from, to))
        .thenCompose(all -> all.stream().anyMatch(Request::isWrite) ? commit(all) : read(all))
        .handle((responses, failure) -> {
          if (failure != null) {
            return Futures.unwrap(failure) instanceof KvException why
                    && why.outcome() == Outcome.NOT_APPLIED
                ? 0
                : fail(from, to, failure);
          }
          for (int i = 0; i < responses.size(); i++) {
            answers.part(from + i).answer(new Answer(responses.get(i), ReadToken.NOTHING));
          }
          return responses.size();
        });
  }

  private int fail(int from, int to, Throwable failure) {
    for (int i = from; i < to; i++) {
      answers.part(i).fail(Futures.unwrap(failure));
    }
    return to - from;
  }

  private static int countFitting(List<Request> chunk) {
    int count = 1;
    long bytes = chunk.getFirst().bytes();
    for (; count < chunk.size(); count++) {
      bytes += chunk.get(count).bytes();
      if (bytes > MAX_BYTES) {
        break;
      }
    }
    return count;
  }

  private CompletableFuture<List<Response>> read(List<Request> gets) {
    return getAll(gets, part -> true, routing)
        .thenApply(found ->
            gets.stream().<Response>map(get -> new Response.Found(found.get(key(get)))).toList());
  }

  /**
   * Returns no responses if another client has changed the key of a conditional put. A transaction
   * has no such put, so its key is read first, and checked in the commit.
   */
  private CompletableFuture<List<Response>> commit(List<Request> steps) {
    return getAll(
            steps, OrderedParts::isConditional, RoutingContext.of(routing.context(), shards.map()))
        .thenCompose(found ->
            send(transaction(steps, found))
                .thenApply(
                    answer -> responses(steps, found, (Response.Transacted) answer.response())));
  }

  private Request transaction(List<Request> steps, Map<Bytes, Entry> found) {
    List<Check> checks = new ArrayList<>();
    List<Request> then = new ArrayList<>();
    for (Request step : steps) {
      if (!isConditional(step)) {
        then.add(step);
        continue;
      }
      Request.Put put = (Request.Put) step;
      Entry entry = found.get(put.key());
      checks.add(
          new Check.Unchanged(put.keyspace(), put.key(), entry == null ? null : entry.version()));
      if (entry == null) {
        PutOptions always = PutOptions.ALWAYS.expires(put.options().expiry());
        then.add(new Request.Put(put.keyspace(), put.key(), put.value(), always));
      }
    }
    return new Request.Transact(checks, then, List.of());
  }

  private static List<Response> responses(
      List<Request> steps, Map<Bytes, Entry> found, Response.Transacted done) {
    if (done.failedCheck() != Response.Transacted.SUCCEEDED) {
      return List.of();
    }
    Iterator<Response> results = done.responses().iterator();
    List<Response> responses = new ArrayList<>(steps.size());
    for (Request step : steps) {
      Entry existing = found.get(key(step));
      Response response =
          existing == null ? results.next() : new Response.ConditionFailed(existing.version());
      responses.add(response instanceof Response.Done ? WRITTEN : response);
    }
    return responses;
  }

  private CompletableFuture<Map<Bytes, Entry>> getAll(
      List<Request> steps, Predicate<Request> isRead, RoutingContext context) {
    List<Bytes> keys = steps.stream().filter(isRead).map(OrderedParts::key).toList();
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(new HashMap<>());
    }
    return send(context, new Request.GetAll(keyspace(), keys, ReadOptions.DEFAULT))
        .thenApply(answer -> {
          Map<Bytes, Entry> found = new HashMap<>();
          ((Response.Entries) answer.response())
              .entries()
              .forEach(entry -> found.put(entry.key(), entry));
          return found;
        });
  }

  private CompletableFuture<Answer> send(Request request) {
    return send(routing, request);
  }

  /** Routes by the current map, because an earlier part may have created the keyspace. */
  private CompletableFuture<Answer> send(RoutingContext context, Request request) {
    CompletableFuture<Answer> outcome = new CompletableFuture<>();
    Receiver receiver =
        new Receiver() {
          @Override
          public void answer(Answer answer) {
            outcome.complete(answer);
          }

          @Override
          public void fail(Throwable failure) {
            outcome.completeExceptionally(failure);
          }
        };
    starter.start(context.withMap(shards.map()), request, receiver);
    return outcome;
  }

  private static boolean isConditional(Request part) {
    return part instanceof Request.Put put && put.options().mustBeAbsent();
  }

  private String keyspace() {
    return String.valueOf(parts.get(0).keyspace());
  }

  private static Bytes key(Request part) {
    return requireNonNull(part.key());
  }
}
