package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node in memory that carries a write of a session out once, as the contract of sessions says.
 */
public final class MemoryNode implements RequestHandler {
  static final int WINDOW = 1024;

  private final MemoryStore store = new MemoryStore();
  private final Map<Long, Remembered> sessions = new HashMap<>();
  private int largestMany;

  private static final class Remembered {
    final TreeMap<Long, Response> answers = new TreeMap<>();
    long acknowledged;
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    Response answer = execute(context, request);
    if (answer instanceof Response.Failed failed) {
      responder.fail(failed.toException());
    } else {
      responder.answer(answer, true);
    }
  }

  /** Returns the answer, or a failure in its place. */
  public synchronized Response execute(RequestContext context, Request request) {
    if (request instanceof Request.OpenSession open) {
      sessions.computeIfAbsent(open.session(), number -> new Remembered());
      return Response.Done.INSTANCE;
    }
    if (request instanceof Request.Many many) {
      return many(context, many);
    }
    if (request instanceof Request.Watch) {
      return new Response.Failed(ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED, "no watches here");
    }
    return request.isWrite() && context.session() != RequestContext.NO_SESSION
        ? once(context, request)
        : failing(request);
  }

  /** Forgets all sessions. */
  synchronized void expireSessions() {
    sessions.clear();
  }

  /** Returns how many requests travelled together at most. */
  public synchronized int largestMany() {
    return largestMany;
  }

  private Response many(RequestContext context, Request.Many many) {
    largestMany = Math.max(largestMany, many.requests().size());
    List<Response> answers = new ArrayList<>();
    long sequence = context.sequence();
    for (Request part : many.requests()) {
      RequestContext its = context;
      if (part.isWrite() && context.session() != RequestContext.NO_SESSION) {
        its = context.withSession(context.session(), sequence++, context.acknowledged());
      }
      answers.add(execute(its, part));
    }
    return new Response.Many(answers);
  }

  private Response once(RequestContext context, Request request) {
    Remembered session = sessions.get(context.session());
    if (session == null) {
      return new Response.Failed(
          ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT, "the session has expired");
    }
    if (context.acknowledged() > session.acknowledged) {
      session.acknowledged = context.acknowledged();
      session.answers.headMap(session.acknowledged, true).clear();
    }
    long sequence = context.sequence();
    if (sequence <= session.acknowledged) {
      return new Response.Failed(
          ErrorCode.INVALID_ARGUMENT, Outcome.IN_DOUBT, "acknowledged and forgotten: " + sequence);
    }
    Response before = session.answers.get(sequence);
    if (before != null) {
      return before;
    }
    if (sequence > session.acknowledged + WINDOW) {
      throw new AssertionError(
          "sequence " + sequence + " with " + session.acknowledged + " acknowledged");
    }
    Response answer = failing(request);
    session.answers.put(sequence, answer);
    return answer;
  }

  private Response failing(Request request) {
    try {
      return store.execute(request);
    } catch (KvException e) {
      return Response.Failed.of(e);
    }
  }
}
