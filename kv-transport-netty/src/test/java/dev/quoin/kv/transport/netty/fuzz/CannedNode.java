package dev.quoin.kv.transport.netty.fuzz;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.List;
import java.util.Map;

/** A stateless node that returns a fixed response of the right type for each request. */
final class CannedNode implements RequestHandler {
  private static final Version VERSION = new Version(1, 0);
  private static final Entry ENTRY = new Entry(Bytes.utf8("a"), Bytes.utf8("1"), VERSION);

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    responder.answer(answer(request), true);
  }

  private static Response answer(Request request) {
    if (request instanceof Request.Get) {
      return new Response.Found(ENTRY);
    } else if (request instanceof Request.GetAll) {
      return new Response.Entries(List.of(ENTRY));
    } else if (request instanceof Request.Put || request instanceof Request.Batch) {
      return new Response.Written(VERSION);
    } else if (request instanceof Request.Update) {
      return new Response.Updated(VERSION, 1);
    } else if (request instanceof Request.GetExpiry) {
      return new Response.Lifetime(true, 1);
    } else if (request instanceof Request.Delete || request instanceof Request.Count) {
      return new Response.Counted(1);
    } else if (request instanceof Request.DeleteRange) {
      return new Response.Removed(1, false);
    } else if (request instanceof Request.Scan) {
      return new Response.Page(List.of(ENTRY), false);
    } else if (request instanceof Request.Many many) {
      return new Response.Many(many.requests().stream().map(CannedNode::answer).toList());
    } else if (request instanceof Request.Transact transact) {
      return new Response.Transacted(
          Response.Transacted.SUCCEEDED,
          transact.then().stream()
              .map(part -> part instanceof Request.Put ? Response.Done.INSTANCE : answer(part))
              .toList());
    } else if (request instanceof Request.Describe) {
      return new Response.Described(Map.of("engine", "none"));
    } else if (request instanceof Request.ListKeyspaces) {
      return new Response.Names(List.of("default"));
    }
    return Response.Done.INSTANCE;
  }
}
