package dev.quoin.kv.server.access;

import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A read-only transaction whose checks and gets in absent keyspaces do not go to the store. */
final class ReducedTransaction {
  private final Request.Transact whole;
  private final Set<String> absent;

  /** The indexes of the checks that the store must evaluate. */
  private final List<Integer> kept = new ArrayList<>();

  /** The result if those checks hold: the first check that fails in an absent keyspace, if any. */
  private int failedCheck = Response.Transacted.SUCCEEDED;

  ReducedTransaction(Request.Transact whole, Set<String> absent) {
    this.whole = whole;
    this.absent = absent;
    for (int i = 0; i < whole.checks().size(); i++) {
      Check check = whole.checks().get(i);
      if (!absent.contains(check.keyspace())) {
        kept.add(i);
      } else if (!holdsWithoutEntries(check)) {
        failedCheck = i;
        break;
      }
    }
  }

  private static boolean holdsWithoutEntries(Check check) {
    if (check instanceof Check.CounterBetween counter) {
      return counter.min() <= 0 && counter.max() >= 0;
    }
    return check instanceof Check.RangeUnchanged range
        ? range.count() == 0 && range.digest() == 0
        : ((Check.Unchanged) check).version() == null;
  }

  /** Returns the response to the whole transaction. */
  CompletableFuture<Response> execute(RequestService store, RequestContext context) {
    List<Request> then = present(branch(failedCheck));
    if (kept.isEmpty() && then.isEmpty()) {
      return CompletableFuture.completedFuture(
          expand(new Response.Transacted(Response.Transacted.SUCCEEDED, List.of())));
    }
    Request rest =
        new Request.Transact(
            kept.stream().map(whole.checks()::get).toList(), then, present(whole.otherwise()));
    // A session would replay this result for a resent transaction, which may be reduced
    // differently.
    RequestContext own =
        context.withSession(RequestContext.NO_SESSION, 0, 0).withRoute(0, context.readToken());
    return DirectCall.execute(store, own, rest).thenApply(this::expand);
  }

  private List<Request> branch(int failed) {
    return failed == Response.Transacted.SUCCEEDED ? whole.then() : whole.otherwise();
  }

  private List<Request> present(List<Request> gets) {
    return gets.stream().filter(get -> !absent.contains(get.keyspace())).toList();
  }

  private Response expand(Response response) {
    if (response instanceof Response.Seen seen) {
      return new Response.Seen(expand(seen.response()), seen.token());
    }
    Response.Transacted done = (Response.Transacted) response;
    int failed =
        done.failedCheck() == Response.Transacted.SUCCEEDED
            ? failedCheck
            : kept.get(done.failedCheck());
    Iterator<Response> found = done.responses().iterator();
    List<Response> all = new ArrayList<>();
    for (Request get : branch(failed)) {
      all.add(absent.contains(get.keyspace()) ? Response.Found.NOTHING : found.next());
    }
    return new Response.Transacted(failed, all);
  }
}
