package dev.quoin.kv.server.access;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Request.Many} of which only some parts are authorized. Those parts are executed, and the
 * others get a failure at their position in the response.
 *
 * @param denials the error for each part, or null if the part is authorized
 */
record PartialAuthorization(Request.Many many, List<@Nullable KvException> denials) {
  /** Authorizes each part. Returns null if all are authorized. */
  static @Nullable PartialAuthorization of(Request.Many many, Rights rights, String name) {
    List<@Nullable KvException> denials = new ArrayList<>(many.requests().size());
    boolean allAllowed = true;
    for (Request part : many.requests()) {
      String missing = rights.missing(part);
      denials.add(missing == null ? null : AccessControl.forbidden(name, missing));
      allAllowed &= missing == null;
    }
    return allAllowed ? null : new PartialAuthorization(many, denials);
  }

  /** Returns a request with the authorized parts, or null if a response was already sent. */
  @Nullable Arrival admitted(RequestContext context, Responder responder) {
    List<Request> allowed = new ArrayList<>();
    for (int i = 0; i < denials.size(); i++) {
      if (denials.get(i) == null) {
        allowed.add(many.requests().get(i));
      }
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
    return new Arrival(
        context,
        new Request.Many(allowed),
        new ForwardingResponder(responder) {
          @Override
          public void answer(Response response, boolean last) {
            super.answer(merged(response), last);
          }
        });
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
      merged.add(denial == null ? answers.get(next++) : Response.Failed.of(denial));
    }
    return new Response.Many(merged);
  }
}
