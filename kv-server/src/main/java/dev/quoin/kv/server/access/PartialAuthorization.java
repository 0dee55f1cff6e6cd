package dev.quoin.kv.server.access;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Request.Many} or {@link Request.WriteAll} of which only some parts are authorized. Those
 * parts are executed, and the others get a failure at their position in the response.
 *
 * @param denials the error for each part, or null if the part is authorized
 */
record PartialAuthorization(Request whole, List<@Nullable KvException> denials) {
  /**
   * Authorizes each part. Returns null if all are authorized.
   *
   * @param deny returns the error for a missing permission
   */
  static @Nullable PartialAuthorization of(
      Request whole, Rights rights, Function<String, KvException> deny) {
    List<Request> parts = whole.subrequests();
    List<@Nullable KvException> denials = new ArrayList<>(parts.size());
    boolean allAllowed = true;
    for (Request part : parts) {
      String missing = rights.missing(part);
      denials.add(missing == null ? null : deny.apply(missing));
      allAllowed &= missing == null;
    }
    return allAllowed ? null : new PartialAuthorization(whole, denials);
  }

  /** Returns a request with the authorized parts, or null if a response was already sent. */
  @Nullable Arrival admitted(RequestContext context, Responder responder) {
    List<Request> allowed = new ArrayList<>();
    for (int i = 0; i < denials.size(); i++) {
      if (denials.get(i) == null) {
        allowed.add(whole.subrequests().get(i));
      }
    }
    if (whole instanceof Request.WriteAll all) {
      return withExclusions(all, context, responder, allowed.isEmpty());
    }
    if (allowed.isEmpty()) {
      responder.answer(merged(List.of()), true);
      return null;
    }
    if (context.session() != RequestContext.NO_SESSION) {
      // A session's writes are numbered consecutively, so none can be left out.
      for (KvException denial : denials) {
        if (denial != null) {
          responder.fail(denial);
          return null;
        }
      }
    }
    return new Arrival(context, new Request.Many(allowed), merging(responder));
  }

  /**
   * The denied writes keep their positions, because an earlier attempt with other rights may have
   * applied them. Only the session knows, and a user without any of the rights must not reach it.
   */
  private @Nullable Arrival withExclusions(
      Request.WriteAll all, RequestContext context, Responder responder, boolean areAllDenied) {
    if (areAllDenied) {
      responder.fail(Objects.requireNonNull(denials.get(0)));
      return null;
    }
    Set<Integer> excluded =
        IntStream.range(0, denials.size())
            .filter(i -> denials.get(i) != null)
            .boxed()
            .collect(Collectors.toSet());
    return new Arrival(
        context, new Request.WriteAll(all.keyspace(), all.writes(), excluded), merging(responder));
  }

  private Responder merging(Responder responder) {
    return new ForwardingResponder(responder) {
      @Override
      public void answer(Response response, boolean last) {
        super.answer(merged(response), last);
      }
    };
  }

  private Response merged(Response response) {
    if (response instanceof Response.Seen seen) {
      return new Response.Seen(merged(seen.response()), seen.token());
    }
    return response instanceof Response.Many answers ? merged(answers.responses()) : response;
  }

  private Response merged(List<Response> answers) {
    List<Response> merged = new ArrayList<>(denials.size());
    int next = 0;
    for (KvException denial : denials) {
      boolean hasAnswer = denial == null || whole instanceof Request.WriteAll;
      Response answer = hasAnswer ? answers.get(next++) : Request.WriteAll.LEFT_OUT;
      merged.add(
          denial != null && answer instanceof Response.Failed
              ? Response.Failed.of(denial)
              : answer);
    }
    return new Response.Many(merged);
  }
}
